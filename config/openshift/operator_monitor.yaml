# Scrapes the operator for OpenShift user workload monitoring, which cannot read token files, so the token comes from a
# Secret. OpenShift overwrites the namespace label, so the cluster's namespace is prefixed to its name, as in shop/demo.
# See docs/operate/platform-differences.md.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorate-metrics
  namespace: quorate-system
---
apiVersion: v1
kind: Secret
metadata:
  name: quorate-metrics
  namespace: quorate-system
  annotations:
    kubernetes.io/service-account.name: quorate-metrics
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: quorate-metrics
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-metrics-reader
subjects:
  - {kind: ServiceAccount, name: quorate-metrics, namespace: quorate-system}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: quorate-operator
  namespace: quorate-system
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: controller-manager
  endpoints:
    - port: https
      scheme: https
      interval: 30s
      authorization:
        credentials: {name: quorate-metrics, key: token}
      tlsConfig:
        insecureSkipVerify: true
      relabelings:
        - {targetLabel: job, replacement: quorate-operator}
      metricRelabelings:
        - {sourceLabels: [__name__], regex: '()quorate_(archive|certificate|cluster|member|user)_.+', targetLabel: pod}
        - {sourceLabels: [__name__], regex: '()quorate_(archive|certificate|cluster|member|user)_.+', targetLabel: instance}
        - {sourceLabels: [__name__], regex: '()quorate_(archive|certificate|cluster|member|user)_.+', targetLabel: container}
        - {sourceLabels: [__name__], regex: '()quorate_(archive|certificate|cluster|member|user)_.+', targetLabel: endpoint}
        - {sourceLabels: [__name__], regex: '()quorate_(archive|certificate|cluster|member|user)_.+', targetLabel: service}
        - {sourceLabels: [exported_namespace, name], separator: /, regex: '(.+/.+)', targetLabel: name}
        - {sourceLabels: [exported_namespace, cluster], separator: /, regex: '(.+/.+)', targetLabel: cluster}
        - {sourceLabels: [exported_namespace, etcd_cluster], separator: /, regex: '(.+/.+)', targetLabel: etcd_cluster}
        - {sourceLabels: [exported_namespace, member], separator: /, regex: '(.+/.+)', targetLabel: member}
