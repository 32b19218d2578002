apiVersion: v1
kind: Namespace
metadata:
  name: team # the overlay replaces it. It is part of the backups' path, so never change it later
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations: # deleting the namespace would delete the volumes, despite deletionProtection
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
