apiVersion: v1
kind: Namespace
metadata:
  name: team # the overlay replaces it. It is part of the backups' path, so never change it later
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations: # the namespace also holds retained volumes, and the key of the backups
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
