# Aggregated to the view role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-etcdcluster-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [quorate.dev]
    resources: [etcdclusters, etcdarchives, etcdbackups, etcdusers]
    verbs: [get, list, watch]
  - apiGroups: [quorate.dev]
    resources: [etcdclusters/scale, etcdclusters/status, etcdarchives/status, etcdbackups/status, etcdusers/status]
    verbs: [get]
