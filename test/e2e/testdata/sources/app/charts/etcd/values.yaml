# The version of Bitnami's chart, for the labels.
version: 12.0.18
replicaCount: 1
removeMemberOnContainerTermination: false
preUpgradeJob: {enabled: false}
image: gcr.io/etcd-development/etcd:v3.6.18
updateStrategy: {type: RollingUpdate}
# Whether it has the NetworkPolicy, the PodDisruptionBudget and the token checksum of newer versions.
policies: false
# Older versions probe with etcdctl endpoint health, which fails behind the fence as /health does.
livenessPath: /health
# The real first probe comes after 60 s, as in apisix.yaml. Three members would take minutes to roll with that.
readinessProbe: {initialDelaySeconds: 1, periodSeconds: 20}
