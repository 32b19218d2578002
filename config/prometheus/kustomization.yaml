# Monitors and alerts for the Prometheus Operator. See docs/operate/monitoring.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: quorate-system
labels:
  - pairs:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/part-of: quorate
resources:
  - operator_monitor.yaml
  - member_monitor.yaml
  - alerts.yaml
