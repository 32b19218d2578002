# Three members, each on a volume of the default StorageClass.
# For production, start from the directory production/.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
  etcd:
    # Without compaction the database eventually fills up. Remove this if a kube-apiserver uses the cluster.
    autoCompaction:
      mode: Periodic
      retention: 1h
