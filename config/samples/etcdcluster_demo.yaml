# Three members, each on a volume of the default StorageClass.
# For production, start from the directory production/.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
