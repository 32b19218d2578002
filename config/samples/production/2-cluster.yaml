# A cluster as docs/operate/production.md recommends. Change the lines marked EDIT, in all objects.
# Keep other objects out of this file: kubectl delete -f would remove them, although the cluster is protected.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: production
  namespace: shop
  annotations: # deleting the Argo CD Application leaves the cluster, instead of hanging on its protection
    argocd.argoproj.io/sync-options: Delete=false
spec:
  replicas: 3
  # version: 3.7.5 # EDIT: uncomment it, so that a restore gets the same version. For a running cluster, use its own
  deletionProtection: true
  storage:
    storageClassName: fast-ssd # EDIT: an SSD class with allowVolumeExpansion and WaitForFirstConsumer
    size: 5Gi # for a database of up to 2Gi
    maxSize: 10Gi # volumes grow automatically, for a database of up to 4Gi
    reclaimPolicy: Retain
  etcd:
    # HTTP clients such as Patroni use this port, once you enable the gateway: docs/operate/http-clients.md#the-json-gateway
    httpPort: 2382 # faster, and members finish their requests before they stop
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
      archiveName: production
    ifEmpty: Start
  access:
    authentication: Enabled
    users: # an entry without namespaces is for the cluster's own
      - prefixes: [/checkout/] # EDIT, here and in the EtcdUser: your application's keys
  networkPolicy:
    clients:
      - podSelector:
          matchLabels:
            app: checkout # EDIT: your application's Pods
    monitoring:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring # EDIT: the namespace of Prometheus
