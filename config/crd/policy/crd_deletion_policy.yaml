# Refuses to delete a CRD until that is confirmed, because Kubernetes deletes a CRD's objects without admission. The
# confirmation is to remove the annotation that makes Helm keep the CRD, which the chart's crds.keep=false also does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: crd-deletion.quorate.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apiextensions.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [customresourcedefinitions]
  # Not resourceNames, which the deletion of a collection would pass, because that request has no name.
  matchConditions:
    - name: ours
      expression: oldObject.spec.group == 'quorate.dev'
    - name: not-deleted-yet
      expression: "!has(oldObject.metadata.deletionTimestamp)"
  validations:
    - expression: "!oldObject.metadata.?annotations[?'helm.sh/resource-policy'].hasValue()"
      reason: Forbidden
      messageExpression: >-
        'the CRD was not deleted, because that deletes every ' + oldObject.spec.names.kind + ', protected or not. To ' +
        'confirm, first run: kubectl annotate crd ' + oldObject.metadata.name + ' helm.sh/resource-policy-'
