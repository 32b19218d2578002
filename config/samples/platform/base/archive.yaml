# The backups go to etcd/NAMESPACE/store in the bucket. Each namespace has its own Secrets s3 and backup-key.
apiVersion: quorate.dev/v1alpha1
kind: EtcdArchive
metadata:
  name: store
  annotations: # backups continue if the Argo CD Application is deleted
    argocd.argoproj.io/sync-options: Delete=false
spec:
  clusterName: store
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
