# What every team gets. Change the lines marked EDIT once. See docs/operate/platform-teams.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - cluster.yaml
  - archive.yaml
  - user.yaml
