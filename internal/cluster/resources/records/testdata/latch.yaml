apiVersion: v1
data:
  cluster-id: 6f2761f463dc5ac6
  formed: "false"
  generation: "1"
  initial-cluster: demo-0=https://demo-0.demo-peers.shop.svc:2380,demo-1=https://demo-1.demo-peers.shop.svc:2380,demo-2=https://demo-2.demo-peers.shop.svc:2380
  launched: ""
  log-since: "3.6"
  since: "0001-01-01T00:00:00Z"
  size: "3"
  token: 0a1b2c3d-1
  version: 3.6.16
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: latch
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
  name: demo-latch
  namespace: shop
