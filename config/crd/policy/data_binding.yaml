apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: data-protection.quorate.dev
  labels:
    quorate.dev/policy: data-protection
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: data-protection.quorate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
