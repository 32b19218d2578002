# The team's application mounts the Secret app-etcd, and connects to https://store-client:2379.
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: app
spec:
  clusterName: store
  permissions:
    - prefix: /app/
      access: ReadWrite
