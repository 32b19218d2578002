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
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: uid-6
    resourceVersion: "45"
    uid: uid-10
- apiVersion: v1
  data:
    client-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBijCCATCgAwIBAgIRAIVWFYK+ntSqCBfIVHhGFdcwCgYIKoZIzj0EAwIwIzEh
      MB8GA1UEAxMYZGVtbyBjbGllbnQgdWR0cXo1ZnppM3Q3MB4XDTI1MTIzMTIzNTUw
      MFoXDTM1MTIzMDAwMDAwMFowIzEhMB8GA1UEAxMYZGVtbyBjbGllbnQgdWR0cXo1
      ZnppM3Q3MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAElU+Etn5D607BRPl+6npR
      rQL22CFV7NQIj0CNpj4i9y1aisCuXWO6sjhQx5IAGUT1xCJjm/c/dzrjDJT8TaSz
      FKNFMEMwDgYDVR0PAQH/BAQDAgEGMBIGA1UdEwEB/wQIMAYBAf8CAQAwHQYDVR0O
      BBYEFLCHhPrX0/6fC59jx7Nub7dbVzaeMAoGCCqGSM49BAMCA0gAMEUCIDM/bYhe
      1w1XhXZRs1gEinc1xA/TVvxK3POkwMCOzDcIAiEA5/fT5+9xf0oIuKlv8hOPPx4l
      NM0KYdiDZFf0uDj92+w=
      -----END CERTIFICATE-----
    peer-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBhzCCASygAwIBAgIRAKCBricCfFib24SrWkSj5o0wCgYIKoZIzj0EAwIwITEf
      MB0GA1UEAxMWZGVtbyBwZWVyIGtmMjc1anNoNWlrZTAeFw0yNTEyMzEyMzU1MDBa
      Fw0zNTEyMzAwMDAwMDBaMCExHzAdBgNVBAMTFmRlbW8gcGVlciBrZjI3NWpzaDVp
      a2UwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASCvDVDjbK54hWRRmsF1mLYJsPY
      qXByu6PPYNYS9D/o30wI9IjS2iOr7WslxxD97HRcKxHu6HM86P1ZerjiocAJo0Uw
      QzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU
      Bah57UVULthdfUaXAZYVYArNiKYwCgYIKoZIzj0EAwIDSQAwRgIhAJFLSqjgDJDF
      MeWyTlA3L/298w5yiSaHZkzPijVB+BDQAiEA40BacARGLui+4GLRgLle1ccOJqsj
      L8ZWeuKtIeULBE0=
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
    name: demo-trust-5b68e9792f0d6fb4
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
    resourceVersion: "51"
    uid: uid-6
  spec:
    replicas: 3
    storage:
      ephemeral:
        sizeLimit: 2Gi
    version: 3.6.16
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
      version: 3.6.16
    - health: Healthy
      id: f250d0bfb633ad4d
      name: demo-1
      node: node-1
      role: Voter
      version: 3.6.16
    - health: Healthy
      id: 996e35e03d29029b
      name: demo-2
      node: node-2
      role: Voter
      version: 3.6.16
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
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","ephemeral":{"sizeLimit":"2Gi"}}'
      quorate.dev/certificates: 1932f45d754072a9-9848c26399805d04
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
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
    resourceVersion: "41"
    uid: uid-25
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
      - --quota-backend-bytes=858993458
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
    - emptyDir:
        sizeLimit: 2Gi
      name: data
    - configMap:
        defaultMode: 288
        name: demo-trust-5b68e9792f0d6fb4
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
      containerID: model://uid-25/0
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
      quorate.dev/applied: '{"version":"3.6.16","ephemeral":{"sizeLimit":"2Gi"}}'
      quorate.dev/certificates: 1932f45d754072a9-9848c26399805d04
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-1=https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: f250d0bfb633ad4d
      quorate.dev/peer-url: https://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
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
    resourceVersion: "42"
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
      - --quota-backend-bytes=858993458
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
    - emptyDir:
        sizeLimit: 2Gi
      name: data
    - configMap:
        defaultMode: 288
        name: demo-trust-5b68e9792f0d6fb4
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
    podIP: 10.0.0.3
    podIPs:
    - ip: 10.0.0.3
    qosClass: Burstable
    startTime: "2026-01-01T00:00:05Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","ephemeral":{"sizeLimit":"2Gi"}}'
      quorate.dev/certificates: 1932f45d754072a9-9848c26399805d04
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-2=https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 996e35e03d29029b
      quorate.dev/peer-url: https://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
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
    resourceVersion: "43"
    uid: uid-27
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
      - --quota-backend-bytes=858993458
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
    - emptyDir:
        sizeLimit: 2Gi
      name: data
    - configMap:
        defaultMode: 288
        name: demo-trust-5b68e9792f0d6fb4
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
      containerID: model://uid-27/0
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
    resourceVersion: "44"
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpakNDQVRDZ0F3SUJBZ0lSQUlWV0ZZSytudFNxQ0JmSVZIaEdGZGN3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNRm9YRFRNMU1USXpNREF3TURBd01Gb3dJekVoTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xClpucHBNM1EzTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbFUrRXRuNUQ2MDdCUlBsKzZucFIKclFMMjJDRlY3TlFJajBDTnBqNGk5eTFhaXNDdVhXTzZzamhReDVJQUdVVDF4Q0pqbS9jL2R6cmpESlQ4VGFTegpGS05GTUVNd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSU1BWUJBZjhDQVFBd0hRWURWUjBPCkJCWUVGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSURNL2JZaGUKMXcxWGhYWlJzMWdFaW5jMXhBL1RWdnhLM1BPa3dNQ096RGNJQWlFQTUvZlQ1Kzl4ZjBvSXVLbHY4aE9QUHg0bApOTTBLWWRpRFpGZjB1RGo5Mit3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpakNDQVRDZ0F3SUJBZ0lSQUlWV0ZZSytudFNxQ0JmSVZIaEdGZGN3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNRm9YRFRNMU1USXpNREF3TURBd01Gb3dJekVoTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xClpucHBNM1EzTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbFUrRXRuNUQ2MDdCUlBsKzZucFIKclFMMjJDRlY3TlFJajBDTnBqNGk5eTFhaXNDdVhXTzZzamhReDVJQUdVVDF4Q0pqbS9jL2R6cmpESlQ4VGFTegpGS05GTUVNd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSU1BWUJBZjhDQVFBd0hRWURWUjBPCkJCWUVGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSURNL2JZaGUKMXcxWGhYWlJzMWdFaW5jMXhBL1RWdnhLM1BPa3dNQ096RGNJQWlFQTUvZlQ1Kzl4ZjBvSXVLbHY4aE9QUHg0bApOTTBLWWRpRFpGZjB1RGo5Mit3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1NGUTU0dVpRYTRQMHlUZTQKeDdMbTMvUTErQUxUUkdubFBnQ3F2OHVDczdtaFJBTkNBQVNWVDRTMmZrUHJUc0ZFK1g3cWVsR3RBdmJZSVZYcwoxQWlQUUkybVBpTDNMVnFLd0s1ZFk3cXlPRkRIa2dBWlJQWEVJbU9iOXo5M091TU1sUHhOcExNVQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpakNDQVRDZ0F3SUJBZ0lSQUlWV0ZZSytudFNxQ0JmSVZIaEdGZGN3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNRm9YRFRNMU1USXpNREF3TURBd01Gb3dJekVoTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xClpucHBNM1EzTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbFUrRXRuNUQ2MDdCUlBsKzZucFIKclFMMjJDRlY3TlFJajBDTnBqNGk5eTFhaXNDdVhXTzZzamhReDVJQUdVVDF4Q0pqbS9jL2R6cmpESlQ4VGFTegpGS05GTUVNd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSU1BWUJBZjhDQVFBd0hRWURWUjBPCkJCWUVGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSURNL2JZaGUKMXcxWGhYWlJzMWdFaW5jMXhBL1RWdnhLM1BPa3dNQ096RGNJQWlFQTUvZlQ1Kzl4ZjBvSXVLbHY4aE9QUHg0bApOTTBLWWRpRFpGZjB1RGo5Mit3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpVENDQVMrZ0F3SUJBZ0lSQUxwYWUrcUdlZHpiN09kMkJ2YjlKY1V3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dFVEVQTUEwR0ExVUVBeE1HWTJ4cFpXNTBNRmt3RXdZSEtvWkl6ajBDCkFRWUlLb1pJemowREFRY0RRZ0FFdXFBVkNRc3FiVVRXby9mV0pLRVBQK1RmVEtrUG1PWnZZQS9DcUh3QnFqU2YKeUNpTFJyYisyMkhidnZtNksxcXdEYWNYVjQ5aklCWTFpMUNlS2M2Ylk2TldNRlF3RGdZRFZSMFBBUUgvQkFRRApBZ2VBTUJNR0ExVWRKUVFNTUFvR0NDc0dBUVVGQndNQ01Bd0dBMVVkRXdFQi93UUNNQUF3SHdZRFZSMGpCQmd3CkZvQVVzSWVFK3RmVC9wOExuMlBIczI1dnQxdFhOcDR3Q2dZSUtvWkl6ajBFQXdJRFNBQXdSUUloQUxOUVRUNXIKWUcxcm8ybHZ1M1N0MjdqS3hLT2lnL3lhaW53LzdubGk0cEx2QWlBU29YNEQvWi9Sd01pWWN3ejFPbnJWNGRpOApxTWY3eWQ4a2tkclYyOVBJc1E9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1VXSllwYUFWYU1qSzlBU0MKYkRSbDNwSGZKa0c2ZTcvY2NHZUV3eWsza0VHaFJBTkNBQVM2b0JVSkN5cHRSTmFqOTlZa29ROC81TjlNcVErWQo1bTlnRDhLb2ZBR3FOSi9JS0l0R3R2N2JZZHUrK2JvcldyQU5weGRYajJNZ0ZqV0xVSjRwenB0agotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpakNDQVRDZ0F3SUJBZ0lSQUlWV0ZZSytudFNxQ0JmSVZIaEdGZGN3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNRm9YRFRNMU1USXpNREF3TURBd01Gb3dJekVoTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xClpucHBNM1EzTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbFUrRXRuNUQ2MDdCUlBsKzZucFIKclFMMjJDRlY3TlFJajBDTnBqNGk5eTFhaXNDdVhXTzZzamhReDVJQUdVVDF4Q0pqbS9jL2R6cmpESlQ4VGFTegpGS05GTUVNd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSU1BWUJBZjhDQVFBd0hRWURWUjBPCkJCWUVGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSURNL2JZaGUKMXcxWGhYWlJzMWdFaW5jMXhBL1RWdnhLM1BPa3dNQ096RGNJQWlFQTUvZlQ1Kzl4ZjBvSXVLbHY4aE9QUHg0bApOTTBLWWRpRFpGZjB1RGo5Mit3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoekNDQVMyZ0F3SUJBZ0lSQUp4VVdOMGRYNTRyUkhoeGNHaFpkYkF3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dEekVOTUFzR0ExVUVBeE1FY205dmREQlpNQk1HQnlxR1NNNDlBZ0VHCkNDcUdTTTQ5QXdFSEEwSUFCQnJId0Q2WWhNbnVXVWJrT281cE1zSXVaZ3BoWE9hWDIxSCtxVlNkcVNXRU0wSnMKdCtHWW90MWFTbzZCNC90bDJRSmRmMnNyYnJOYmRjRldqRzlyYVVPalZqQlVNQTRHQTFVZER3RUIvd1FFQXdJSApnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CQWY4RUFqQUFNQjhHQTFVZEl3UVlNQmFBCkZMQ0hoUHJYMC82ZkM1OWp4N051YjdkYlZ6YWVNQW9HQ0NxR1NNNDlCQU1DQTBnQU1FVUNJQTRJWmJVVnJnWWYKS2NFb1doRm9HaUNTWlp5VHRyR0RmakN1YzF0bnk5dy9BaUVBM1JURFFvVmNXN2U2TEsrVFRrUFgxdUp3UU9wRwozUllZME05NmRiOEo2ck09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzlqelh4RDR2VUZERC81aDUKZHRDUndkNmxveXQwQW94ZlYxZWlOTFltYmMyaFJBTkNBQVFheDhBK21JVEo3bGxHNURxT2FUTENMbVlLWVZ6bQpsOXRSL3FsVW5ha2xoRE5DYkxmaG1LTGRXa3FPZ2VQN1pka0NYWDlySzI2elczWEJWb3h2YTJsRAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoekNDQVN5Z0F3SUJBZ0lSQUtDQnJpY0NmRmliMjRTcldrU2o1bzB3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUd0bU1qYzFhbk5vTldsclpUQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJyWmpJM05XcHphRFZwCmEyVXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU0N2RFZEamJLNTRoV1JSbXNGMW1MWUpzUFkKcVhCeXU2UFBZTllTOUQvbzMwd0k5SWpTMmlPcjdXc2x4eEQ5N0hSY0t4SHU2SE04NlAxWmVyamlvY0FKbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCkJhaDU3VVZVTHRoZGZVYVhBWllWWUFyTmlLWXdDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSkZMU3FqZ0RKREYKTWVXeVRsQTNMLzI5OHc1eWlTYUhaa3pQaWpWQitCRFFBaUVBNDBCYWNBUkdMdWkrNEdMUmdMbGUxY2NPSnFzagpMOFpXZXVLdEllVUxCRTA9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoekNDQVN5Z0F3SUJBZ0lSQUtDQnJpY0NmRmliMjRTcldrU2o1bzB3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUd0bU1qYzFhbk5vTldsclpUQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJyWmpJM05XcHphRFZwCmEyVXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU0N2RFZEamJLNTRoV1JSbXNGMW1MWUpzUFkKcVhCeXU2UFBZTllTOUQvbzMwd0k5SWpTMmlPcjdXc2x4eEQ5N0hSY0t4SHU2SE04NlAxWmVyamlvY0FKbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCkJhaDU3VVZVTHRoZGZVYVhBWllWWUFyTmlLWXdDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSkZMU3FqZ0RKREYKTWVXeVRsQTNMLzI5OHc1eWlTYUhaa3pQaWpWQitCRFFBaUVBNDBCYWNBUkdMdWkrNEdMUmdMbGUxY2NPSnFzagpMOFpXZXVLdEllVUxCRTA9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2FsRGVqRlkwekMzM3BUTTMKakNTQ2pnaHlJWjFlUTdaOHNXSjVHSWVYcFJtaFJBTkNBQVNDdkRWRGpiSzU0aFdSUm1zRjFtTFlKc1BZcVhCeQp1NlBQWU5ZUzlEL28zMHdJOUlqUzJpT3I3V3NseHhEOTdIUmNLeEh1NkhNODZQMVplcmppb2NBSgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoekNDQVN5Z0F3SUJBZ0lSQUtDQnJpY0NmRmliMjRTcldrU2o1bzB3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUd0bU1qYzFhbk5vTldsclpUQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJyWmpJM05XcHphRFZwCmEyVXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU0N2RFZEamJLNTRoV1JSbXNGMW1MWUpzUFkKcVhCeXU2UFBZTllTOUQvbzMwd0k5SWpTMmlPcjdXc2x4eEQ5N0hSY0t4SHU2SE04NlAxWmVyamlvY0FKbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCkJhaDU3VVZVTHRoZGZVYVhBWllWWUFyTmlLWXdDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSkZMU3FqZ0RKREYKTWVXeVRsQTNMLzI5OHc1eWlTYUhaa3pQaWpWQitCRFFBaUVBNDBCYWNBUkdMdWkrNEdMUmdMbGUxY2NPSnFzagpMOFpXZXVLdEllVUxCRTA9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ4VENDQVd1Z0F3SUJBZ0lRQ2RLd3MyNlJhSkhCZURWTysxZ1pjREFLQmdncWhrak9QUVFEQWpBaE1SOHcKSFFZRFZRUURFeFprWlcxdklIQmxaWElnYTJZeU56VnFjMmcxYVd0bE1CNFhEVEkxTVRJek1USXpOVFV3TVZvWApEVEkzTURFd01UQXdNREF3TVZvd0pURWpNQ0VHQTFVRUF4TWFaWFJqWkMxd1pXVnlMVFV4TkdKalptWTVZbU13Ck5tWTBOell3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVE0aEdqT2JGalViT2puVTM0Qlk0eXcKRlBQZTMxcG5XazZ5M3RXS3ZxOEwwM0tIQzBSYlQySkJDTVlxNlRDZmlvNUdUVlhSSjg0a09uc1hyckh6L0tMOApvNEdBTUg0d0RnWURWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGCkJRY0RBakFNQmdOVkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGQVdvZWUxRlZDN1lYWDFHbHdHV0ZXQUsKellpbU1CNEdBMVVkRVFRWE1CV0NFeW91WkdWdGJ5MXdaV1Z5Y3k1dWN5NXpkbU13Q2dZSUtvWkl6ajBFQXdJRApTQUF3UlFJZ0FJK004VW9YWS9DV2pIdkwyZWc3cGF3TWdiTGdLb1BuY2hLUW9DRnh3MGNDSVFEQU5MY3RkaEZVCm9sQWxYdzBsQXV4dU4vRHlZeHhNdXI2RUlybWFmaUIybEE9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2R4UENDME5ZbDB5eEZJblIKS2hWcjVEaHJqUkJOb0xBdjN0WTJiWjdVUWpPaFJBTkNBQVE0aEdqT2JGalViT2puVTM0Qlk0eXdGUFBlMzFwbgpXazZ5M3RXS3ZxOEwwM0tIQzBSYlQySkJDTVlxNlRDZmlvNUdUVlhSSjg0a09uc1hyckh6L0tMOAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpakNDQVRDZ0F3SUJBZ0lSQUlWV0ZZSytudFNxQ0JmSVZIaEdGZGN3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNRm9YRFRNMU1USXpNREF3TURBd01Gb3dJekVoTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xClpucHBNM1EzTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFbFUrRXRuNUQ2MDdCUlBsKzZucFIKclFMMjJDRlY3TlFJajBDTnBqNGk5eTFhaXNDdVhXTzZzamhReDVJQUdVVDF4Q0pqbS9jL2R6cmpESlQ4VGFTegpGS05GTUVNd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSU1BWUJBZjhDQVFBd0hRWURWUjBPCkJCWUVGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSURNL2JZaGUKMXcxWGhYWlJzMWdFaW5jMXhBL1RWdnhLM1BPa3dNQ096RGNJQWlFQTUvZlQ1Kzl4ZjBvSXVLbHY4aE9QUHg0bApOTTBLWWRpRFpGZjB1RGo5Mit3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUVNRENDQTlhZ0F3SUJBZ0lSQUt1QjhGeENZR0dZVFYyZ09QcDNndmd3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ2RXUjBjWG8xWm5wcE0zUTNNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dGakVVTUJJR0ExVUVBeE1MWlhSalpDMXpaWEoyWlhJd1dUQVRCZ2NxCmhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUXNacVQrbytoQ0tRUytwckgrYTYxY2doTjNEb2JxM21RVmltRVMKRy9hNi95UUVGZGFZRWVFOEJLMWoxSVZvK3NWcjVlbTczMEg2Qm9yeGJOVUpwam5RbzRJQzlqQ0NBdkl3RGdZRApWUjBQQVFIL0JBUURBZ2VBTUIwR0ExVWRKUVFXTUJRR0NDc0dBUVVGQndNQkJnZ3JCZ0VGQlFjREFqQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGTENIaFByWDAvNmZDNTlqeDdOdWI3ZGJWemFlTUlJQ2tBWUQKVlIwUkJJSUNoekNDQW9PQ0V5b3VaR1Z0Ynkxd1pXVnljeTV1Y3k1emRtT0NCbVJsYlc4dE1JSUpaR1Z0YnkwdwpMbTV6Z2cxa1pXMXZMVEF1Ym5NdWMzWmpnaHRrWlcxdkxUQXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDCkJtUmxiVzh0TVlJSlpHVnRieTB4TG01emdnMWtaVzF2TFRFdWJuTXVjM1pqZ2h0a1pXMXZMVEV1Ym5NdWMzWmoKTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dE1vSUpaR1Z0YnkweUxtNXpnZzFrWlcxdkxUSXVibk11YzNaagpnaHRrWlcxdkxUSXVibk11YzNaakxtTnNkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHRNNElKWkdWdGJ5MHpMbTV6CmdnMWtaVzF2TFRNdWJuTXVjM1pqZ2h0a1pXMXZMVE11Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmwKYlc4dE5JSUpaR1Z0YnkwMExtNXpnZzFrWlcxdkxUUXVibk11YzNaamdodGtaVzF2TFRRdWJuTXVjM1pqTG1OcwpkWE4wWlhJdWJHOWpZV3lDQm1SbGJXOHROWUlKWkdWdGJ5MDFMbTV6Z2cxa1pXMXZMVFV1Ym5NdWMzWmpnaHRrClpXMXZMVFV1Ym5NdWMzWmpMbU5zZFhOMFpYSXViRzlqWVd5Q0JtUmxiVzh0Tm9JSlpHVnRieTAyTG01emdnMWsKWlcxdkxUWXVibk11YzNaamdodGtaVzF2TFRZdWJuTXVjM1pqTG1Oc2RYTjBaWEl1Ykc5allXeUNCbVJsYlc4dApONElKWkdWdGJ5MDNMbTV6Z2cxa1pXMXZMVGN1Ym5NdWMzWmpnaHRrWlcxdkxUY3Vibk11YzNaakxtTnNkWE4wClpYSXViRzlqWVd5Q0MyUmxiVzh0WTJ4cFpXNTBnZzVrWlcxdkxXTnNhV1Z1ZEM1dWM0SVNaR1Z0YnkxamJHbGwKYm5RdWJuTXVjM1pqZ2lCa1pXMXZMV05zYVdWdWRDNXVjeTV6ZG1NdVkyeDFjM1JsY2k1c2IyTmhiSUlKYkc5agpZV3hvYjNOMGh3Ui9BQUFCaHhBQUFBQUFBQUFBQUFBQUFBQUFBQUFCTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDCklRREIrUUdLdU11VWZjV2J6bjlIRjVVTFdaMi94aDBJMkNwbDVWNkZrSDVGWXdJZ0ZmeE5BMmptRE9IaEpUMysKc3ZPekRBd1hXSThtY3huc2I1K2dtL3VXdFYwPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2ZxUGQ4Q0ZJVXlIS1hLRmQKR2JBMDhaK2w4ZHVvSk9jL2ZqbUpVZFllY1NlaFJBTkNBQVFzWnFUK28raENLUVMrcHJIK2E2MWNnaE4zRG9icQozbVFWaW1FU0cvYTYveVFFRmRhWUVlRThCSzFqMUlWbytzVnI1ZW03MzBINkJvcnhiTlVKcGpuUQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    resourceVersion: "48"
    uid: uid-48
  spec:
    clusterIP: 10.96.0.20
    clusterIPs:
    - 10.96.0.20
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
    resourceVersion: "49"
    uid: uid-49
  spec:
    clusterIP: 10.96.0.21
    clusterIPs:
    - 10.96.0.21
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
    resourceVersion: "50"
    uid: uid-50
  spec:
    clusterIP: 10.96.0.22
    clusterIPs:
    - 10.96.0.22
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
    resourceVersion: "47"
    uid: uid-47
  spec:
    clusterIP: 10.96.0.19
    clusterIPs:
    - 10.96.0.19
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
