apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  creationTimestamp: '2026-12-21T08:06:58Z'
  generation: 1
  name: refused
  namespace: shop
spec:
  replicas: 1
  restore:
    from:
      archiveName: missing
  storage: {}
status:
  clusterID: 8f238ba7137051
  conditions:
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'nothing is restored, and no member is started: there is no EtcdArchive missing in this namespace. Create it, or set spec.restore.from.archive to the location of the backup; see https://github.com/quorate/quorate/blob/main/docs/runbooks/restore-pending.md#restorerefused'
    observedGeneration: 1
    reason: RestoreRefused
    status: 'True'
    type: ActionRequired
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'nothing is restored, and no member is started: there is no EtcdArchive missing in this namespace. Create it, or set spec.restore.from.archive to the location of the backup; see https://github.com/quorate/quorate/blob/main/docs/runbooks/restore-pending.md#restorerefused'
    observedGeneration: 1
    reason: RestoreRefused
    status: 'False'
    type: Ready
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'the members are starting for the first time: no majority has served yet'
    observedGeneration: 1
    reason: Bootstrapping
    status: 'False'
    type: Available
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'nothing is restored, and no member is started: there is no EtcdArchive missing in this namespace. Create it, or set spec.restore.from.archive to the location of the backup; see https://github.com/quorate/quorate/blob/main/docs/runbooks/restore-pending.md#restorerefused'
    observedGeneration: 1
    reason: RestoreRefused
    status: 'True'
    type: Progressing
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'the members are starting for the first time: no majority has served yet'
    observedGeneration: 1
    reason: Bootstrapping
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: all certificates are valid
    observedGeneration: 1
    reason: CertificatesValid
    status: 'True'
    type: CertificatesValid
  members:
  - health: Unhealthy
    id: c8518acf772d1bdb
    message: has no Pod
    name: refused-0
    role: Starting
  observedGeneration: 1
  quorum:
    failureTolerance: 0
    healthy: 0
    required: 1
    summary: 0/1
    voters: 1
  readyReplicas: 0
  recent:
  - message: 'CertificatesValid is True: all certificates are valid'
    reason: CertificatesValid
    time: '2026-12-21T08:06:58Z'
  - message: 'publish the peer certificate: there is none'
    reason: CertificateRenewing
    time: '2026-12-21T08:06:58Z'
  - message: 'publish the server certificate: there is none'
    reason: CertificateRenewing
    time: '2026-12-21T08:06:58Z'
  - message: 'publish the client certificate: there is none'
    reason: CertificateRenewing
    time: '2026-12-21T08:06:58Z'
  - message: 'publish the operator certificate: there is none'
    reason: CertificateRenewing
    time: '2026-12-21T08:06:58Z'
  - message: 'Progressing is True: nothing is restored, and no member is started: there is no EtcdArchive missing in this namespace. Create it, or set spec.restore.from.archive to the location of the backup; see https://github.com/quorate/quorate/blob/main/docs/runbooks/restore-pending.md#restorerefused'
    reason: RestoreRefused
    time: '2026-12-21T08:06:58Z'
  - message: 'bootstrap 1 members of etcd 3.6.16: a new cluster of 1 members starts with etcd 3.6.16'
    reason: Bootstrapping
    time: '2026-12-21T08:06:58Z'
  replicas: 0
  selector: app.kubernetes.io/component=member,quorate.dev/cluster=refused
  tls:
    certificatesExpire: '2027-12-21T08:06:58Z'
    clientSecret: refused-client-tls
  version: 3.6.16
