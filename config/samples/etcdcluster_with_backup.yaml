# A cluster, its continuous backup and a user. Apply them together: the cluster starts empty on the first day, and
# restores the latest backup after its namespace or Kubernetes cluster is lost.
# See docs/operate/restore.md#restore-automatically-from-git.
# The Secret s3 has the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and must come from outside the cluster too.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: shop
spec:
  replicas: 3
  # version: 3.7.5 # pin the version that the cluster runs, so that a restore after a disaster gets the same
  restore:
    from:
      archiveName: shop
    ifEmpty: Start
  access:
    authentication: Enabled
    users:
      - prefixes: [/shop/]
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdArchive
metadata:
  name: shop
spec:
  clusterName: shop
  destination:
    s3:
      bucket: backups
      prefix: etcd
      region: eu-central-1
      credentialsSecret:
        name: s3
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: shop
spec:
  clusterName: shop
  permissions:
    - prefix: /shop/
      access: ReadWrite
