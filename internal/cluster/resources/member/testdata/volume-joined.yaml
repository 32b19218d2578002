apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    quorate.dev/cluster-id: c1
    quorate.dev/generation: "1"
    quorate.dev/member-id: abc
    quorate.dev/peer-url: https://demo-3.demo-peers.shop.svc:2380
    quorate.dev/size: "3"
    quorate.dev/storage-class: ssd
    quorate.dev/storage-size: "21474836480"
    quorate.dev/token: 0a1b2c3d-1
    quorate.dev/version: 3.6.16
  labels:
    app.kubernetes.io/component: volume
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    quorate.dev/member: demo-3
  name: demo-3-0000000000000abc
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
  storageClassName: ssd
status: {}
