name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 90 # for one part; with empty caches, root alone needs 43 minutes of processor time
    strategy:
      fail-fast: false
      matrix:
        part: [static, root, properties, web, kube, simexec, postgres, release, conformance]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the compatibility and install tests read earlier commits
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: "**/*.sum"
      - uses: actions/setup-node@v7
        if: matrix.part == 'web'
        with:
          node-version: 26
      - run: .ci/run ${{ matrix.part }}

  platforms:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
      # The two commands of the README.
      - run: go run ./examples/jobsim run examples/manifests/flaky.yaml
      - run: go test ./...
      - run: go vet ./...
      - run: go -C sim/kube vet ./...
      - run: go -C sim/kube/cmd/jobsim-apiserver vet ./...

  playground:
    if: github.event_name == 'push'
    needs: checks
    uses: ./.github/workflows/playground.yml
    permissions:
      contents: read
      pages: write
      id-token: write
