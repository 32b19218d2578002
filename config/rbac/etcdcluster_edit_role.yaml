# Aggregated to the edit role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-etcdcluster-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [quorate.dev]
    resources: [etcdclusters, etcdarchives, etcdbackups, etcdusers]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [quorate.dev]
    resources: [etcdclusters/scale]
    verbs: [get, update, patch]
  - apiGroups: [quorate.dev]
    resources: [etcdclusters/status, etcdarchives/status, etcdbackups/status, etcdusers/status]
    verbs: [get]
