# For tests and caches. A member whose Pod is deleted is replaced and copies the data from the others. If a majority of
# the Pods is deleted at once, the data is lost.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: cache
spec:
  replicas: 3
  etcd:
    autoCompaction:
      mode: Periodic
      retention: 1h
  storage:
    ephemeral:
      medium: Memory
      sizeLimit: 1Gi
  podTemplate:
    spec:
      resources:
        requests:
          cpu: 100m
          memory: 1536Mi # includes the data in the tmpfs
