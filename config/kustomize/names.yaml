# Tells kustomize which fields of Quorate's kinds reference other objects, so that it updates them when it renames those
# objects (namePrefix, nameSuffix, secretGenerator). See docs/operate/gitops.md.
nameReference:
  - kind: EtcdCluster
    group: quorate.dev
    fieldSpecs:
      - {kind: EtcdArchive, path: spec/clusterName}
      - {kind: EtcdUser, path: spec/clusterName}
  - kind: EtcdArchive
    group: quorate.dev
    fieldSpecs:
      - {kind: EtcdBackup, path: spec/archiveName}
      - {kind: EtcdCluster, path: spec/restore/from/archiveName}
  - kind: EtcdBackup
    group: quorate.dev
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/restore/to/backupName}
  - kind: Secret
    version: v1
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/adopt/clientSecret/name}
      - {kind: EtcdCluster, path: spec/image/pullSecrets/name}
      - {kind: EtcdCluster, path: spec/helperPods/env/valueFrom/secretKeyRef/name}
      - {kind: EtcdCluster, path: spec/podTemplate/spec/env/valueFrom/secretKeyRef/name}
      - {kind: EtcdCluster, path: spec/tls/secrets/client}
      - {kind: EtcdCluster, path: spec/tls/secrets/peer}
      - {kind: EtcdCluster, path: spec/tls/secrets/server}
      - {kind: EtcdCluster, path: spec/restore/from/archive/destination/azure/credentialsSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/archive/destination/gcs/credentialsSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/archive/destination/s3/caSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/archive/destination/s3/credentialsSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/archive/encryption/identitySecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/destination/azure/credentialsSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/destination/gcs/credentialsSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/destination/s3/caSecret/name}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/destination/s3/credentialsSecret/name}
      - {kind: EtcdArchive, path: spec/destination/azure/credentialsSecret/name}
      - {kind: EtcdArchive, path: spec/destination/gcs/credentialsSecret/name}
      - {kind: EtcdArchive, path: spec/destination/s3/caSecret/name}
      - {kind: EtcdArchive, path: spec/destination/s3/credentialsSecret/name}
      - {kind: EtcdArchive, path: spec/encryption/identitySecret/name}
  - kind: ConfigMap
    version: v1
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/helperPods/env/valueFrom/configMapKeyRef/name}
      - {kind: EtcdCluster, path: spec/podTemplate/spec/env/valueFrom/configMapKeyRef/name}
  - kind: PersistentVolumeClaim
    version: v1
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/restore/from/archive/destination/volume/claimName}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/destination/volume/claimName}
      - {kind: EtcdArchive, path: spec/destination/volume/claimName}
  - kind: ServiceAccount
    version: v1
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/restore/from/archive/serviceAccountName}
      - {kind: EtcdCluster, path: spec/restore/from/snapshot/serviceAccountName}
      - {kind: EtcdCluster, path: spec/helperPods/serviceAccountName}
      - {kind: EtcdCluster, path: spec/podTemplate/spec/serviceAccountName}
      - {kind: EtcdArchive, path: spec/serviceAccountName}
  - kind: StorageClass
    group: storage.k8s.io
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/storage/storageClassName}
  - kind: VolumeAttributesClass
    group: storage.k8s.io
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/storage/volumeAttributesClassName}
  - kind: PriorityClass
    group: scheduling.k8s.io
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/podTemplate/spec/priorityClassName}
  - kind: RuntimeClass
    group: node.k8s.io
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/podTemplate/spec/runtimeClassName}
  - kind: Issuer
    group: cert-manager.io
    fieldSpecs:
      - {kind: EtcdCluster, path: spec/tls/certManager/clientIssuer/name}
      - {kind: EtcdCluster, path: spec/tls/certManager/peerIssuer/name}
