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
          - make govulncheck TOOLCHAIN=release
          - make sim
          - make sim-search FOR=2h
          - make conformance
          - make test-full BINARIES=source
          - make test-all TEST_ETCD=3.6
          - make test-interleavings
          - make test-year
          - make test-sequences
          - make browser
          - make demo
          - make kube-build KUBERNETES=1.34 BINARIES=source
          - make e2e TEST_ETCD=3.6
          - make e2e KUBERNETES=1.34
          - make e2e KUBERNETES=1.31
          - make e2e IP_FAMILY=ipv6
          - make --keep-going e2e-kubeadm e2e-traefik e2e-vault e2e-node
          - make e2e-patroni
          - make e2e-sources
          - make e2e-upgrade
          - make --keep-going test-grafana test-argocd e2e-argocd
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
        with:
          fetch-depth: 0 # e2e-upgrade builds the released commit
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
  e2e:
    runs-on: ubuntu-24.04
    timeout-minutes: 240 # the builds, go test's own timeout of 150 minutes, and then retries and the quiet tests
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/run
        with:
          command: make e2e-full PART=${{ matrix.part }}/3
          artifact: e2e-${{ matrix.part }}
  # A permission is unused only if no part used it. This job also runs after a failed part, so it is never skipped.
  permissions:
    needs: e2e
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: e2e-*
          merge-multiple: true
          path: bin
      - uses: ./.github/actions/run
        with:
          command: make e2e-permissions
          root: false
          artifact: permissions
