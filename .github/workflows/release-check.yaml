# make release-check, with one job for each part, because the whole check exceeds the 6 hours that a job may take.
name: Release check
on:
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  part:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: # a test compares these with hack/releasecheck/parts.txt
          - race
          - other-systems
          - sim
          - test-full
          - grafana
          - e2e-full
          - upgrade
          - recipes
          - browser
          - kubeadm
          - traefik
          - vault
          - node
          - patroni
          - argocd
          - chaos
          - journeys-1.38
          - journeys-1.31
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade builds the released commit
      # A job that is run again continues its record, so the failure stays in the table.
      - if: github.run_attempt != '1'
        uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-check-${{ matrix.part }}
          merge-multiple: true
          path: bin
      - uses: ./.github/actions/run
        with:
          # The seed is new in each run of the workflow, and the same in all its attempts.
          command: make release-check PARTS=${{ matrix.part }} SEED=$((${{ github.run_id }} % 1000000))
          micromamba: true
          artifact: release-check-${{ matrix.part }}
  table:
    needs: part
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-check-*
          merge-multiple: true
          path: bin
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: go.mod
          cache: false
      - run: make release-check-table
