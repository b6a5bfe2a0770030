# This workflow passes actionlint, but has not run on GitHub yet.
name: Test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # from the release workflow
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the comparisons with releases
      - uses: actions/setup-go@v6
        with:
          go-version: 1.26.x
      - run: .ci/run

  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x # .ci/run uses Go 1.26
      - run: go test -timeout 30m -tags medium ./...

  # The tests have never run on these systems, except under Wine (".ci/long windows"). Remove continue-on-error when they
  # have passed.
  other-systems:
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        go: [1.26.x, 1.27.x]
        include: # as in docs/install.md
          - {os: macos-latest, packages: ./...}
          - {os: windows-latest, packages: ./engine/... ./rama/... ./storage ./workshop}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ matrix.go }}
      - run: go run ./cmd/ramaworkshop check --solutions first-module
      - run: go test -timeout 30m -tags medium ${{ matrix.packages }}

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: 1.26.x
          check-latest: true
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
