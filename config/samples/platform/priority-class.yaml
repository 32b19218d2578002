# All teams share this class, so it is not part of the base. Apply it once.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: quorate-members
  annotations: # other clusters may use it, and could not create their Pods without it
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
value: 1000000 # higher than the priority of your applications
description: Members of etcd clusters, which are evicted and preempted after the applications that need them.
