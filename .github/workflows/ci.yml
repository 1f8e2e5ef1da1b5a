# Searches the specs of the four bugs, and runs all tests.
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
    - run: .ci/invariants /tmp/mc graphs
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: graphs
        path: graphs/
  tests:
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
