# Continuous backup to a PVC, for the demo. Real backups belong on storage that outlives the Kubernetes cluster.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: archive
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdArchive
metadata:
  name: demo
spec:
  clusterName: demo
  interval: 1s
  destination:
    volume:
      claimName: archive
