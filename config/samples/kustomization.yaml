apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - etcdcluster_demo.yaml
  - etcdcluster_production.yaml
  - etcdcluster_full.yaml
  - etcdcluster_ephemeral.yaml
  - etcdcluster_with_backup.yaml
  - etcdarchive_demo.yaml
  - etcdbackup_demo.yaml
  - etcduser_demo.yaml
