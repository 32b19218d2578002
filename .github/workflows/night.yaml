# The checks that take too long to run on every change. You can run each command locally.
name: Night
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # Its parts include Kubernetes 1.31, and e2e-full with the check of the operator's permissions.
  release-check:
    uses: ./.github/workflows/release-check.yaml
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        command:
          - make race RACE=all
          - make govulncheck TOOLCHAIN=release
          - make sim-search FOR=2h
          - make conformance
          - make test-all TEST_ETCD=3.6
          - make test-interleavings
          - make test-year
          - make test-sequences
          - make demo
          - make kube-build KUBERNETES=1.34 BINARIES=source
          - make e2e TEST_ETCD=3.6
          - make e2e KUBERNETES=1.34
          - make e2e IP_FAMILY=ipv6
          - make chaos FOR=3h # a takeover, the disasters and the mutants follow
          - make chaos-life
          - make chaos-unhealed
          - make chaos-compare
          - make chaos-large
          - make chaos-disasters DISASTERS=36
          # Each of these must fit the timeout twice, because the gate repeats a part to confirm a time.
          - make bench ARGS="-enforce -only=operations -sizes=small"
          - make bench ARGS="-enforce -only=operations -sizes=large"
          - make bench ARGS="-enforce -only=faults"
          - make bench ARGS="-enforce -only=planned,throughput"
          - make bench ARGS="-enforce -only=cold,dns-cache,rest,issue"
          - make bench ARGS="-enforce -only=cold-restart,dead-node"
          - make bench-archive ARGS=-enforce
          - make bench-commands ARGS=-enforce
          - make bench-recovery ARGS=-enforce
          - make bench-takeover ARGS=-enforce
          - make --keep-going bench-scale bench-users ARGS=-enforce
          - make bench-fleet ARGS=-enforce
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/run
        with:
          command: ${{ matrix.command }}
          micromamba: true
          artifact: test-${{ strategy.job-index }}
  # Releases are packed without Docker, so nothing else would notice a broken Dockerfile.
  dockerfile:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: docker build --tag quorate:night .
      - run: docker run --rm quorate:night --help 2>&1 | grep -e -leader-elect
      - run: docker run --rm --entrypoint /quorate-archive quorate:night 2>&1 | grep -i 'usage. quorate-archive'
