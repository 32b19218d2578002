# The checks of every change, which a release must pass too. You can run each command locally.
name: Changes
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  # .ci/run has these tests too, but runs as root. This job shows that they need no root.
  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/run
        with:
          command: make unit
          root: false
          save-cache: true
          artifact: unit
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/run
        with:
          command: .ci/run
          micromamba: true
          save-cache: true
          artifact: test
