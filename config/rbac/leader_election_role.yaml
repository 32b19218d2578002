# The leader election Lease (RBAC cannot restrict create by name), and the operator's own Pod, from which it reads its
# image.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorate-leader-election
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [quorate.quorate.dev]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
