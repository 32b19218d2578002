# An operator that manages only its own namespace. `make deploy NAMESPACES=a,b` generates the equivalent for other
# namespaces, and docs/operate/namespaces-and-rights.md shows how to write it by hand.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: quorate-system
resources:
  - operator
  - binding
patches:
  - target: {kind: Deployment, name: quorate-controller-manager}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --namespaces=quorate-system}
