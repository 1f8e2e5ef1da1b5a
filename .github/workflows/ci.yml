# Searches the specs of the four bugs, runs go test on Linux, macOS and Windows, and all other tests on Linux.
name: ci
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  invariants: # violations appear at the lines of the specs
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
    - run: go build -o /tmp/mc ./cmd/mc
    - run: .ci/invariants /tmp/mc results # JUnit files, and the graphs of violations
    - run: /tmp/mc bugs -o results/bugs/ # the graphs of the known bugs
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: results
        path: results/
  systems: # what needs only Go
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
    - run: go test ./...
  gate:
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: 17
    - run: .ci/run
  long:
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version-file: go.mod
    - run: .ci/long
