# A cluster with a backup, and a user who may read only EtcdClusters.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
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
  destination:
    volume:
      claimName: backups
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: reader
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: reader
rules:
  - apiGroups: [quorate.dev]
    resources: [etcdclusters]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: reader
subjects:
  - kind: ServiceAccount
    name: reader
