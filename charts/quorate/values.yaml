# The operator image. A chart packaged by `make dist` defaults to the registry that it was built for.
image:
  repository: quorate.dev/quorate
  # Defaults to the chart's appVersion.
  tag: ""
  # For example sha256:... If tag and digest are both empty, a released chart pins the digest of its own image.
  digest: ""
  pullPolicy: IfNotPresent

# Object names start with "quorate" by default, with RELEASE-nameOverride, or with fullnameOverride. The label
# app.kubernetes.io/name does not change, because the members' NetworkPolicies select the operator by it.
nameOverride: ""
fullnameOverride: ""

# Pull Secrets for a private registry, for example [{name: registry}].
imagePullSecrets: []

# The etcd image for clusters without spec.image.repository, for example registry.example/etcd. Defaults to
# gcr.io/etcd-development/etcd. Running members keep their image.
etcdImage:
  repository: ""

# Stable or PodsOnly, for clusters without spec.peerAddresses. Defaults to Stable, which takes a Service for each member
# and a spare one. Changing it restarts no member.
defaultPeerAddresses: ""

# Restricts the operator and its RBAC permissions to these namespaces, which must exist. Empty means all namespaces. A
# restricted operator cannot read nodes, so it cannot detect node failures.
namespaces: []

# One replica leads, and a standby takes over if the leader's node fails. Defaults to 2, or to 1 if namespaces is set,
# because a restricted operator may share a quota with members. Run two anyway if clients use a Service of a source
# that was taken over, because the operator maintains its endpoints.
replicas: ""

crds:
  # Install and upgrade the CRDs, and the admission policies against deletions and CRD rollbacks, with this release.
  # If false, you must manage them separately. Set it to false to go back to an older chart.
  # Change it only after an upgrade with keep: true, or Helm deletes the CRDs and all clusters.
  enabled: true
  # Keep the CRDs and the policies, and therefore all clusters, when the release is uninstalled.
  # If false, kubectl can also delete the CRDs without a confirmation.
  keep: true

serviceAccount:
  # For example, for a cloud provider's workload identity.
  annotations: {}

resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    memory: 1Gi

# Added to kubernetes.io/os: linux.
nodeSelector: {}
# Added to the default tolerations, which evict the operator from a failed node after 30 seconds.
tolerations: []
# Added to the default podAntiAffinity, which prefers separate nodes. Your own podAntiAffinity replaces that.
affinity: {}
topologySpreadConstraints: []
priorityClassName: system-cluster-critical
deploymentLabels: {}
deploymentAnnotations: {}
podLabels: {}
podAnnotations: {}

# The operator's own metrics endpoint. For etcd, set spec.tls of each EtcdCluster.
metrics:
  tls:
    # VersionTLS12 (the default) or VersionTLS13.
    minVersion: ""
    # Only for TLS 1.2, for example [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]. Include an RSA suite.
    cipherSuites: []

# Additional operator flags, for example [--zap-log-level=debug].
extraArgs: []
# Additional environment variables, for example [{name: HTTPS_PROXY, value: "http://proxy.example:3128"}].
extraEnv: []

# Prometheus and Grafana integration; see docs/operate/monitoring.md. Everything except the dashboards requires the
# Prometheus Operator CRDs, which kube-prometheus-stack includes.
monitoring:
  # Scrape the operator: quorate_*.
  operator:
    enabled: false
    # For collectors that read no token file, such as Grafana Alloy: docs/operate/monitoring.md#other-collectors
    tokenSecret:
      # Creates a Secret with the token of a ServiceAccount that may only read the metrics. That token never expires.
      create: false
      # Otherwise, your own Secret in the operator's namespace, with the key token.
      name: ""
  # Scrape the members of all clusters: etcd_*.
  members:
    enabled: false
    # For example, to drop half of the series: docs/operate/monitoring.md#many-clusters
    metricRelabelings: []
  alerts:
    enabled: false
  # Creates a ConfigMap for each dashboard, labeled for Grafana's sidecar.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"
  interval: 30s
  # Labels that your Prometheus selects monitors and rules by, for example {release: kube-prometheus-stack}.
  labels: {}
  # The ServiceAccount of your Prometheus, which is granted access to the operator's metrics.
  prometheus:
    namespace: monitoring
    serviceAccount: ""
