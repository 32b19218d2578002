# Generated from config/samples/production/ by make generate. Start from that directory instead.
# Change the lines marked EDIT, apply it, and create the two Secrets that the comment on the EtcdArchive names.
#
# kubectl delete -f or replace --force -f on this file deletes the EtcdUser and the shared PriorityClass.
# deletionProtection keeps the rest.
apiVersion: v1
kind: Namespace
metadata:
  name: shop # EDIT, in all objects. It is part of the backups' path, so never change it later
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations: # the namespace also holds retained volumes, and the key of the backups
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: quorate-members
  annotations: # other clusters may use it, and could not create their Pods without it
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
value: 1000000 # higher than the priority of your applications
description: Members of etcd clusters, which are evicted and preempted after the applications that need them.
---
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
---
# The cluster's backup, and one application's user. After you apply them, create these two Secrets, which the cluster
# waits for. Keep copies outside Kubernetes:
#   kubectl -n shop create secret generic s3 --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   age-keygen -o identity && kubectl -n shop create secret generic backup-key --from-file=identity
apiVersion: quorate.dev/v1alpha1
kind: EtcdArchive
metadata:
  name: production
  namespace: shop
  annotations: # backups continue if the Argo CD Application is deleted
    argocd.argoproj.io/sync-options: Delete=false
spec:
  clusterName: production
  destination:
    s3: # or gcs, or azure
      bucket: backups # EDIT
      prefix: etcd
      region: eu-central-1 # EDIT
      credentialsSecret:
        name: s3
  encryption: # it cannot be removed later
    identitySecret:
      name: backup-key
---
# The application mounts the Secret checkout-etcd, and connects to https://production-client:2379.
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: checkout
  namespace: shop
spec:
  clusterName: production
  permissions:
    - prefix: /checkout/
      access: ReadWrite
