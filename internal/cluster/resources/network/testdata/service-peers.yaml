apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: peer-service
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
  name: demo-peers
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  clusterIP: None
  ports:
  - name: peer
    port: 2380
    protocol: TCP
    targetPort: peer
  - name: metrics
    port: 2381
    protocol: TCP
    targetPort: metrics
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: member
    quorate.dev/cluster: demo
  type: ClusterIP
status:
  loadBalancer: {}
