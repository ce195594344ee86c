# Pushing a tag such as v1.2.3 publishes a release. This needs two secrets: SIGNING_KEY, an SSH key without a
# passphrase, and REGISTRY_TOKEN, the token with which the user wedsync publishes the image.
name: release
on:
  push: {tags: ['v*']}
permissions: {contents: write}
jobs:
  check:
    uses: ./.github/workflows/check.yml
    permissions: {contents: read}
  release-check:
    uses: ./.github/workflows/release-check.yml
    permissions: {contents: read}
  release:
    needs: [check, release-check]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - run: make release VERSION=${{ github.ref_name }}
      - run: |
          (umask 077 && printenv SIGNING_KEY >"$RUNNER_TEMP/key")
          make sign KEY="$RUNNER_TEMP/key"
        env: {SIGNING_KEY: '${{ secrets.SIGNING_KEY }}'}
      - name: Publish the image, which the Helm chart names
        run: |
          regctl=$(echo ~/.cache/wedsync/*/regctl@*)
          printenv REGISTRY_TOKEN | $regctl registry login --user wedsync --pass-stdin
          for tag in "${GITHUB_REF_NAME#v}" latest; do $regctl image import "wedsync/wedsync:$tag" dist/*_image.tar; done
        env: {REGISTRY_TOKEN: '${{ secrets.REGISTRY_TOKEN }}'}
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
        env: {GH_TOKEN: '${{ github.token }}'}
