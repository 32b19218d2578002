# Refuses a CRD with a lower schema revision than the installed one, because Kubernetes would drop the newer fields.
# It is kept with the CRDs, so it also stops a rollback to a release that does not have it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: crd-rollback.quorate.dev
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
        operations: [UPDATE]
        resources: [customresourcedefinitions]
        resourceNames: [etcdclusters.quorate.dev, etcdarchives.quorate.dev, etcdbackups.quorate.dev, etcdusers.quorate.dev]
  variables:
    # The installed revision and the new one. Each is the number that ends the schema's title, or 0 without a title.
    - name: revisions
      expression: >-
        [oldObject, object].map(crd,
        int('0' + crd.spec.versions.filter(v, v.storage)[0].schema.openAPIV3Schema.?title.orValue('').find('[0-9]+$')))
  validations:
    - expression: variables.revisions[1] >= variables.revisions[0]
      reason: Forbidden
      message: >-
        this CRD is older than the installed one, and could delete fields from every object. Keep the CRDs, and go back
        with only the operator: https://github.com/quorate/quorate/blob/main/docs/operate/upgrade.md#go-back
      messageExpression: >-
        'this CRD is older than the installed one: its schema revision is ' + string(variables.revisions[1]) + ', not ' +
        string(variables.revisions[0]) + '. It could delete fields from every ' +
        object.spec.names.kind + ', so it was not changed. Go back with only the operator: run helm upgrade to the ' +
        'older chart with --set crds.enabled=false (only while crds.keep is true, or Helm deletes the CRDs), or apply ' +
        'the older quorate-operator.yaml. See ' +
        'https://github.com/quorate/quorate/blob/main/docs/operate/upgrade.md#go-back'
