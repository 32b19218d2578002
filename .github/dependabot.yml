# Weekly updates. "Updates" in docs/develop/dependencies.md lists what is left out, and a test in hack/dist compares them.
version: 2
updates:
  # The modules below test and hack/tools use the root module, so they change in the same pull request.
  - package-ecosystem: gomod
    directories:
      - /
      - /hack/kube
      - /hack/release
      - /hack/tools/browser
      - /hack/tools/cluster-api
      - /hack/tools/dashboards
      - /hack/tools/sbom
      - /test/chaos
      - /test/flux
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      go: {patterns: ["*"]}
    ignore:
      # A new minor version needs changes to the code.
      - dependency-name: go.etcd.io/*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: k8s.io/*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: sigs.k8s.io/controller-runtime
        update-types: [version-update:semver-major, version-update:semver-minor]
  # go.mod marks a tool as indirect, so each is named.
  - package-ecosystem: gomod
    directories:
      - /hack/tools/actionlint
      - /hack/tools/cosign
      - /hack/tools/fake-gcs-server
      - /hack/tools/generate
      - /hack/tools/govulncheck
      - /hack/tools/helm
      - /hack/tools/kustomize
      - /hack/tools/lint
      - /hack/tools/registry
      - /hack/tools/versitygw
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      tools: {patterns: ["*"]}
    allow:
      - {dependency-name: github.com/distribution/distribution/v3, dependency-type: all}
      - {dependency-name: github.com/fsouza/fake-gcs-server, dependency-type: all}
      - {dependency-name: github.com/golangci/golangci-lint/v2, dependency-type: all}
      - {dependency-name: github.com/rhysd/actionlint, dependency-type: all}
      - {dependency-name: github.com/sigstore/cosign/v3, dependency-type: all}
      - {dependency-name: github.com/versity/versitygw, dependency-type: all}
      - {dependency-name: golang.org/x/vuln, dependency-type: all}
      - {dependency-name: helm.sh/helm/v4, dependency-type: all}
      - {dependency-name: sigs.k8s.io/controller-tools, dependency-type: all}
      - {dependency-name: sigs.k8s.io/kube-api-linter, dependency-type: all}
      - {dependency-name: sigs.k8s.io/kustomize/kustomize/v5, dependency-type: all}
  - package-ecosystem: npm
    directories: [/hack/tools/azurite, /hack/tools/etcd3, /hack/tools/grafana]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      npm: {patterns: ["*"]}
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/run]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    groups:
      actions: {patterns: ["*"]}
  # This is the Go of a release, so only its patch changes.
  - package-ecosystem: docker
    directories: [/]
    schedule: {interval: weekly}
    ignore:
      - dependency-name: golang
        update-types: [version-update:semver-major, version-update:semver-minor]
