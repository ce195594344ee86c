name: release-check
on:
  schedule: [{cron: '17 3 * * 1'}]
  workflow_dispatch:
  workflow_call:
permissions: {contents: read}
jobs:
  release-check:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0} # the version of the packages depends on the tags
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - uses: mamba-org/setup-micromamba@v2 # installs the Kubernetes API server
      # Root is needed to install packages and to start a container.
      - run: sudo --preserve-env=PATH,HOME,CI make release-check
