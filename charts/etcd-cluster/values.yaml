# Each spec is passed to Kubernetes with its templates rendered, and without nulls and empty maps. For its fields, see
# https://github.com/quorate/quorate/blob/main/docs/reference/spec.md

# The cluster is named RELEASE-etcd-cluster, or RELEASE-ALIAS as a dependency with an alias. A renamed cluster is a new,
# empty one, so choose the name first. It can have 45 characters.
nameOverride: ""
fullnameOverride: ""

# Labels and annotations for the EtcdCluster, EtcdArchives and EtcdUsers. For Pods, use cluster.spec.inheritedMetadata.
commonLabels: {}
commonAnnotations: {}

# global.imageRegistry, global.imagePullSecrets and global.storageClass apply unless cluster.spec sets those fields.

# Keys that a parent chart reads from this chart's values, and that would be reported as Bitnami's or as misspelled.
parentValues: []

# The etcd that this chart replaces. A new cluster does not start empty while that StatefulSet or its PVCs exist.
previous:
  # Defaults to the cluster's name and to RELEASE-etcd, as in Bitnami's chart.
  statefulSet: ""
  claimTemplate: data
  # Start empty anyway. It also lets an upgrade rename the cluster or add another, so remove it afterward.
  ignore: false

cluster:
  labels: {}
  annotations: {}
  # The spec of the EtcdCluster. By default it has three members with TLS and 8Gi volumes.
  spec: {}
  #  version: 3.7.5
  #  etcd: {autoCompaction: {mode: Periodic, retention: 1h}}
  #  restore: {from: {archiveName: '{{ include "etcd-cluster.fullname" . }}-s3'}, ifEmpty: Start}
  #  access: {users: [{allRights: true}]} # without namespaces, for the release's own

# EtcdArchives, named CLUSTER-KEY. Each takes spec, name, labels, annotations and enabled. The chart sets clusterName.
archives: {}
#  s3:
#    spec: {destination: {s3: {bucket: backups, credentialsSecret: {name: s3}}}}

# EtcdUsers, like archives. Each also takes a namespace, which cluster.spec.access must allow, even the release's own.
users: {}
#  app:
#    spec: {allRights: true}
