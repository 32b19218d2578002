# Another operator's resource, and its Deployment. The test acts as that operator while the Deployment has a Pod.
apiVersion: example.com/v1
kind: RivalCluster
metadata: {name: etcd}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $operator}
spec:
  selector:
    matchLabels: {control-plane: controller-manager, app.kubernetes.io/name: etcd-operator}
  template:
    metadata:
      labels: {control-plane: controller-manager, app.kubernetes.io/name: etcd-operator}
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: {runAsNonRoot: true, runAsUser: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: manager
          image: quorate.local/pause:1
          # An operator does not stop the moment that it is scaled down.
          lifecycle: {preStop: {sleep: {seconds: 8}}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
