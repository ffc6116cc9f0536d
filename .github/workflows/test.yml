# Runs the parts of `make test` and `make test-slow` as parallel jobs. docs/contributing/testing.md lists them.
name: test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part:
          - check
          - test-go
          - test-page
          - test-cassandra
          - test-journeys
          - test-processes
          - test-proxies
          - test-packaging
          - test-race
          - test-browser
          - test-sim
          - fuzz-short
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      # `make deps` installs its programs only on Debian.
      image: node:20-bookworm
      # Tests make network namespaces and mount small disks. They also expect that init reaps orphaned processes.
      options: --privileged --init
    env:
      # The checkout belongs to the runner's user, so root's git would refuse it.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests of upgrades build earlier releases
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: go.mod
          cache-dependency-path: "*.sum"
      - run: make deps
      - run: make ${{ matrix.part }}
