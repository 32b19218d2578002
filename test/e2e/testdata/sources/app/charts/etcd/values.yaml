# The version of Bitnami's chart, for the labels.
version: ""
replicaCount: 1
removeMemberOnContainerTermination: false
preUpgradeJob: {enabled: false}
image: gcr.io/etcd-development/etcd:v3.6.17
