# The namespace, and the priority that all etcd clusters share.
apiVersion: v1
kind: Namespace
metadata:
  name: shop # EDIT, in all objects. It is part of the backups' path, so never change it later
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations: # the namespace also holds retained volumes, and the key of the backups
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: quorate-members
  annotations: # other clusters may use it, and could not create their Pods without it
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
value: 1000000 # higher than the priority of your applications
description: Members of etcd clusters, which are evicted and preempted after the applications that need them.
