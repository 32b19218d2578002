apiVersion: v1
items:
- apiVersion: v1
  data:
    cluster-id: b4cebaa0a5ab7d20
    formed: "true"
    generation: "1"
    initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380,demo-1=https://demo-1.demo-peers.ns.svc:2380,demo-2=https://demo-2.demo-peers.ns.svc:2380
    launched: 12d75ddaa26ac3ec,f250d0bfb633ad4d,996e35e03d29029b
    log-since: "3.5"
    since: "2026-01-01T00:00:00Z"
    size: "3"
    token: token-1-1
    version: 3.5.35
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
      MIIBiDCCAS+gAwIBAgIQYk/ig8D986k+3tPkdaenBjAKBggqhkjOPQQDAjAjMSEw
      HwYDVQQDExhkZW1vIGNsaWVudCBlb3l0bWd6Nzd3bmowHhcNMjUxMjMxMjM1NTAw
      WhcNMzUxMjMwMDAwMDAwWjAjMSEwHwYDVQQDExhkZW1vIGNsaWVudCBlb3l0bWd6
      Nzd3bmowWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASipzeyFuZ6W/YZ+7i9E86l
      XR9XDi1iTYl9CgKKHF/oXjkqwOmm1/OmAkjZpzkrpuaJiEBpmwXd23NpiVuid8HX
      o0UwQzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4E
      FgQU88IR1IiV2PYYSBeNW0cNLocjCIEwCgYIKoZIzj0EAwIDRwAwRAIgJeowGlNy
      zzkazXHUXCc3BlZs0dEs84PsPaqstuLpT/oCIEiwgm5VIxGfbh5R32peW/UpJuzb
      hUAwAgn4cntwfcCq
      -----END CERTIFICATE-----
    peer-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBhjCCASygAwIBAgIRAOsHqtjEPof3oF1BdHQFWLMwCgYIKoZIzj0EAwIwITEf
      MB0GA1UEAxMWZGVtbyBwZWVyIHd2Y2J0NGtpNHoybzAeFw0yNTEyMzEyMzU1MDBa
      Fw0zNTEyMzAwMDAwMDBaMCExHzAdBgNVBAMTFmRlbW8gcGVlciB3dmNidDRraTR6
      Mm8wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQ/cN51NYk0GPasOvkICtZxpCv2
      unzInAFK3Vqq8qJd7HUUhDPDsN86TDH7ln1zL3sAHjwc14I+eM6j32p3VZb7o0Uw
      QzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU
      540sgitEKyTWDRH6TO8VgdqIoTMwCgYIKoZIzj0EAwIDSAAwRQIhAOyn+e1ZtllM
      stbvvesIcAUFj9V/FKtMIpwfbax1NtjqAiA+7Ogatl9ghomQgaN/q8fW3g0g2b6M
      uArK4YY+fx2T1g==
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
    name: demo-trust-1273267c8726319a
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
    generation: 1
    name: demo
    namespace: ns
    resourceVersion: "66"
    uid: uid-6
  spec:
    podTemplate:
      spec:
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions:
                - key: kubernetes.io/os
                  operator: In
                  values:
                  - linux
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  quorate.dev/cluster: demo
              topologyKey: kubernetes.io/hostname
        resources:
          limits:
            cpu: "1"
            memory: 512Mi
          requests:
            cpu: 250m
        tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Equal
          value: etcd
    replicas: 3
    storage: {}
    version: 3.5.35
  status:
    clusterID: b4cebaa0a5ab7d20
    conditions:
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: all 3 voters are healthy
      observedGeneration: 1
      reason: AsSpecified
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: a majority serves
      observedGeneration: 1
      reason: Quorate
      status: "True"
      type: Available
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: nothing to do
      observedGeneration: 1
      reason: AsSpecified
      status: "False"
      type: Progressing
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: no member is known to be unhealthy
      observedGeneration: 1
      reason: AllMembersHealthy
      status: "False"
      type: Degraded
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: all certificates are valid
      observedGeneration: 1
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
      version: 3.5.35
      volume: demo-0-12d75ddaa26ac3ec
    - health: Healthy
      id: f250d0bfb633ad4d
      name: demo-1
      node: node-1
      role: Voter
      version: 3.5.35
      volume: demo-1-f250d0bfb633ad4d
    - health: Healthy
      id: 996e35e03d29029b
      name: demo-2
      node: node-2
      role: Voter
      version: 3.5.35
      volume: demo-2-996e35e03d29029b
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
      certificatesExpire: "2027-01-01T00:00:01Z"
      clientSecret: demo-client-tls
    version: 3.5.35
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
      quorate.dev/version: 3.5.35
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
      quorate.dev/version: 3.5.35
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
      quorate.dev/version: 3.5.35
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
      quorate.dev/applied: '{"version":"3.5.35","podTemplate":{"spec":{"resources":{"limits":{"cpu":"1","memory":"512Mi"},"requests":{"cpu":"250m"}},"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/os","operator":"In","values":["linux"]}]}]}},"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"quorate.dev/cluster":"demo"}},"topologyKey":"kubernetes.io/hostname"}]}},"tolerations":[{"key":"dedicated","operator":"Equal","value":"etcd","effect":"NoSchedule"}]}},"volumeSize":8589934592}'
      quorate.dev/certificates: 449320b4d191491c-6b32cb7a3798ce14
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.5.35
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
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchExpressions:
            - key: kubernetes.io/os
              operator: In
              values:
              - linux
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              quorate.dev/cluster: demo
          topologyKey: kubernetes.io/hostname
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
      - --experimental-peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --experimental-initial-corrupt-check=true
      - --experimental-compact-hash-check-enabled=true
      - --experimental-watch-progress-notify-interval=5s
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
      image: gcr.io/etcd-development/etcd:v3.5.35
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
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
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
    - effect: NoSchedule
      key: dedicated
      operator: Equal
      value: etcd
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
        name: demo-trust-1273267c8726319a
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
        cpu: 250m
        memory: 512Mi
      containerID: model://uid-26/0
      image: gcr.io/etcd-development/etcd:v3.5.35
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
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
      quorate.dev/applied: '{"version":"3.5.35","podTemplate":{"spec":{"resources":{"limits":{"cpu":"1","memory":"512Mi"},"requests":{"cpu":"250m"}},"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/os","operator":"In","values":["linux"]}]}]}},"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"quorate.dev/cluster":"demo"}},"topologyKey":"kubernetes.io/hostname"}]}},"tolerations":[{"key":"dedicated","operator":"Equal","value":"etcd","effect":"NoSchedule"}]}},"volumeSize":8589934592}'
      quorate.dev/certificates: 449320b4d191491c-6b32cb7a3798ce14
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-1=https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: f250d0bfb633ad4d
      quorate.dev/peer-url: https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.5.35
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
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchExpressions:
            - key: kubernetes.io/os
              operator: In
              values:
              - linux
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              quorate.dev/cluster: demo
          topologyKey: kubernetes.io/hostname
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
      - --experimental-peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --experimental-initial-corrupt-check=true
      - --experimental-compact-hash-check-enabled=true
      - --experimental-watch-progress-notify-interval=5s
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
      image: gcr.io/etcd-development/etcd:v3.5.35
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
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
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
    - effect: NoSchedule
      key: dedicated
      operator: Equal
      value: etcd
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
        name: demo-trust-1273267c8726319a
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
        cpu: 250m
        memory: 512Mi
      containerID: model://uid-28/0
      image: gcr.io/etcd-development/etcd:v3.5.35
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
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
      quorate.dev/applied: '{"version":"3.5.35","podTemplate":{"spec":{"resources":{"limits":{"cpu":"1","memory":"512Mi"},"requests":{"cpu":"250m"}},"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/os","operator":"In","values":["linux"]}]}]}},"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"quorate.dev/cluster":"demo"}},"topologyKey":"kubernetes.io/hostname"}]}},"tolerations":[{"key":"dedicated","operator":"Equal","value":"etcd","effect":"NoSchedule"}]}},"volumeSize":8589934592}'
      quorate.dev/certificates: 449320b4d191491c-6b32cb7a3798ce14
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 996e35e03d29029b
      quorate.dev/peer-url: https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.5.35
    creationTimestamp: "2026-01-01T00:00:02Z"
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
    resourceVersion: "58"
    uid: uid-30
  spec:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
          - matchExpressions:
            - key: kubernetes.io/os
              operator: In
              values:
              - linux
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              quorate.dev/cluster: demo
          topologyKey: kubernetes.io/hostname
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
      - --experimental-peer-skip-client-san-verification=true
      - --peer-cert-allowed-cn=etcd-peer-514bcff9bc06f476
      - --quota-backend-bytes=3435973836
      - --snapshot-count=10000
      - --experimental-initial-corrupt-check=true
      - --experimental-compact-hash-check-enabled=true
      - --experimental-watch-progress-notify-interval=5s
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
      image: gcr.io/etcd-development/etcd:v3.5.35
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
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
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
    - effect: NoSchedule
      key: dedicated
      operator: Equal
      value: etcd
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
        name: demo-trust-1273267c8726319a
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
        cpu: 250m
        memory: 512Mi
      containerID: model://uid-30/0
      image: gcr.io/etcd-development/etcd:v3.5.35
      imageID: sha256:0
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          cpu: "1"
          memory: 512Mi
        requests:
          cpu: 250m
          memory: 512Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-01-01T00:00:02Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.4
    podIPs:
    - ip: 10.0.0.4
    qosClass: Burstable
    startTime: "2026-01-01T00:00:05Z"
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    annotations:
      quorate.dev/desired: 509af22c9a063c45
    creationTimestamp: "2026-01-01T00:00:01Z"
    generation: 1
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
    resourceVersion: "59"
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
    observedGeneration: 1
