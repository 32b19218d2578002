apiVersion: v1
items:
- apiVersion: v1
  data:
    cluster-id: b4cebaa0a5ab7d20
    formed: "true"
    generation: "1"
    initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380,demo-1=https://demo-1.demo-peers.ns.svc:2380,demo-2=https://demo-2.demo-peers.ns.svc:2380
    launched: 12d75ddaa26ac3ec,f250d0bfb633ad4d,996e35e03d29029b
    log-since: "3.6"
    since: "2026-01-01T00:00:00Z"
    size: "3"
    token: token-1-1
    version: 3.6.16
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      app.kubernetes.io/component: latch
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-latch
    namespace: ns
    resourceVersion: "60"
    uid: uid-10
- apiVersion: v1
  data:
    client-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBiDCCAS+gAwIBAgIQCWPFOVCfb8f71ZF0tgt9hTAKBggqhkjOPQQDAjAjMSEw
      HwYDVQQDExhkZW1vIGNsaWVudCB1c2E2b2w1endkc2IwHhcNMjUxMjMxMjM1NTAw
      WhcNMzUxMjMwMDAwMDAwWjAjMSEwHwYDVQQDExhkZW1vIGNsaWVudCB1c2E2b2w1
      endkc2IwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATwzINsoIe4lqP/VqTKu/gt
      fgbf82p2lZzx9yNGD7EuZLLzWH5v+1RG6WWvCIvZUG5W42ARyPNdjDgRZctnIs8Z
      o0UwQzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4E
      FgQUWuRYjCei7+vaCldD1SQh6VwcMp0wCgYIKoZIzj0EAwIDRwAwRAIgLXk2w/Ha
      BxL8CbLpr2hmGtlPmGhN7I29iNFXYgi9vrACIDUj8GWgWU8nZFI7DXgPiWKxPbnM
      gvT9eplsJTMlJRRg
      -----END CERTIFICATE-----
    peer-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBhTCCASygAwIBAgIRAOA5jWK4VLqS/N1VpxL7z5EwCgYIKoZIzj0EAwIwITEf
      MB0GA1UEAxMWZGVtbyBwZWVyIHV4M29oMnlkdHd2ZjAeFw0yNTEyMzEyMzU1MDBa
      Fw0zNTEyMzAwMDAwMDBaMCExHzAdBgNVBAMTFmRlbW8gcGVlciB1eDNvaDJ5ZHR3
      dmYwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARMZxzU/6m0rILdnkcihxno3bz+
      I63Mk8DGTm3klEKt1uXUUGNvz/+IWJMz1+dlx8K+2iAMHr+nf+tBjsFvj0/7o0Uw
      QzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU
      uQxG959r6RRd1MYAE8CmZj3kKSUwCgYIKoZIzj0EAwIDRwAwRAIgJn9gmBkRsBgr
      BGIeoRKnzt24X2x60SD2GoGXV0nuShUCICU/v9W7rRvkD2iq0bgQZEFR/wwzRS7y
      s2TrrbaTDVHt
      -----END CERTIFICATE-----
    peer-common-name: etcd-peer-514bcff9bc06f476
  immutable: true
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
    labels:
      app.kubernetes.io/component: trust
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-trust-6de28ae7e342d1a3
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "20"
    uid: uid-20
