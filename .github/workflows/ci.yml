name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90 # with empty caches, most of this is compiling Kubernetes
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the compatibility and install tests read earlier commits
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26"
          cache-dependency-path: "**/*.sum"
      - run: .ci/run
