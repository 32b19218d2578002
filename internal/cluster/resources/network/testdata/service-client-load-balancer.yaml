apiVersion: v1
kind: Service
metadata:
  annotations:
    cloud.example/internal: "true"
  labels:
    app.kubernetes.io/component: client-service
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    team: a
  name: demo-client
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  loadBalancerClass: cloud.example/l4
  ports:
  - name: client
    port: 2379
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/component: member
    quorate.dev/cluster: demo
    quorate.dev/role: voter
  type: LoadBalancer
status:
  loadBalancer: {}
