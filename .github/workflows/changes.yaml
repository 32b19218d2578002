# The same as on any machine: .ci/run.
name: Changes
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: hack/tools/helm/go.mod # it asks for the newest Go of all modules
      - run: sudo env "PATH=$PATH" .ci/run
