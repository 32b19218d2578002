# It stands in for Kamaji's DataStore, but is namespaced so that tests do not share one.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: datastores.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: DataStore, plural: datastores}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
