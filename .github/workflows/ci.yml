# Searches the specs of the four bugs, runs the README's commands on Linux, macOS and Windows, and all other tests on Linux.
#
# Make only the job invariants a required check. It asks whether a change to a spec has made something worse.
# The other jobs test mc itself and the bug reports, so they also fail if a change removes a known bug.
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
        go-version: 1.26.x
        check-latest: true
    - run: go build -o /tmp/mc ./cmd/mc
    - run: .ci/invariants /tmp/mc results # JUnit files, and the graphs of violations
    - run: /tmp/mc bugs -o results/bugs/ # the graphs of the known bugs
      continue-on-error: true # only the recipe decides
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
        go-version: 1.26.x
        check-latest: true
    - name: go run ./cmd/mc check
      shell: bash
      run: |
        # The violations are expected, so they get no annotations.
        GITHUB_ACTIONS=false go run ./cmd/mc check 2>&1 | tee "$RUNNER_TEMP/output" || true
        grep -q '^exit status 12' "$RUNNER_TEMP/output"
    - run: go test ./...
  gate:
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version: 1.26.x
        check-latest: true
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: 17
    - uses: temporalio/setup-temporal@v0
    - run: .ci/run # installs the other tools
  long:
    runs-on: ubuntu-latest
    steps:
    - uses: actions/checkout@v4
    - uses: actions/setup-go@v5
      with:
        go-version: 1.26.x
        check-latest: true
    - run: .ci/long
