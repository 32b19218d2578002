apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    quorate.dev/cluster-id: 6f2761f463dc5ac6
    quorate.dev/generation: "1"
    quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.shop.svc:2380,demo-1=https://demo-1.demo-peers.shop.svc:2380,demo-2=https://demo-2.demo-peers.shop.svc:2380
    quorate.dev/member-id: e5ae95b01d2f8e22
    quorate.dev/peer-url: https://demo-0.demo-peers.shop.svc:2380
    quorate.dev/size: "3"
    quorate.dev/storage-size: "8589934592"
    quorate.dev/token: 0a1b2c3d-1
    quorate.dev/version: 3.6.16
  labels:
    app.kubernetes.io/component: volume
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    quorate.dev/member: demo-0
  name: demo-0-e5ae95b01d2f8e22
  namespace: shop
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 8Gi
status: {}
