# The checks that take too long to run on every change. You can run each command locally.
name: Night
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        command:
          - make race RACE=all
          - make govulncheck
          - make sim
          - make conformance
          - make e2e-full PART=1/3
          - make e2e-full PART=2/3
          - make e2e-full PART=3/3
          - make test BINARIES=source
          - make e2e KUBERNETES=1.34
          - make e2e KUBERNETES=1.31
          - make chaos FOR=4h
          - make chaos-unhealed
          - make chaos-compare
          - make bench ARGS=-enforce
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: hack/tools/helm/go.mod # it asks for the newest Go of all modules
      - if: contains(matrix.command, 'KUBERNETES=')
        uses: mamba-org/setup-micromamba@v2 # older versions of Kubernetes come from conda-forge
      - run: sudo env "PATH=$PATH" ${{ matrix.command }}
      - if: always() && startsWith(matrix.command, 'make chaos')
        uses: actions/upload-artifact@v4
        with:
          name: chaos-${{ strategy.job-index }}
          path: bin/chaos
