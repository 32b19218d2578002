apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  creationTimestamp: '2026-12-21T08:06:58Z'
  generation: 3
  name: refused
  namespace: shop
spec:
  hibernated: true
  replicas: 1
  storage: {}
status:
  clusterID: 8f238ba7137051
  conditions:
  - lastTransitionTime: '2026-12-21T08:10:23Z'
    message: 'hibernated: no Pod runs and the volumes are kept; remove spec.hibernated to wake the cluster'
    observedGeneration: 3
    reason: Hibernated
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-21T08:10:22Z'
    message: 'spec.hibernated is set: the members are stopped, and their data is kept'
    observedGeneration: 3
    reason: Hibernated
    status: 'False'
    type: Available
  - lastTransitionTime: '2026-12-21T08:10:23Z'
    message: 'hibernated: no Pod runs and the volumes are kept; remove spec.hibernated to wake the cluster'
    observedGeneration: 3
    reason: Hibernated
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: 'spec.hibernated is set: the members are stopped, and their data is kept'
    observedGeneration: 3
    reason: Hibernated
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: all certificates are valid
    observedGeneration: 3
    reason: CertificatesValid
    status: 'True'
    type: CertificatesValid
  endpoints:
  - https://refused-0.shop.svc:2379
  members:
  - health: Unhealthy
    id: c8518acf772d1bdb
    message: has no Pod
    name: refused-0
    role: Voter
    version: 3.6.16
    volume: refused-0-c8518acf772d1bdb
  observedGeneration: 3
  quorum:
    failureTolerance: 0
    healthy: 0
    required: 1
    summary: 0/1
    voters: 1
  readyReplicas: 0
  recent:
  - message: 'Available is False: spec.hibernated is set: the members are stopped, and their data is kept'
    reason: Hibernated
    time: '2026-12-21T08:10:22Z'
  - message: 'delete Pod refused-0: the cluster is hibernated: spec.hibernated is set; its volume is kept'
    reason: Hibernating
    time: '2026-12-21T08:10:21Z'
  - message: 'Degraded is False: the single member serves; no failure is tolerated, and a node drain stops it'
    reason: SingleMember
    time: '2026-12-21T08:10:21Z'
  - message: 'Degraded is False: no member is known to be unhealthy'
    reason: AllMembersHealthy
    time: '2026-12-21T08:09:06Z'
  - message: 'Available is True: the single member serves; no failure is tolerated, and a node drain stops it'
    reason: SingleMember
    time: '2026-12-21T08:09:05Z'
  - message: 'start the members of slot 0: 1 members start with etcd 3.6.16'
    reason: Bootstrapping
    time: '2026-12-21T08:09:01Z'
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
  replicas: 1
  selector: app.kubernetes.io/component=member,quorate.dev/cluster=refused
  tls:
    certificatesExpire: '2027-12-21T08:06:58Z'
    clientSecret: refused-client-tls
  version: 3.6.16