- apiVersion: quorate.dev/v1alpha1
  kind: EtcdCluster
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 3
    name: demo
    namespace: ns
    resourceVersion: "86"
    uid: uid-6
  spec:
    paused: true
    replicas: 3
    restartedAt: "2026-01-01T00:01:00Z"
    storage: {}
    version: 3.6.16
  status:
    clusterID: b4cebaa0a5ab7d20
    conditions:
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: 'spec.paused is set: nothing is changed until it is removed'
      observedGeneration: 3
      reason: Paused
      status: "False"
      type: Ready
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: a majority serves
      observedGeneration: 3
      reason: Quorate
      status: "True"
      type: Available
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: 'spec.paused is set: nothing is changed until it is removed'
      observedGeneration: 3
      reason: Paused
      status: "False"
      type: Progressing
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: no member is known to be unhealthy
      observedGeneration: 3
      reason: AllMembersHealthy
      status: "False"
      type: Degraded
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: all certificates are valid
      observedGeneration: 3
      reason: CertificatesValid
      status: "True"
      type: CertificatesValid
    endpoints:
    - https://demo-0.ns.svc:2379
    - https://demo-1.ns.svc:2379
    - https://demo-2.ns.svc:2379
    leader: demo-0
    members:
    - health: Healthy
      id: 12d75ddaa26ac3ec
      name: demo-0
      node: node-0
      role: Voter
      version: 3.6.16
      volume: demo-0-12d75ddaa26ac3ec
    - health: Healthy
      id: f250d0bfb633ad4d
      name: demo-1
      node: node-1
      role: Voter
      version: 3.6.16
      volume: demo-1-f250d0bfb633ad4d
    - health: Healthy
      id: 996e35e03d29029b
      name: demo-2
      node: node-2
      role: Voter
      version: 3.6.16
      volume: demo-2-996e35e03d29029b
    observedGeneration: 3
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
      certificatesExpire: "2027-01-01T00:00:01Z"
      clientSecret: demo-client-tls
    version: 3.6.16
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      kubernetes.io/hostname: node-0
      kubernetes.io/os: linux
    name: node-0
    resourceVersion: "12"
    uid: uid-2
  spec: {}
  status:
    allocatable:
      cpu: "4"
      memory: 16Gi
    conditions:
    - status: "True"
      type: Ready
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      kubernetes.io/hostname: node-1
      kubernetes.io/os: linux
    name: node-1
    resourceVersion: "13"
    uid: uid-3
  spec: {}
  status:
    allocatable:
      cpu: "4"
      memory: 16Gi
    conditions:
    - status: "True"
      type: Ready
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      kubernetes.io/hostname: node-2
      kubernetes.io/os: linux
    name: node-2
    resourceVersion: "14"
    uid: uid-4
  spec: {}
  status:
    allocatable:
      cpu: "4"
      memory: 16Gi
    conditions:
    - status: "True"
      type: Ready
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      kubernetes.io/hostname: node-3
      kubernetes.io/os: linux
    name: node-3
    resourceVersion: "15"
    uid: uid-5
  spec: {}
  status:
    allocatable:
      cpu: "4"
      memory: 16Gi
    conditions:
    - status: "True"
      type: Ready
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      quorate.dev/cluster-id: b4cebaa0a5ab7d20
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380,demo-1=https://demo-1.demo-peers.ns.svc:2380,demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/node: node-0
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-25
    creationTimestamp: "2026-01-01T00:00:02Z"
    finalizers:
    - kubernetes.io/pvc-protection
    generation: 1
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
    name: demo-0-12d75ddaa26ac3ec
    namespace: ns
    resourceVersion: "49"
    uid: uid-25
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 8Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-25
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 8Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      quorate.dev/cluster-id: b4cebaa0a5ab7d20
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380,demo-1=https://demo-1.demo-peers.ns.svc:2380,demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: f250d0bfb633ad4d
      quorate.dev/node: node-1
      quorate.dev/peer-url: https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-27
    creationTimestamp: "2026-01-01T00:00:02Z"
    finalizers:
    - kubernetes.io/pvc-protection
    generation: 1
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
    name: demo-1-f250d0bfb633ad4d
    namespace: ns
    resourceVersion: "51"
    uid: uid-27
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 8Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-27
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 8Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      quorate.dev/cluster-id: b4cebaa0a5ab7d20
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380,demo-1=https://demo-1.demo-peers.ns.svc:2380,demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: 996e35e03d29029b
      quorate.dev/node: node-2
      quorate.dev/peer-url: https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-29
    creationTimestamp: "2026-01-01T00:00:02Z"
    finalizers:
    - kubernetes.io/pvc-protection
    generation: 1
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
    name: demo-2-996e35e03d29029b
    namespace: ns
    resourceVersion: "53"
    uid: uid-29
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 8Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-29
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 8Gi
    phase: Bound
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":8589934592}'
      quorate.dev/certificates: 8e3d87f68cb69054-21ebf5dc91f3be71
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:02Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
      quorate.dev/role: voter
    name: demo-0
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "56"
    uid: uid-26
  spec:
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: kubernetes.io/hostname
          weight: 100
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: topology.kubernetes.io/zone
          weight: 50
    automountServiceAccountToken: false
    containers:
    - args:
      - --name=demo-0
      - --data-dir=/var/lib/etcd/data
      - --listen-peer-urls=https://0.0.0.0:2380
      - --listen-client-urls=https://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=https://demo-0.demo-peers.ns.svc:2380
      - --advertise-client-urls=https://demo-0.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --cert-file=/etc/etcd/tls/server/tls.crt
      - --key-file=/etc/etcd/tls/server/tls.key
      - --trusted-ca-file=/etc/etcd/tls/trust/client-ca.crt
      - --client-cert-auth=true
      - --peer-cert-file=/etc/etcd/tls/peer/tls.crt
      - --peer-key-file=/etc/etcd/tls/peer/tls.key
      - --peer-trusted-ca-file=/etc/etcd/tls/trust/peer-ca.crt
      - --peer-client-cert-auth=true
      - --peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      command:
      - etcd
      env:
      - name: INITIAL_CLUSTER
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster']
      - name: INITIAL_CLUSTER_STATE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster-state']
      - name: ETCDCTL_CACERT
        value: /etc/etcd/tls/trust/client-ca.crt
      - name: ETCDCTL_CERT
        value: /etc/etcd/tls/server/tls.crt
      - name: ETCDCTL_KEY
        value: /etc/etcd/tls/server/tls.key
      image: gcr.io/etcd-development/etcd:v3.6.16
      imagePullPolicy: IfNotPresent
      name: etcd
      ports:
      - containerPort: 2379
        name: client
        protocol: TCP
      - containerPort: 2380
        name: peer
        protocol: TCP
      - containerPort: 2381
        name: metrics
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /readyz
          port: metrics
          scheme: HTTP
        periodSeconds: 2
        successThreshold: 1
        timeoutSeconds: 5
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        failureThreshold: 1800
        httpGet:
          path: /livez
          port: metrics
          scheme: HTTP
        periodSeconds: 1
        successThreshold: 1
        timeoutSeconds: 5
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: false
    hostname: demo-0
    nodeName: node-0
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65532
      fsGroupChangePolicy: OnRootMismatch
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    subdomain: demo-peers
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: data
      persistentVolumeClaim:
        claimName: demo-0-12d75ddaa26ac3ec
    - configMap:
        defaultMode: 288
        name: demo-trust-6de28ae7e342d1a3
      name: trust
    - name: peer-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-peer-tls
    - name: server-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-server-tls
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:02Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-26/0
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-01-01T00:00:02Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.2
    podIPs:
    - ip: 10.0.0.2
    qosClass: Burstable
    startTime: "2026-01-01T00:00:05Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":8589934592}'
      quorate.dev/certificates: 8e3d87f68cb69054-21ebf5dc91f3be71
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-1=https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: f250d0bfb633ad4d
      quorate.dev/peer-url: https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:02Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
      quorate.dev/role: voter
    name: demo-1
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "57"
    uid: uid-28
  spec:
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: kubernetes.io/hostname
          weight: 100
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: topology.kubernetes.io/zone
          weight: 50
    automountServiceAccountToken: false
    containers:
    - args:
      - --name=demo-1
      - --data-dir=/var/lib/etcd/data
      - --listen-peer-urls=https://0.0.0.0:2380
      - --listen-client-urls=https://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=https://demo-1.demo-peers.ns.svc:2380
      - --advertise-client-urls=https://demo-1.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --cert-file=/etc/etcd/tls/server/tls.crt
      - --key-file=/etc/etcd/tls/server/tls.key
      - --trusted-ca-file=/etc/etcd/tls/trust/client-ca.crt
      - --client-cert-auth=true
      - --peer-cert-file=/etc/etcd/tls/peer/tls.crt
      - --peer-key-file=/etc/etcd/tls/peer/tls.key
      - --peer-trusted-ca-file=/etc/etcd/tls/trust/peer-ca.crt
      - --peer-client-cert-auth=true
      - --peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      command:
      - etcd
      env:
      - name: INITIAL_CLUSTER
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster']
      - name: INITIAL_CLUSTER_STATE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster-state']
      - name: ETCDCTL_CACERT
        value: /etc/etcd/tls/trust/client-ca.crt
      - name: ETCDCTL_CERT
        value: /etc/etcd/tls/server/tls.crt
      - name: ETCDCTL_KEY
        value: /etc/etcd/tls/server/tls.key
      image: gcr.io/etcd-development/etcd:v3.6.16
      imagePullPolicy: IfNotPresent
      name: etcd
      ports:
      - containerPort: 2379
        name: client
        protocol: TCP
      - containerPort: 2380
        name: peer
        protocol: TCP
      - containerPort: 2381
        name: metrics
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /readyz
          port: metrics
          scheme: HTTP
        periodSeconds: 2
        successThreshold: 1
        timeoutSeconds: 5
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        failureThreshold: 1800
        httpGet:
          path: /livez
          port: metrics
          scheme: HTTP
        periodSeconds: 1
        successThreshold: 1
        timeoutSeconds: 5
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: false
    hostname: demo-1
    nodeName: node-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65532
      fsGroupChangePolicy: OnRootMismatch
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    subdomain: demo-peers
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: data
      persistentVolumeClaim:
        claimName: demo-1-f250d0bfb633ad4d
    - configMap:
        defaultMode: 288
        name: demo-trust-6de28ae7e342d1a3
      name: trust
    - name: peer-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-peer-tls
    - name: server-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-server-tls
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:02Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-28/0
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-01-01T00:00:02Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.3
    podIPs:
    - ip: 10.0.0.3
    qosClass: Burstable
    startTime: "2026-01-01T00:00:05Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":8589934592,"restartedAt":"2026-01-01T00:01:00Z"}'
      quorate.dev/certificates: 8e3d87f68cb69054-21ebf5dc91f3be71
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 996e35e03d29029b
      quorate.dev/peer-url: https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:38Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
      quorate.dev/role: voter
    name: demo-2
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "83"
    uid: uid-76
  spec:
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: kubernetes.io/hostname
          weight: 100
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: member
                quorate.dev/cluster: demo
            topologyKey: topology.kubernetes.io/zone
          weight: 50
    automountServiceAccountToken: false
    containers:
    - args:
      - --name=demo-2
      - --data-dir=/var/lib/etcd/data
      - --listen-peer-urls=https://0.0.0.0:2380
      - --listen-client-urls=https://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=https://demo-2.demo-peers.ns.svc:2380
      - --advertise-client-urls=https://demo-2.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --cert-file=/etc/etcd/tls/server/tls.crt
      - --key-file=/etc/etcd/tls/server/tls.key
      - --trusted-ca-file=/etc/etcd/tls/trust/client-ca.crt
      - --client-cert-auth=true
      - --peer-cert-file=/etc/etcd/tls/peer/tls.crt
      - --peer-key-file=/etc/etcd/tls/peer/tls.key
      - --peer-trusted-ca-file=/etc/etcd/tls/trust/peer-ca.crt
      - --peer-client-cert-auth=true
      - --peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      command:
      - etcd
      env:
      - name: INITIAL_CLUSTER
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster']
      - name: INITIAL_CLUSTER_STATE
        valueFrom:
          fieldRef:
            apiVersion: v1
            fieldPath: metadata.annotations['quorate.dev/initial-cluster-state']
      - name: ETCDCTL_CACERT
        value: /etc/etcd/tls/trust/client-ca.crt
      - name: ETCDCTL_CERT
        value: /etc/etcd/tls/server/tls.crt
      - name: ETCDCTL_KEY
        value: /etc/etcd/tls/server/tls.key
      image: gcr.io/etcd-development/etcd:v3.6.16
      imagePullPolicy: IfNotPresent
      name: etcd
      ports:
      - containerPort: 2379
        name: client
        protocol: TCP
      - containerPort: 2380
        name: peer
        protocol: TCP
      - containerPort: 2381
        name: metrics
        protocol: TCP
      readinessProbe:
        failureThreshold: 3
        httpGet:
          path: /readyz
          port: metrics
          scheme: HTTP
        periodSeconds: 2
        successThreshold: 1
        timeoutSeconds: 5
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      startupProbe:
        failureThreshold: 1800
        httpGet:
          path: /livez
          port: metrics
          scheme: HTTP
        periodSeconds: 1
        successThreshold: 1
        timeoutSeconds: 5
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: false
    hostname: demo-2
    nodeName: node-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65532
      fsGroupChangePolicy: OnRootMismatch
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: default
    serviceAccountName: default
    subdomain: demo-peers
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
    volumes:
    - name: data
      persistentVolumeClaim:
        claimName: demo-2-996e35e03d29029b
    - configMap:
        defaultMode: 288
        name: demo-trust-6de28ae7e342d1a3
      name: trust
    - name: peer-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-peer-tls
    - name: server-tls
      secret:
        defaultMode: 288
        items:
        - key: tls.crt
          path: tls.crt
        - key: tls.key
          path: tls.key
        secretName: demo-server-tls
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:38Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-76/0
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-01-01T00:00:38Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.5
    podIPs:
    - ip: 10.0.0.5
    qosClass: Burstable
    startTime: "2026-01-01T00:00:41Z"
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    annotations:
      quorate.dev/desired: 509af22c9a063c45
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 3
    labels:
      app.kubernetes.io/component: disruption-budget
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "84"
    uid: uid-21
  spec:
    minAvailable: 2
    selector:
      matchLabels:
        app.kubernetes.io/component: member
        quorate.dev/cluster: demo
        quorate.dev/role: voter
    unhealthyPodEvictionPolicy: IfHealthyBudget
  status:
    currentHealthy: 3
    desiredHealthy: 0
    disruptionsAllowed: 1
    expectedPods: 3
    observedGeneration: 3
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRQ1dQRk9WQ2ZiOGY3MVpGMHRndDloVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxCmVuZGtjMkl3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3QKZmdiZjgycDJsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgpvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVVXdVJZakNlaTcrdmFDbGREMVNRaDZWd2NNcDB3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTFhrMncvSGEKQnhMOENiTHByMmhtR3RsUG1HaE43STI5aU5GWFlnaTl2ckFDSURVajhHV2dXVThuWkZJN0RYZ1BpV0t4UGJuTQpndlQ5ZXBsc0pUTWxKUlJnCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRQ1dQRk9WQ2ZiOGY3MVpGMHRndDloVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxCmVuZGtjMkl3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3QKZmdiZjgycDJsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgpvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVVXdVJZakNlaTcrdmFDbGREMVNRaDZWd2NNcDB3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTFhrMncvSGEKQnhMOENiTHByMmhtR3RsUG1HaE43STI5aU5GWFlnaTl2ckFDSURVajhHV2dXVThuWkZJN0RYZ1BpV0t4UGJuTQpndlQ5ZXBsc0pUTWxKUlJnCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0ozNHB0alFra0VMNHc1cWQKMHhKOFNUVDFPZjBMMHdzS01EWmdKcGdKMERtaFJBTkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3RmZ2JmODJwMgpsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:00Z"
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate-authority
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-client-ca
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "9"
    uid: uid-9
  type: Opaque
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRQ1dQRk9WQ2ZiOGY3MVpGMHRndDloVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxCmVuZGtjMkl3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3QKZmdiZjgycDJsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgpvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVVXdVJZakNlaTcrdmFDbGREMVNRaDZWd2NNcDB3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTFhrMncvSGEKQnhMOENiTHByMmhtR3RsUG1HaE43STI5aU5GWFlnaTl2ckFDSURVajhHV2dXVThuWkZJN0RYZ1BpV0t4UGJuTQpndlQ5ZXBsc0pUTWxKUlJnCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVM2Z0F3SUJBZ0lRSUhtOVZ5TWZlV0dEWXc3S0tlQVRuVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVJNUTh3RFFZRFZRUURFd1pqYkdsbGJuUXdXVEFUQmdjcWhrak9QUUlCCkJnZ3Foa2pPUFFNQkJ3TkNBQVNoVjhyY3lCcTUrSlYrS2krZXBMbGdOVzVJMHlvbVZyS0dEam1UUURodWJXVkUKdStwdDI0QmhLQWFvWCtoMUNNdkpRTllJSUZRMHlCNjNVVVhkV0VRNW8xWXdWREFPQmdOVkhROEJBZjhFQkFNQwpCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVIQXdJd0RBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXCmdCUmE1RmlNSjZMdjY5b0tWMFBWSkNIcFhCd3luVEFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBNlhCWks3SHcKSDNOZk1DRFBZZVpBRjJqZDQvcUlVdDJueGxTSHJlSUhEYUVDSURFY3hGWHRzVUJTdm9pVjE5alFac3RralhOYgo0cHNTbHRoSkNoREVScWNGCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ21WNTJLb3JxSk1TTkxDTUoKcVRHdmZHLzN0NVVHM2xrTjdHN3dzQXpuS3N5aFJBTkNBQVNoVjhyY3lCcTUrSlYrS2krZXBMbGdOVzVJMHlvbQpWcktHRGptVFFEaHViV1ZFdStwdDI0QmhLQWFvWCtoMUNNdkpRTllJSUZRMHlCNjNVVVhkV0VRNQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:01Z"
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-client-tls
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "18"
    uid: uid-18
  type: kubernetes.io/tls
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRQ1dQRk9WQ2ZiOGY3MVpGMHRndDloVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxCmVuZGtjMkl3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3QKZmdiZjgycDJsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgpvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVVXdVJZakNlaTcrdmFDbGREMVNRaDZWd2NNcDB3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTFhrMncvSGEKQnhMOENiTHByMmhtR3RsUG1HaE43STI5aU5GWFlnaTl2ckFDSURVajhHV2dXVThuWkZJN0RYZ1BpV0t4UGJuTQpndlQ5ZXBsc0pUTWxKUlJnCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lRR09YSDRXMU5nNkhlMFlsWEVRZU5makFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVBNUTB3Q3dZRFZRUURFd1J5YjI5ME1Ga3dFd1lIS29aSXpqMENBUVlJCktvWkl6ajBEQVFjRFFnQUV3L01hS3gycGZocWJjT2FycnQ3OFBVZDd5bDNoT0E0VFNwejFWMHUzaklBdWN2aEwKcVMwMUJoNmFIaGVtNTJJRmZVdXNaZVVLa283Z050WHZMUmZxdzZOV01GUXdEZ1lEVlIwUEFRSC9CQVFEQWdlQQpNQk1HQTFVZEpRUU1NQW9HQ0NzR0FRVUZCd01DTUF3R0ExVWRFd0VCL3dRQ01BQXdId1lEVlIwakJCZ3dGb0FVCld1UllqQ2VpNyt2YUNsZEQxU1FoNlZ3Y01wMHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdWOU9wL2dsNFlLL3IKM2dLeDU2Njd1M2xHMjZURitjMUlWM2p3bjd4RittOENJUUQ1bmV2ak9wbGdOdzJYUUJOeXA4MlVhMHNSMHZHZApHWk1pREorTlB0Q2YwZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1h6OTNEVzQ3eUE1KzlIZmwKQUloNWVFRXdTZkp6MmJsdWZxdWVuMDBMalN1aFJBTkNBQVREOHhvckhhbCtHcHR3NXF1dTN2dzlSM3ZLWGVFNApEaE5LblBWWFM3ZU1nQzV5K0V1cExUVUdIcG9lRjZibllnVjlTNnhsNVFxU2p1QTIxZTh0RityRAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:01Z"
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-operator-tls
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "19"
    uid: uid-19
  type: kubernetes.io/tls
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoVENDQVN5Z0F3SUJBZ0lSQU9BNWpXSzRWTHFTL04xVnB4TDd6NUV3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhWNE0yOW9NbmxrZEhkMlpqQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIxZUROdmFESjVaSFIzCmRtWXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUk1aeHpVLzZtMHJJTGRua2NpaHhubzNieisKSTYzTWs4REdUbTNrbEVLdDF1WFVVR052ei8rSVdKTXoxK2RseDhLKzJpQU1IcituZit0QmpzRnZqMC83bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCnVReEc5NTlyNlJSZDFNWUFFOENtWmoza0tTVXdDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdKbjlnbUJrUnNCZ3IKQkdJZW9SS256dDI0WDJ4NjBTRDJHb0dYVjBudVNoVUNJQ1UvdjlXN3JSdmtEMmlxMGJnUVpFRlIvd3d6UlM3eQpzMlRycmJhVERWSHQKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoVENDQVN5Z0F3SUJBZ0lSQU9BNWpXSzRWTHFTL04xVnB4TDd6NUV3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhWNE0yOW9NbmxrZEhkMlpqQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIxZUROdmFESjVaSFIzCmRtWXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUk1aeHpVLzZtMHJJTGRua2NpaHhubzNieisKSTYzTWs4REdUbTNrbEVLdDF1WFVVR052ei8rSVdKTXoxK2RseDhLKzJpQU1IcituZit0QmpzRnZqMC83bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCnVReEc5NTlyNlJSZDFNWUFFOENtWmoza0tTVXdDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdKbjlnbUJrUnNCZ3IKQkdJZW9SS256dDI0WDJ4NjBTRDJHb0dYVjBudVNoVUNJQ1UvdjlXN3JSdmtEMmlxMGJnUVpFRlIvd3d6UlM3eQpzMlRycmJhVERWSHQKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0lzQnlaRmZjb3RjYmh5WlQKWGNSVmZnTFFwN1lWb2lON2VxTGp3elRjSWRDaFJBTkNBQVJNWnh6VS82bTBySUxkbmtjaWh4bm8zYnorSTYzTQprOERHVG0za2xFS3QxdVhVVUdOdnovK0lXSk16MStkbHg4SysyaUFNSHIrbmYrdEJqc0Z2ajAvNwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:00Z"
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate-authority
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-peer-ca
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "8"
    uid: uid-8
  type: Opaque
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoVENDQVN5Z0F3SUJBZ0lSQU9BNWpXSzRWTHFTL04xVnB4TDd6NUV3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhWNE0yOW9NbmxrZEhkMlpqQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIxZUROdmFESjVaSFIzCmRtWXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUk1aeHpVLzZtMHJJTGRua2NpaHhubzNieisKSTYzTWs4REdUbTNrbEVLdDF1WFVVR052ei8rSVdKTXoxK2RseDhLKzJpQU1IcituZit0QmpzRnZqMC83bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCnVReEc5NTlyNlJSZDFNWUFFOENtWmoza0tTVXdDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdKbjlnbUJrUnNCZ3IKQkdJZW9SS256dDI0WDJ4NjBTRDJHb0dYVjBudVNoVUNJQ1UvdjlXN3JSdmtEMmlxMGJnUVpFRlIvd3d6UlM3eQpzMlRycmJhVERWSHQKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ4VENDQVd1Z0F3SUJBZ0lRQ2ZJSEtLNTI2UlJBRGIrTDNXZis2ekFLQmdncWhrak9QUVFEQWpBaE1SOHcKSFFZRFZRUURFeFprWlcxdklIQmxaWElnZFhnemIyZ3llV1IwZDNabU1CNFhEVEkxTVRJek1USXpOVFV3TVZvWApEVEkzTURFd01UQXdNREF3TVZvd0pURWpNQ0VHQTFVRUF4TWFaWFJqWkMxd1pXVnlMVFV4TkdKalptWTVZbU13Ck5tWTBOell3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVFwMytpbSs4VHRXUVRvdE1QNUk3OEoKRTUrSVRQREJlSzBOenBRSGI1MmdYSnhEcXpKd0F1RkJKaWxsV2d4UzJ3dmNscjF3OC9wa3R6eXByUlZVbHRJVwpvNEdBTUg0d0RnWURWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGCkJRY0RBakFNQmdOVkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGTGtNUnZlZmEra1VYZFRHQUJQQXBtWTkKNUNrbE1CNEdBMVVkRVFRWE1CV0NFeW91WkdWdGJ5MXdaV1Z5Y3k1dWN5NXpkbU13Q2dZSUtvWkl6ajBFQXdJRApTQUF3UlFJaEFOWHhFWGo0amJlRVVzWVVxbGM3RnppVDdQZFF5Q3dRNHJiUEs1dFZ6bXNFQWlCUUpWOTVxSGZvCmpIeHFFWEwwZ1JKTC9kZGo4Yk1mYm5ZeXJ0Q1JsM0l0OXc9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzRxWjhLMmNTREEwUU9KR2wKa08xb1J3dmhEUHpieDZrZVhLdkxYdi9ORXVPaFJBTkNBQVFwMytpbSs4VHRXUVRvdE1QNUk3OEpFNStJVFBEQgplSzBOenBRSGI1MmdYSnhEcXpKd0F1RkJKaWxsV2d4UzJ3dmNscjF3OC9wa3R6eXByUlZVbHRJVwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:01Z"
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-peer-tls
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "16"
    uid: uid-16
  type: kubernetes.io/tls
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRQ1dQRk9WQ2ZiOGY3MVpGMHRndDloVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxZW5ka2MySXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCMWMyRTJiMncxCmVuZGtjMkl3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVR3eklOc29JZTRscVAvVnFUS3UvZ3QKZmdiZjgycDJsWnp4OXlOR0Q3RXVaTEx6V0g1disxUkc2V1d2Q0l2WlVHNVc0MkFSeVBOZGpEZ1JaY3RuSXM4WgpvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVVXdVJZakNlaTcrdmFDbGREMVNRaDZWd2NNcDB3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTFhrMncvSGEKQnhMOENiTHByMmhtR3RsUG1HaE43STI5aU5GWFlnaTl2ckFDSURVajhHV2dXVThuWkZJN0RYZ1BpV0t4UGJuTQpndlQ5ZXBsc0pUTWxKUlJnCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUVNRENDQTlhZ0F3SUJBZ0lSQUw4Q0phVksyWDlac0RsVDRlMEEzemd3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RYTmhObTlzTlhwM1pITmlNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dGakVVTUJJR0ExVUVBeE1MWlhSalpDMXpaWEoyWlhJd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUmwzQU8wYzU5MW9IWHd6eFI3QktMZ2IzTVlzZ2liNks0OS9jamgKZjZGc0NGWjh3S3JIR1oxNVZkaGM1ejh6SWJ3Snp3TGtONUVSN1NEN2VWQVp4ZkZYbzRJQzlqQ0NBdkl3RGdZRApWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGQlFjREFqQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGRnJrV0l3bm91L3IyZ3BYUTlVa0llbGNIREtkTUlJQ2tBWUQKVlIwUkJJSUNoekNDQW9PQ0V5b3VaR1Z0Ynkxd1pXVnljeTV1Y3k1emRtT0NCbVJsYlc4dE1JSUpaR1Z0YnkwdwpMbTV6Z2cxa1pXMXZMVEF1Ym5NdWMzWmpnaHRrWlcxdkxUQXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDCkJtUmxiVzh0TVlJSlpHVnRieTB4TG01emdnMWtaVzF2TFRFdWJuTXVjM1pqZ2h0a1pXMXZMVEV1Ym5NdWMzWmoKTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dE1vSUpaR1Z0YnkweUxtNXpnZzFrWlcxdkxUSXVibk11YzNaagpnaHRrWlcxdkxUSXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHRNNElKWkdWdGJ5MHpMbTV6CmdnMWtaVzF2TFRNdWJuTXVjM1pqZ2h0a1pXMXZMVE11Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmwKYlc4dE5JSUpaR1Z0YnkwMExtNXpnZzFrWlcxdkxUUXVibk11YzNaamdodGtaVzF2TFRRdWJuTXVjM1pqTG1OcwpkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHROWUlKWkdWdGJ5MDFMbTV6Z2cxa1pXMXZMVFV1Ym5NdWMzWmpnaHRrClpXMXZMVFV1Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmxiVzh0Tm9JSlpHVnRieTAyTG01emdnMWsKWlcxdkxUWXVibk11YzNaamdodGtaVzF2TFRZdWJuTXVjM1pqTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dApONElKWkdWdGJ5MDNMbTV6Z2cxa1pXMXZMVGN1Ym5NdWMzWmpnaHRrWlcxdkxUY3Vibk11YzNaakxtTnNkWE4wClpYSXViRzlqWVd5Q0MyUmxiVzh0WTJ4cFpXNTBnZzVrWlcxdkxXTnNhV1Z1ZEM1dWM0SVNaR1Z0YnkxamJHbGwKYm5RdWJuTXVjM1pqZ2lCa1pXMXZMV05zYVdWdWRDNXVjeTV6ZG1NdVkyeDFjM1JsY2k1c2IyTmhiSUlKYkc5agpZV3hvYjNOMGh3Ui9BQUFCaHhBQUFBQUFBQUFBQUFBQUFBQUFBQUFCTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDCklEQktHd3BOQlpnTFBmL0JQUlY5eVNRODZSN2FuTUFua1dPVEVDUFdCVCtOQWlFQTZRejhSOXc4cjdiNGUrMkMKRGZUV2V6a3lYNjJaeHovUHlzSUFpT1IzZlZZPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1BDR1d6cUZQMm53c01qV2wKVS9qSWU5ZTRKNHgrVnMyY0Yrb29NVSt5VnhPaFJBTkNBQVJsM0FPMGM1OTFvSFh3enhSN0JLTGdiM01Zc2dpYgo2SzQ5L2NqaGY2RnNDRlo4d0tySEdaMTVWZGhjNXo4eklid0p6d0xrTjVFUjdTRDdlVkFaeGZGWAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
  kind: Secret
  metadata:
    annotations:
      quorate.dev/since: "2026-01-01T00:00:01Z"
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
    labels:
      app.kubernetes.io/component: certificate
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-server-tls
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "17"
    uid: uid-17
  type: kubernetes.io/tls
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: 83b012c938de1591
    creationTimestamp: "2026-01-01T00:00:06Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member-service
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
    name: demo-0
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "63"
    uid: uid-63
  spec:
    clusterIP: 10.96.0.16
    clusterIPs:
    - 10.96.0.16
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: client
      port: 2379
      protocol: TCP
      targetPort: client
    selector:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
      quorate.dev/role: voter
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: e719437575381ff4
    creationTimestamp: "2026-01-01T00:00:06Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member-service
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
    name: demo-1
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "64"
    uid: uid-64
  spec:
    clusterIP: 10.96.0.17
    clusterIPs:
    - 10.96.0.17
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: client
      port: 2379
      protocol: TCP
      targetPort: client
    selector:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
      quorate.dev/role: voter
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: 273e088ff39d0cbb
    creationTimestamp: "2026-01-01T00:00:06Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member-service
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
    name: demo-2
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "65"
    uid: uid-65
  spec:
    clusterIP: 10.96.0.18
    clusterIPs:
    - 10.96.0.18
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: client
      port: 2379
      protocol: TCP
      targetPort: client
    selector:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
      quorate.dev/role: voter
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: 99e3f030ca4b74b1
    creationTimestamp: "2026-01-01T00:00:06Z"
    generation: 1
    labels:
      app.kubernetes.io/component: client-service
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-client
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "62"
    uid: uid-62
  spec:
    clusterIP: 10.96.0.15
    clusterIPs:
    - 10.96.0.15
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: client
      port: 2379
      protocol: TCP
      targetPort: client
    selector:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
      quorate.dev/role: voter
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: 023bae959cef03d6
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    labels:
      app.kubernetes.io/component: peer-service
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
    name: demo-peers
    namespace: ns
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "7"
    uid: uid-7
  spec:
    clusterIP: None
    clusterIPs:
    - None
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: peer
      port: 2380
      protocol: TCP
      targetPort: peer
    - name: metrics
      port: 2381
      protocol: TCP
      targetPort: metrics
    publishNotReadyAddresses: true
    selector:
      app.kubernetes.io/component: member
      quorate.dev/cluster: demo
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
kind: List
