apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: store
  annotations: # deleting the Argo CD Application leaves the cluster, instead of hanging on its protection
    argocd.argoproj.io/sync-options: Delete=false
spec:
  replicas: 3
  # version: 3.7.5 # EDIT: uncomment it. Raising it later upgrades every team
  deletionProtection: true
  storage:
    storageClassName: fast-ssd # EDIT: an SSD class with allowVolumeExpansion and WaitForFirstConsumer
    size: 5Gi # for a database of up to 2Gi
    maxSize: 10Gi # volumes grow automatically, for a database of up to 4Gi
    reclaimPolicy: Retain
  etcd:
    # HTTP clients such as Patroni use this port, once you enable the gateway: docs/operate/http-clients.md#the-json-gateway
    httpPort: 2382 # faster, and members finish their requests before they stop
  maintenance:
    upgrades: InWindow
    window: # EDIT. An overlay can patch it, so that its team goes first
      schedule: "0 3 * * 6" # Saturdays at 03:00 UTC
      duration: 3h
  podTemplate:
    spec:
      priorityClassName: quorate-members
      resources:
        requests:
          cpu: 500m # for each member. Raise it for a busy cluster
          # The operator raises the memory request with the data. Where it cannot, as under a ResourceQuota on memory,
          # set one here: docs/operate/change.md#the-default-memory-request
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone # EDIT: without three zones, use kubernetes.io/hostname
          minDomains: 3
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
  restore: # start empty on the first day, and restore the latest backup after a disaster
    from:
      archiveName: store
    ifEmpty: Start
  access:
    authentication: Enabled
    users: # an entry without namespaces is for the cluster's own
      - prefixes: [/app/]
  networkPolicy:
    clients:
      - podSelector:
          matchLabels:
            etcd-client: "true" # a team puts this label on its Pods
    monitoring:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring # EDIT: the namespace of Prometheus
