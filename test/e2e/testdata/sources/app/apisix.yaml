application: apisix
etcd:
  version: 12.0.18
  replicaCount: 1
  preUpgradeJob: {enabled: true}
  policies: true
  livenessPath: /livez
  readinessProbe: {initialDelaySeconds: 60, periodSeconds: 10}
