apiVersion: v1
kind: Namespace
metadata:
  name: cert-manager
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: cert-manager, namespace: cert-manager}
---
# The rules of the release for the controllers that run here; those for finalizers are what
# OwnerReferencesPermissionEnforcement asks for.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: cert-manager}
rules:
- apiGroups: [cert-manager.io]
  resources: [certificates, certificaterequests, issuers, clusterissuers]
  verbs: [get, list, watch, update, patch]
- apiGroups: [cert-manager.io]
  resources: [certificates/status, certificaterequests/status, issuers/status, clusterissuers/status]
  verbs: [update, patch]
- apiGroups: [cert-manager.io]
  resources: [certificates/finalizers, certificaterequests/finalizers]
  verbs: [update]
- apiGroups: [cert-manager.io]
  resources: [certificaterequests]
  verbs: [create, delete]
- {apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, update, patch, delete]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: cert-manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cert-manager}
subjects:
- {kind: ServiceAccount, name: cert-manager, namespace: cert-manager}
---
# One replica, never two at once: this build has no leader election.
apiVersion: apps/v1
kind: Deployment
metadata: {name: cert-manager, namespace: cert-manager}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: cert-manager}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: cert-manager}
      annotations: {quorate.dev/image-content: {{.Content}}}
    spec:
      serviceAccountName: cert-manager
      terminationGracePeriodSeconds: 5
      tolerations: # a node that is killed holds up certificates for seconds, not for five minutes
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: cert-manager
        image: {{.Image}}
        imagePullPolicy: IfNotPresent
        args: [-v=2]
        env:
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        resources: {requests: {cpu: 10m, memory: 32Mi}}
        ports: [{name: readiness, containerPort: 9403}]
        readinessProbe:
          httpGet: {path: /readyz, port: readiness}
          periodSeconds: 1
          timeoutSeconds: {{scaled 1}}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
