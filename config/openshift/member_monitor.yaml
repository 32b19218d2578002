# Scrapes the etcd members in the namespace that you apply this to, for OpenShift user workload monitoring. See
# docs/operate/platform-differences.md.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorate-members
spec:
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/component: member
  podMetricsEndpoints:
    - port: metrics
      interval: 30s
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_label_quorate_dev_cluster], targetLabel: name}
        - {sourceLabels: [__meta_kubernetes_pod_label_quorate_dev_member], targetLabel: member}
        - {targetLabel: job, replacement: quorate-members}
