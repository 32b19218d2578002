# Scrapes etcd_* from the members of all clusters, labeled namespace, name and member like the operator's metrics.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorate-members
spec:
  namespaceSelector:
    any: true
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
        # The job name must not contain "etcd": the control plane alerts of kube-prometheus match on that, and would
        # treat each member as a separate cluster.
        - {targetLabel: job, replacement: quorate-members}
