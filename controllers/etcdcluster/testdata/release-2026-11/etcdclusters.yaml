apiVersion: v1
items:
- apiVersion: quorate.dev/v1alpha1
  kind: EtcdCluster
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"quorate.dev/v1alpha1","kind":"EtcdCluster","metadata":{"annotations":{},"name":"demo","namespace":"recorded"},"spec":{"etcd":{"extraArgs":[{"name":"max-txn-ops","value":"256"}],"snapshotCount":20000},"podTemplate":{"metadata":{"annotations":{"note":"x"},"labels":{"team":"a"}},"spec":{"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"150m","memory":"128Mi"}},"terminationGracePeriodSeconds":45}},"replicas":3,"storage":{"size":"1Gi"},"version":"3.6.16"}}
    creationTimestamp: "2026-11-22T04:09:56Z"
    generation: 1
    name: demo
    namespace: recorded
    resourceVersion: "875"
    uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
  spec:
    etcd:
      extraArgs:
      - name: max-txn-ops
        value: "256"
      snapshotCount: 20000
    podTemplate:
      metadata:
        annotations:
          note: x
        labels:
          team: a
      spec:
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 150m
            memory: 128Mi
        terminationGracePeriodSeconds: 45
    replicas: 3
    storage:
      size: 1Gi
    version: 3.6.16
  status:
    clusterID: 574d51c1cdda678a
    conditions:
    - lastTransitionTime: "2026-11-22T04:10:01Z"
      message: all 3 voters are healthy
      observedGeneration: 1
      reason: AsSpecified
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-11-22T04:10:00Z"
      message: a majority serves
      observedGeneration: 1
      reason: Quorate
      status: "True"
      type: Available
    - lastTransitionTime: "2026-11-22T04:10:01Z"
      message: nothing to do
      observedGeneration: 1
      reason: AsSpecified
      status: "False"
      type: Progressing
    - lastTransitionTime: "2026-11-22T04:09:57Z"
      message: no member is known to be unhealthy
      observedGeneration: 1
      reason: AllMembersHealthy
      status: "False"
      type: Degraded
    - lastTransitionTime: "2026-11-22T04:09:57Z"
      message: all certificates are valid
      observedGeneration: 1
      reason: CertificatesValid
      status: "True"
      type: CertificatesValid
    endpoints:
    - https://demo-0.recorded.svc:2379
    - https://demo-1.recorded.svc:2379
    - https://demo-2.recorded.svc:2379
    leader: demo-1
    members:
    - health: Healthy
      id: ee323888118703da
      name: demo-0
      node: worker-2
      role: Voter
      version: 3.6.16
      volume: demo-0-ee323888118703da
    - health: Healthy
      id: 4163c1c75a6debe5
      name: demo-1
      node: worker-1
      role: Voter
      version: 3.6.16
      volume: demo-1-4163c1c75a6debe5
    - health: Healthy
      id: 2c27d18e2e674dfd
      name: demo-2
      node: worker-3
      role: Voter
      version: 3.6.16
      volume: demo-2-2c27d18e2e674dfd
    observedGeneration: 1
    quorum:
      failureTolerance: 1
      healthy: 3
      required: 2
      summary: 3/3
      voters: 3
    readyReplicas: 3
    replicas: 3
    selector: app.kubernetes.io/component=member,quorate.dev/cluster=demo
    tls:
      certificatesExpire: "2027-11-22T04:09:57Z"
      clientSecret: demo-client-tls
    version: 3.6.16
kind: List
metadata:
  resourceVersion: ""
