apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: member-service
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    quorate.dev/member: demo-1
  name: demo-1
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  ports:
  - name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    quorate.dev/cluster: demo
    quorate.dev/member: demo-1
    quorate.dev/role: voter
  type: ClusterIP
status:
  loadBalancer: {}
