# Some providers, such as GKE, admit Pods of this PriorityClass only in namespaces that have a quota for it.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: quorate-critical-pods
spec:
  hard:
    pods: "100"
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}
