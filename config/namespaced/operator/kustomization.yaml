# The operator without namespace permissions. An overlay adds ../binding for each namespace and lists them in
# --namespaces. It cannot read nodes. Its only cluster-wide permission is to authenticate and authorize metrics clients.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../default
patches:
  - target: {kind: ClusterRoleBinding, name: quorate-manager}
    patch: |-
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: quorate-manager}
  - target: {kind: Deployment, name: quorate-controller-manager}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --nodes=false}
# It may share a namespace with members, and a standby could use up the quota that a member needs to restart.
replicas:
  - {name: quorate-controller-manager, count: 1}