- apiVersion: v1
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRWWsvaWc4RDk4NmsrM3RQa2RhZW5CakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2Ck56ZDNibW93V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmwKWFI5WERpMWlUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVU4OElSMUlpVjJQWVlTQmVOVzBjTkxvY2pDSUV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnSmVvd0dsTnkKenprYXpYSFVYQ2MzQmxaczBkRXM4NFBzUGFxc3R1THBUL29DSUVpd2dtNVZJeEdmYmg1UjMycGVXL1VwSnV6YgpoVUF3QWduNGNudHdmY0NxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRWWsvaWc4RDk4NmsrM3RQa2RhZW5CakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2Ck56ZDNibW93V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmwKWFI5WERpMWlUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVU4OElSMUlpVjJQWVlTQmVOVzBjTkxvY2pDSUV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnSmVvd0dsTnkKenprYXpYSFVYQ2MzQmxaczBkRXM4NFBzUGFxc3R1THBUL29DSUVpd2dtNVZJeEdmYmg1UjMycGVXL1VwSnV6YgpoVUF3QWduNGNudHdmY0NxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ05LL2ltTG1ycjEyYWlHcDIKbXNMNjdFbHJlWXFRUnQ5SWRwSW4xVU5vV0UyaFJBTkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmxYUjlYRGkxaQpUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRWWsvaWc4RDk4NmsrM3RQa2RhZW5CakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2Ck56ZDNibW93V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmwKWFI5WERpMWlUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVU4OElSMUlpVjJQWVlTQmVOVzBjTkxvY2pDSUV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnSmVvd0dsTnkKenprYXpYSFVYQ2MzQmxaczBkRXM4NFBzUGFxc3R1THBUL29DSUVpd2dtNVZJeEdmYmg1UjMycGVXL1VwSnV6YgpoVUF3QWduNGNudHdmY0NxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpVENDQVM2Z0F3SUJBZ0lRR3dlQ0hxdThiTDY5eGcyQ0lreVVGakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVJNUTh3RFFZRFZRUURFd1pqYkdsbGJuUXdXVEFUQmdjcWhrak9QUUlCCkJnZ3Foa2pPUFFNQkJ3TkNBQVQ2a2V4SWVCNjJDcHc2TmNDTW9uMXY2b1A0K0FybEFMcUtETGhwc3VkMmFKRkoKRDN2Y1c3VGdaWnRYeDJmSTZ3VXF6L0lVRi84dXcwOHBubkNyNVMzRG8xWXdWREFPQmdOVkhROEJBZjhFQkFNQwpCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVIQXdJd0RBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXCmdCVHp3aEhVaUpYWTloaElGNDFiUncwdWh5TUlnVEFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBOHFNV3ZoeEIKZURaNmdyMzFBZWZ2bWV4MzJQQnZzRXZJQjRqM1pyUXJualFDSVFDMXBMOTFyTTFMc1cvbVN1cEJNcTJKM1Q5Wgp1dktPY25sWGRqMzY2TExTMXc9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2pOczA0M294Tk1jY2F2dTcKVFFyTTg3ek1rQXRXamlKVlV4NXZaYTZiV0dxaFJBTkNBQVQ2a2V4SWVCNjJDcHc2TmNDTW9uMXY2b1A0K0FybApBTHFLRExocHN1ZDJhSkZKRDN2Y1c3VGdaWnRYeDJmSTZ3VXF6L0lVRi84dXcwOHBubkNyNVMzRAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRWWsvaWc4RDk4NmsrM3RQa2RhZW5CakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2Ck56ZDNibW93V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmwKWFI5WERpMWlUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVU4OElSMUlpVjJQWVlTQmVOVzBjTkxvY2pDSUV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnSmVvd0dsTnkKenprYXpYSFVYQ2MzQmxaczBkRXM4NFBzUGFxc3R1THBUL29DSUVpd2dtNVZJeEdmYmg1UjMycGVXL1VwSnV6YgpoVUF3QWduNGNudHdmY0NxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lRWmR0RmtUN0YwQnJlUVJDNjJDYXQwVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVBNUTB3Q3dZRFZRUURFd1J5YjI5ME1Ga3dFd1lIS29aSXpqMENBUVlJCktvWkl6ajBEQVFjRFFnQUU4QzBydTB5UlNHdjZ5c3ZrYjUwc01Uayt0L2N3VGprNjNJT21abnZFeWFtYXV4ZDcKN1UxRUtVYkd5N25nL0IwSFpzU1FlUlMyMUFPL2xhdDFySW1zNEtOV01GUXdEZ1lEVlIwUEFRSC9CQVFEQWdlQQpNQk1HQTFVZEpRUU1NQW9HQ0NzR0FRVUZCd01DTUF3R0ExVWRFd0VCL3dRQ01BQXdId1lEVlIwakJCZ3dGb0FVCjg4SVIxSWlWMlBZWVNCZU5XMGNOTG9jakNJRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS0pLV08ra2ZOWDkKd1Uzc3pqQkVjc25HMm9MV3R1N3pReVNIaFZTTzR4RGxBaUFQVlNLL3dWK0tnR0FhcWNlRit1S3I0d3c3RVNUaQpqUWJ5TmgweGlIanhrUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3prMjFpb3dOSEs2TEw0eGIKMVlsSVIxWVErUjRlRlQ2WTBnNVFzTlpHQ3lHaFJBTkNBQVR3TFN1N1RKRklhL3JLeStSdm5Td3hPVDYzOXpCTwpPVHJjZzZabWU4VEpxWnE3RjN2dFRVUXBSc2JMdWVEOEhRZG14SkI1RkxiVUE3K1ZxM1dzaWF6ZwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQU9zSHF0akVQb2Yzb0YxQmRIUUZXTE13Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhkMlkySjBOR3RwTkhveWJ6QWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIzZG1OaWREUnJhVFI2Ck1tOHdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUS9jTjUxTllrMEdQYXNPdmtJQ3RaeHBDdjIKdW56SW5BRkszVnFxOHFKZDdIVVVoRFBEc044NlRESDdsbjF6TDNzQUhqd2MxNEkrZU02ajMycDNWWmI3bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjU0MHNnaXRFS3lUV0RSSDZUTzhWZ2RxSW9UTXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBT3luK2UxWnRsbE0Kc3RidnZlc0ljQVVGajlWL0ZLdE1JcHdmYmF4MU50anFBaUErN09nYXRsOWdob21RZ2FOL3E4ZlczZzBnMmI2TQp1QXJLNFlZK2Z4MlQxZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQU9zSHF0akVQb2Yzb0YxQmRIUUZXTE13Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhkMlkySjBOR3RwTkhveWJ6QWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIzZG1OaWREUnJhVFI2Ck1tOHdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUS9jTjUxTllrMEdQYXNPdmtJQ3RaeHBDdjIKdW56SW5BRkszVnFxOHFKZDdIVVVoRFBEc044NlRESDdsbjF6TDNzQUhqd2MxNEkrZU02ajMycDNWWmI3bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjU0MHNnaXRFS3lUV0RSSDZUTzhWZ2RxSW9UTXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBT3luK2UxWnRsbE0Kc3RidnZlc0ljQVVGajlWL0ZLdE1JcHdmYmF4MU50anFBaUErN09nYXRsOWdob21RZ2FOL3E4ZlczZzBnMmI2TQp1QXJLNFlZK2Z4MlQxZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2VFa0Q4Y0MxZ1RHQWlpNlEKWDA3SXRGSkZBb3VyQUdpaDEyT0ltSVlwYmUraFJBTkNBQVEvY041MU5ZazBHUGFzT3ZrSUN0WnhwQ3YydW56SQpuQUZLM1ZxcThxSmQ3SFVVaERQRHNOODZUREg3bG4xekwzc0FIandjMTRJK2VNNmozMnAzVlpiNwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQU9zSHF0akVQb2Yzb0YxQmRIUUZXTE13Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhkMlkySjBOR3RwTkhveWJ6QWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUIzZG1OaWREUnJhVFI2Ck1tOHdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUS9jTjUxTllrMEdQYXNPdmtJQ3RaeHBDdjIKdW56SW5BRkszVnFxOHFKZDdIVVVoRFBEc044NlRESDdsbjF6TDNzQUhqd2MxNEkrZU02ajMycDNWWmI3bzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjU0MHNnaXRFS3lUV0RSSDZUTzhWZ2RxSW9UTXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBT3luK2UxWnRsbE0Kc3RidnZlc0ljQVVGajlWL0ZLdE1JcHdmYmF4MU50anFBaUErN09nYXRsOWdob21RZ2FOL3E4ZlczZzBnMmI2TQp1QXJLNFlZK2Z4MlQxZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ4RENDQVd1Z0F3SUJBZ0lRQXROaHFPK0RJOTZQdDRtbktaQXNzREFLQmdncWhrak9QUVFEQWpBaE1SOHcKSFFZRFZRUURFeFprWlcxdklIQmxaWElnZDNaalluUTBhMmswZWpKdk1CNFhEVEkxTVRJek1USXpOVFV3TVZvWApEVEkzTURFd01UQXdNREF3TVZvd0pURWpNQ0VHQTFVRUF4TWFaWFJqWkMxd1pXVnlMVFV4TkdKalptWTVZbU13Ck5tWTBOell3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI4MHlxaGd3NW5OMklPaDZaOXRzUzEKdnpIOUhFQ0JLK2Y3YUtnemd5Vk9UWFpJbEFDSzduTUFqZThDMUF3SGtiUGRYY2lMelFsMUoxMVd1RjBqb25sMApvNEdBTUg0d0RnWURWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGCkJRY0RBakFNQmdOVkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGT2VOTElJclJDc2sxZzBSK2t6dkZZSGEKaUtFek1CNEdBMVVkRVFRWE1CV0NFeW91WkdWdGJ5MXdaV1Z5Y3k1dWN5NXpkbU13Q2dZSUtvWkl6ajBFQXdJRApSd0F3UkFJZ1A3WTEyV3pxNDluZkZEd2dpVDdoMSt2TkdSdDRSbFlUUlc3bVpDR0FhZmNDSUVVS3VGb3BXTTAyCjIrcW5SS3p1VmFsTVduV3hGRnF0aGd2L0hxZ0xla0dFCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0VBMlk0L090UTUzZ1Nvb2kKR0ZodmRvdDFHUnpLUkhEQ0psMDJHWllSTFBhaFJBTkNBQVI4MHlxaGd3NW5OMklPaDZaOXRzUzF2ekg5SEVDQgpLK2Y3YUtnemd5Vk9UWFpJbEFDSzduTUFqZThDMUF3SGtiUGRYY2lMelFsMUoxMVd1RjBqb25sMAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRWWsvaWc4RDk4NmsrM3RQa2RhZW5CakFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2TnpkM2Jtb3dIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCbGIzbDBiV2Q2Ck56ZDNibW93V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNpcHpleUZ1WjZXL1laKzdpOUU4NmwKWFI5WERpMWlUWWw5Q2dLS0hGL29Yamtxd09tbTEvT21Ba2pacHprcnB1YUppRUJwbXdYZDIzTnBpVnVpZDhIWApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVU4OElSMUlpVjJQWVlTQmVOVzBjTkxvY2pDSUV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnSmVvd0dsTnkKenprYXpYSFVYQ2MzQmxaczBkRXM4NFBzUGFxc3R1THBUL29DSUVpd2dtNVZJeEdmYmg1UjMycGVXL1VwSnV6YgpoVUF3QWduNGNudHdmY0NxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUVMekNDQTlhZ0F3SUJBZ0lSQUo0czBtczd5VGpPb1JpYzRpM3VxeTB3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ1pXOTVkRzFuZWpjM2QyNXFNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dGakVVTUJJR0ExVUVBeE1MWlhSalpDMXpaWEoyWlhJd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU1lNZ1IxbHJhdHlIbmlOZzZneDdNbVU0R3ZiOG52eFBpNXJDUTIKeURwUkNyYkRWTnNoMWl5Zi9WaDhZS05DRHpOTndDQUVicC81MEplRldkNG5IajR1bzRJQzlqQ0NBdkl3RGdZRApWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGQlFjREFqQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGUFBDRWRTSWxkajJHRWdYalZ0SERTNkhJd2lCTUlJQ2tBWUQKVlIwUkJJSUNoekNDQW9PQ0V5b3VaR1Z0Ynkxd1pXVnljeTV1Y3k1emRtT0NCbVJsYlc4dE1JSUpaR1Z0YnkwdwpMbTV6Z2cxa1pXMXZMVEF1Ym5NdWMzWmpnaHRrWlcxdkxUQXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDCkJtUmxiVzh0TVlJSlpHVnRieTB4TG01emdnMWtaVzF2TFRFdWJuTXVjM1pqZ2h0a1pXMXZMVEV1Ym5NdWMzWmoKTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dE1vSUpaR1Z0YnkweUxtNXpnZzFrWlcxdkxUSXVibk11YzNaagpnaHRrWlcxdkxUSXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHRNNElKWkdWdGJ5MHpMbTV6CmdnMWtaVzF2TFRNdWJuTXVjM1pqZ2h0a1pXMXZMVE11Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmwKYlc4dE5JSUpaR1Z0YnkwMExtNXpnZzFrWlcxdkxUUXVibk11YzNaamdodGtaVzF2TFRRdWJuTXVjM1pqTG1OcwpkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHROWUlKWkdWdGJ5MDFMbTV6Z2cxa1pXMXZMVFV1Ym5NdWMzWmpnaHRrClpXMXZMVFV1Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmxiVzh0Tm9JSlpHVnRieTAyTG01emdnMWsKWlcxdkxUWXVibk11YzNaamdodGtaVzF2TFRZdWJuTXVjM1pqTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dApONElKWkdWdGJ5MDNMbTV6Z2cxa1pXMXZMVGN1Ym5NdWMzWmpnaHRrWlcxdkxUY3Vibk11YzNaakxtTnNkWE4wClpYSXViRzlqWVd5Q0MyUmxiVzh0WTJ4cFpXNTBnZzVrWlcxdkxXTnNhV1Z1ZEM1dWM0SVNaR1Z0YnkxamJHbGwKYm5RdWJuTXVjM1pqZ2lCa1pXMXZMV05zYVdWdWRDNXVjeTV6ZG1NdVkyeDFjM1JsY2k1c2IyTmhiSUlKYkc5agpZV3hvYjNOMGh3Ui9BQUFCaHhBQUFBQUFBQUFBQUFBQUFBQUFBQUFCTUFvR0NDcUdTTTQ5QkFNQ0EwY0FNRVFDCklBNjZiZkhLb3dRSGZyTnZTTG80UFVhU2lTdTVyYkpuUXNBQzZUOTVyYW9FQWlBM0FOL2tpSEQyQmorK1REK2cKa3pJL3lLdEMxRkthTWNRdDdEQjFkTWtaUFE9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1R5amFlcEgvR0MzTUI5N2sKYTcxQ2hyUU9HWldpNlZBeGo3ZlYzSTVnZFBLaFJBTkNBQVNZTWdSMWxyYXR5SG5pTmc2Z3g3TW1VNEd2Yjhudgp4UGk1ckNRMnlEcFJDcmJEVk5zaDFpeWYvVmg4WUtOQ0R6Tk53Q0FFYnAvNTBKZUZXZDRuSGo0dQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    clusterIP: 10.96.0.12
    clusterIPs:
    - 10.96.0.12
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
    clusterIP: 10.96.0.13
    clusterIPs:
    - 10.96.0.13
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
    clusterIP: 10.96.0.14
    clusterIPs:
    - 10.96.0.14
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
    clusterIP: 10.96.0.11
    clusterIPs:
    - 10.96.0.11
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
