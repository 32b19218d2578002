apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: disruption-budget
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
  name: demo
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  minAvailable: 2
  selector:
    matchExpressions:
    - key: quorate.dev/role
      operator: In
      values:
      - voter
      - leaving
    matchLabels:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
  unhealthyPodEvictionPolicy: IfHealthyBudget
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
