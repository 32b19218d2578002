# What every team gets. Change the lines marked EDIT once. See docs/operate/platform-teams.md.
# WARNING: kubectl delete -k on an overlay deletes the team's namespace with the cluster, its volumes and the key of its
# backups. deletionProtection does not prevent that.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - cluster.yaml
  - archive.yaml
  - user.yaml
