apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  creationTimestamp: '2026-12-21T08:06:58Z'
  generation: 1
  name: demo
  namespace: shop
spec:
  replicas: 1
  storage: {}
status:
  clusterID: b7e174d3075668a1
  conditions:
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: Secret demo-ca has no certificate in ca.crt
    observedGeneration: 1
    reason: CertificateProblem
    status: 'True'
    type: ActionRequired
  - lastTransitionTime: '2026-12-21T08:07:02Z'
    message: the only member is healthy
    observedGeneration: 1
    reason: AsSpecified
    status: 'True'
    type: Ready
  - lastTransitionTime: '2026-12-21T08:07:01Z'
    message: the single member serves; no failure is tolerated, and a node drain stops it
    observedGeneration: 1
    reason: SingleMember
    status: 'True'
    type: Available
  - lastTransitionTime: '2026-12-21T08:07:02Z'
    message: nothing to do
    observedGeneration: 1
    reason: AsSpecified
    status: 'False'
    type: Progressing
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: no member is known to be unhealthy
    observedGeneration: 1
    reason: AllMembersHealthy
    status: 'False'
    type: Degraded
  - lastTransitionTime: '2026-12-21T08:06:58Z'
    message: Secret demo-ca has no certificate in ca.crt
    observedGeneration: 1
    reason: CertificateProblem
    status: 'False'
    type: CertificatesValid
  endpoints:
  - https://demo-0.shop.svc:2379
  leader: demo-0
  members:
  - health: Healthy
    id: f69573fd5829d2db
    name: demo-0
    node: worker-1
    role: Voter
    version: 3.6.16
    volume: demo-0-f69573fd5829d2db
  observedGeneration: 1
  quorum:
    failureTolerance: 0
    healthy: 1
    required: 1
    summary: 1/1
    voters: 1
  readyReplicas: 1
  recent:
  - message: 'Degraded is False: no member is known to be unhealthy'
    reason: AllMembersHealthy
    time: '2026-12-21T08:07:01Z'
  - message: 'Available is True: the single member serves; no failure is tolerated, and a node drain stops it'
    reason: SingleMember
    time: '2026-12-21T08:07:01Z'
  - message: 'start the members of slot 0: 1 members start with etcd 3.6.16'
    reason: Bootstrapping
    time: '2026-12-21T08:06:58Z'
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
  - message: 'bootstrap 1 members of etcd 3.6.16: a new cluster of 1 members starts with etcd 3.6.16'
    reason: Bootstrapping
    time: '2026-12-21T08:06:58Z'
  replicas: 1
  selector: app.kubernetes.io/component=member,quorate.dev/cluster=demo
  tls:
    certificatesExpire: '2027-12-21T08:06:58Z'
    clientSecret: demo-client-tls
  version: 3.6.16
