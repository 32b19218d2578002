apiVersion: v2
name: quorate
description: A Kubernetes operator for highly available etcd clusters, with automatic repair, upgrades and backups
type: application
# Placeholders: `make dist VERSION=v0.2.0` sets the version, image and digest when it packages the chart.
version: 0.0.0
appVersion: dev
# "-0" admits versions with a suffix, such as v1.31.4-eks-2d5f260.
kubeVersion: ">=1.31.0-0"
keywords: [etcd, operator, database, key-value, high-availability, backup, point-in-time-recovery]
home: https://github.com/quorate/quorate
sources: [https://github.com/quorate/quorate]
annotations:
  quorate.dev/image-digest: ""
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Deep Insights
  # The project's status is alpha.
  artifacthub.io/prerelease: "true"
  artifacthub.io/links: |
    - name: Manual
      url: https://github.com/quorate/quorate/blob/main/docs/README.md
    - name: Release notes
      url: https://github.com/quorate/quorate/releases
    - name: Security policy
      url: https://github.com/quorate/quorate/blob/main/SECURITY.md
    - name: support
      url: https://github.com/quorate/quorate/blob/main/docs/help.md
  artifacthub.io/images: |
    - name: quorate
      image: quorate.dev/quorate:dev
    - name: etcd
      image: gcr.io/etcd-development/etcd:v3.7.5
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
  # These are config/samples/*_demo.yaml. A test in hack/dist compares them.
  artifacthub.io/crdsExamples: |
    - apiVersion: quorate.dev/v1alpha1
      kind: EtcdCluster
      metadata:
        name: demo
      spec:
        replicas: 3
    - apiVersion: quorate.dev/v1alpha1
      kind: EtcdArchive
      metadata:
        name: demo
      spec:
        clusterName: demo
        destination:
          s3:
            bucket: backups
            prefix: etcd
            region: eu-central-1
            credentialsSecret: {name: s3}
    - apiVersion: quorate.dev/v1alpha1
      kind: EtcdBackup
      metadata:
        name: before-upgrade
      spec:
        archiveName: demo
    - apiVersion: quorate.dev/v1alpha1
      kind: EtcdUser
      metadata:
        name: dns
      spec:
        clusterName: demo
        allRights: true
