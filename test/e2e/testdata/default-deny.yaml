# What a namespace has before Quorate arrives: everything is denied, except that the application can use the old etcd.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: old-etcd, labels: {for: source}}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/instance: old}}
  ingress:
    - from: [{podSelector: {matchLabels: {app: checkout}}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: checkout, labels: {for: source}}
spec:
  podSelector: {matchLabels: {app: checkout}}
  policyTypes: [Egress]
  egress:
    - to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: old}}}]
      ports: [{port: 2379}]
    - ports: [{port: 53, protocol: UDP}]
