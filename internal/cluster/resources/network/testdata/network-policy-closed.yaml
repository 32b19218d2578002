apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: network-policy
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
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          quorate.dev/cluster: demo
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/component: controller-manager
          app.kubernetes.io/name: quorate
    ports:
    - port: 2380
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          quorate.dev/cluster: demo
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/component: controller-manager
          app.kubernetes.io/name: quorate
    - podSelector:
        matchExpressions:
        - key: app.kubernetes.io/component
          operator: In
          values:
          - archiver
          - archive-snapshot
          - backup
        matchLabels:
          quorate.dev/archived-cluster: demo
    ports:
    - port: 2379
      protocol: TCP
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/component: controller-manager
          app.kubernetes.io/name: quorate
    - podSelector:
        matchExpressions:
        - key: app.kubernetes.io/component
          operator: In
          values:
          - archiver
          - archive-snapshot
          - backup
        matchLabels:
          quorate.dev/archived-cluster: demo
    ports:
    - port: 2381
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
  policyTypes:
  - Ingress
