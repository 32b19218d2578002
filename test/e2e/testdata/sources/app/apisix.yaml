application: apisix
etcd: {version: 12.0.18, replicaCount: 1, preUpgradeJob: {enabled: true}}
