# A tag such as v0.2.0 becomes a release: image and chart in the registry of this host, and the files of dist/ on the
# page to which the plugin's manifest points. New packages are private: see docs/develop/release.md.
name: Publish
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  tests:
    uses: ./.github/workflows/changes.yaml
  release-check:
    uses: ./.github/workflows/release-check.yaml
  publish:
    needs: [tests, release-check]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write # the release's page
      packages: write # the registry
      id-token: write # the identity that signs
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the notes compare with the former release
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: hack/tools/cert-manager/go.mod # it asks for the newest Go of all modules
          cache: false # what is signed is built only from source
      - run: make govulncheck TOOLCHAIN=release
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
      - run: make publish TOOLCHAIN=release VERSION="$GITHUB_REF_NAME" REGISTRY="ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" SIGN=keyless
      - run: make --silent notes > bin/notes.md
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file bin/notes.md dist/*
