# The operator's permissions in one namespace. An overlay sets the namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/part-of: quorate
resources:
  - role_binding.yaml
