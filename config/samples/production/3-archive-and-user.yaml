# The cluster's backup, and one application's user. After you apply them, create these two Secrets, which the cluster
# waits for. Keep copies outside Kubernetes:
#   kubectl -n shop create secret generic s3 --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   age-keygen -o identity && kubectl -n shop create secret generic backup-key --from-file=identity
apiVersion: quorate.dev/v1alpha1
kind: EtcdArchive
metadata:
  name: production
  namespace: shop
  annotations: # backups continue if the Argo CD Application is deleted
    argocd.argoproj.io/sync-options: Delete=false
spec:
  clusterName: production
  destination:
    s3: # or gcs, or azure
      bucket: backups # EDIT
      prefix: etcd
      region: eu-central-1 # EDIT
      credentialsSecret:
        name: s3
  encryption: # it cannot be removed later
    identitySecret:
      name: backup-key
---
# The application mounts the Secret checkout-etcd, and connects to https://production-client:2379.
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: checkout
  namespace: shop
spec:
  clusterName: production
  permissions:
    - prefix: /checkout/
      access: ReadWrite
