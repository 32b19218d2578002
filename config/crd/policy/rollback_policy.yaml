# Refuses a CRD that lacks spec fields of the installed one, because Kubernetes would drop their values from every object.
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
    - name: specs
      expression: "[oldObject, object].map(crd, crd.spec.versions[0].schema.openAPIV3Schema.properties.spec)"
    # CEL has no recursion, so each of seven levels has three lines: its old fields, its new ones, and the comparison.
    - name: dropped
      expression: >-
        [variables.specs[0].properties].map(o1,
        [variables.specs[1].properties].map(n1,
        o1.map(k1, !(k1 in n1) ? k1 + ', ' :
        [o1[k1].?items.orValue(o1[k1]).?properties.orValue({})].map(o2,
        [n1[k1].?items.orValue(n1[k1]).?properties.orValue({})].map(n2,
        o2.map(k2, !(k2 in n2) ? k1 + '.' + k2 + ', ' :
        [o2[k2].?items.orValue(o2[k2]).?properties.orValue({})].map(o3,
        [n2[k2].?items.orValue(n2[k2]).?properties.orValue({})].map(n3,
        o3.map(k3, !(k3 in n3) ? k1 + '.' + k2 + '.' + k3 + ', ' :
        [o3[k3].?items.orValue(o3[k3]).?properties.orValue({})].map(o4,
        [n3[k3].?items.orValue(n3[k3]).?properties.orValue({})].map(n4,
        o4.map(k4, !(k4 in n4) ? k1 + '.' + k2 + '.' + k3 + '.' + k4 + ', ' :
        [o4[k4].?items.orValue(o4[k4]).?properties.orValue({})].map(o5,
        [n4[k4].?items.orValue(n4[k4]).?properties.orValue({})].map(n5,
        o5.map(k5, !(k5 in n5) ? k1 + '.' + k2 + '.' + k3 + '.' + k4 + '.' + k5 + ', ' :
        [o5[k5].?items.orValue(o5[k5]).?properties.orValue({})].map(o6,
        [n5[k5].?items.orValue(n5[k5]).?properties.orValue({})].map(n6,
        o6.map(k6, !(k6 in n6) ? k1 + '.' + k2 + '.' + k3 + '.' + k4 + '.' + k5 + '.' + k6 + ', ' :
        [o6[k6].?items.orValue(o6[k6]).?properties.orValue({})].map(o7,
        [n6[k6].?items.orValue(n6[k6]).?properties.orValue({})].map(n7,
        o7.map(k7, !(k7 in n7) ? k1 + '.' + k2 + '.' + k3 + '.' + k4 + '.' + k5 + '.' + k6 + '.' + k7 + ', ' :
        '').join(''))[0])[0]).join(''))[0])[0]).join(''))[0])[0]).join(''))[0])[0]
        ).join(''))[0])[0]).join(''))[0])[0]).join(''))[0])[0]
  validations:
    - expression: variables.dropped == ''
      reason: Forbidden
      message: >-
        this CRD is older than the installed one, and would delete fields from every object. Keep the CRDs, and go back
        with only the operator: https://github.com/quorate/quorate/blob/main/docs/operate/upgrade.md#go-back
      messageExpression: >-
        'this CRD is older than the installed one. It would delete ' + variables.dropped + 'from every ' +
        object.spec.names.kind + ', so it was not changed. Go back with only the operator: run helm upgrade to the ' +
        'older chart with --set crds.enabled=false (only while crds.keep is true, or Helm deletes the CRDs), or apply ' +
        'the older quorate-operator.yaml. See ' +
        'https://github.com/quorate/quorate/blob/main/docs/operate/upgrade.md#go-back'
