apiVersion: v2
name: quorate
description: A Kubernetes operator for highly available etcd clusters, with automatic repair, upgrades and backups
type: application
# Placeholders: `make dist VERSION=v0.2.0` sets the version, image and digest when it packages the chart.
version: 0.0.0
appVersion: dev
kubeVersion: ">=1.34.0-0"
keywords: [etcd, operator, database]
annotations:
  quorate.dev/image-digest: ""
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/images: |
    - name: quorate
      image: quorate.dev/quorate:dev
  artifacthub.io/crds: |
    - kind: EtcdCluster
      version: v1alpha1
      name: etcdclusters.quorate.dev
      displayName: etcd cluster
      description: An etcd cluster with automatic repair and rolling upgrades
    - kind: EtcdArchive
      version: v1alpha1
      name: etcdarchives.quorate.dev
      displayName: Continuous backup
      description: Continuous backup of an etcd cluster, for point-in-time recovery
    - kind: EtcdBackup
      version: v1alpha1
      name: etcdbackups.quorate.dev
      displayName: On-demand backup
      description: A named backup that is kept until the object is deleted
    - kind: EtcdUser
      version: v1alpha1
      name: etcdusers.quorate.dev
      displayName: etcd user
      description: Client credentials for an application, written to Secrets
  artifacthub.io/crdsExamples: |
    - apiVersion: quorate.dev/v1alpha1
      kind: EtcdCluster
      metadata:
        name: demo
      spec:
        replicas: 3
        etcd:
          autoCompaction: {mode: Periodic, retention: 1h}
