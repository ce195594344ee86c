name: check
on:
  push: {branches: [main]}
  pull_request:
  workflow_call:
permissions: {contents: read}
jobs:
  check:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: {target: [lint, test verify]}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0} # the latest release is built from the history
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      # Root is needed to install packages and to partition the network.
      - run: sudo --preserve-env=PATH,HOME,CI make ${{ matrix.target }}
