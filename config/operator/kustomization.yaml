# The operator without its CRDs and namespace. Deleting these objects leaves all clusters running.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: quorate-system
labels:
  - pairs:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/part-of: quorate
resources:
  - ../rbac
  - ../manager
