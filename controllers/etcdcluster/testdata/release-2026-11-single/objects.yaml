apiVersion: v1
items:
- apiVersion: v1
  data:
    cluster-id: d2da156ed7acbc6b
    formed: "true"
    generation: "1"
    initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
    launched: 12d75ddaa26ac3ec
    log-since: "3.6"
    since: "2026-01-01T00:00:00Z"
    size: "1"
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
    resourceVersion: "36"
    uid: uid-10
- apiVersion: v1
  data:
    client-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBiDCCAS+gAwIBAgIQcrFg4o7xcNdpduGi/5JAKTAKBggqhkjOPQQDAjAjMSEw
      HwYDVQQDExhkZW1vIGNsaWVudCBiNW5yZDI1em1kNWMwHhcNMjUxMjMxMjM1NTAw
      WhcNMzUxMjMwMDAwMDAwWjAjMSEwHwYDVQQDExhkZW1vIGNsaWVudCBiNW5yZDI1
      em1kNWMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAR6gUICrjk7Xa7v5aVPe0GW
      LjkE13jU5b10L51dgM+7V25DApDYRDy2ij5QsqjzOn3IOE1bRQaP0hb/Te8u7q5T
      o0UwQzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4E
      FgQU3hj13vZL58os/uepbjStJu+eSFcwCgYIKoZIzj0EAwIDRwAwRAIgMc7MfZbE
      qW0qDPoNwmtLyKo7YT765n47e2rdNo6JguACID+Mw3eZ5y0rrrKPvUMRXRG7xHks
      exc99LpURmEQ5kST
      -----END CERTIFICATE-----
    peer-ca.crt: |
      -----BEGIN CERTIFICATE-----
      MIIBhjCCASygAwIBAgIRAJm0qb7syDs48x+7g5C8rpYwCgYIKoZIzj0EAwIwITEf
      MB0GA1UEAxMWZGVtbyBwZWVyIHBocHVpc2t4dzN0cDAeFw0yNTEyMzEyMzU1MDBa
      Fw0zNTEyMzAwMDAwMDBaMCExHzAdBgNVBAMTFmRlbW8gcGVlciBwaHB1aXNreHcz
      dHAwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATJijj+Ih0N8kVQvcFu5w9eO4Qn
      mjPbZW2L9ZQV75Vtfv+a43nw75Wm7SvixnYLu7K9NgpbHMjvPxId4/Qvm5hFo0Uw
      QzAOBgNVHQ8BAf8EBAMCAQYwEgYDVR0TAQH/BAgwBgEB/wIBADAdBgNVHQ4EFgQU
      0nfTsEAsYiOBbJRIBYRcSW17RS0wCgYIKoZIzj0EAwIDSAAwRQIhAI4+lI4kmWkK
      oZGFClGcWFwHKhQnT+VlVYeFbWRiFjJnAiBmUh1dL9uPwz3LF2K+0ppl+BabkyAP
      yq8fF/+qvhL+5g==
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
    name: demo-trust-ec3556b5e538f3c0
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
    resourceVersion: "40"
    uid: uid-6
  spec:
    replicas: 1
    storage:
      size: 1Gi
  status:
    clusterID: d2da156ed7acbc6b
    conditions:
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: all 1 voters are healthy
      observedGeneration: 1
      reason: AsSpecified
      status: "True"
      type: Ready
    - lastTransitionTime: "2026-01-01T00:01:00Z"
      message: the single member serves; no failure is tolerated, and a node drain
        stops it
      observedGeneration: 1
      reason: SingleMember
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
    leader: demo-0
    members:
    - health: Healthy
      id: 12d75ddaa26ac3ec
      name: demo-0
      node: node-0
      role: Voter
      version: 3.6.16
      volume: demo-0-12d75ddaa26ac3ec
    observedGeneration: 1
    quorum:
      failureTolerance: 0
      healthy: 1
      required: 1
      summary: 1/1
      voters: 1
    readyReplicas: 1
    replicas: 1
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
      quorate.dev/cluster-id: d2da156ed7acbc6b
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/node: node-0
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "1"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-23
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
    resourceVersion: "32"
    uid: uid-23
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 1Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-23
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 1Gi
    phase: Bound
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":1073741824}'
      quorate.dev/certificates: ae0b4a998e94f68b-7a2b74c3ef2157c2
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 12d75ddaa26ac3ec
      quorate.dev/peer-url: https://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "1"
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
    resourceVersion: "35"
    uid: uid-24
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
      - --quota-backend-bytes=429496728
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
        name: demo-trust-ec3556b5e538f3c0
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
      containerID: model://uid-24/0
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
  data:
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRY3JGZzRvN3hjTmRwZHVHaS81SkFLVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxCmVtMWtOV013V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1cKTGprRTEzalU1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTWM3TWZaYkUKcVcwcURQb053bXRMeUtvN1lUNzY1bjQ3ZTJyZE5vNkpndUFDSUQrTXczZVo1eTBycnJLUHZVTVJYUkc3eEhrcwpleGM5OUxwVVJtRVE1a1NUCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRY3JGZzRvN3hjTmRwZHVHaS81SkFLVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxCmVtMWtOV013V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1cKTGprRTEzalU1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTWM3TWZaYkUKcVcwcURQb053bXRMeUtvN1lUNzY1bjQ3ZTJyZE5vNkpndUFDSUQrTXczZVo1eTBycnJLUHZVTVJYUkc3eEhrcwpleGM5OUxwVVJtRVE1a1NUCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3FpU1B1dUZzNHhRUnBvbDYKSWVONEhPSjEwQ0RUeWIwNlJLSENrSDAra0NhaFJBTkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1dMamtFMTNqVQo1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRY3JGZzRvN3hjTmRwZHVHaS81SkFLVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxCmVtMWtOV013V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1cKTGprRTEzalU1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTWM3TWZaYkUKcVcwcURQb053bXRMeUtvN1lUNzY1bjQ3ZTJyZE5vNkpndUFDSUQrTXczZVo1eTBycnJLUHZVTVJYUkc3eEhrcwpleGM5OUxwVVJtRVE1a1NUCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpVENDQVMrZ0F3SUJBZ0lSQVBZNlNtSUw3NVZLckVQSXRqV2NQV0F3Q2dZSUtvWkl6ajBFQXdJd0l6RWgKTUI4R0ExVUVBeE1ZWkdWdGJ5QmpiR2xsYm5RZ1lqVnVjbVF5TlhwdFpEVmpNQjRYRFRJMU1USXpNVEl6TlRVdwpNVm9YRFRJM01ERXdNVEF3TURBd01Wb3dFVEVQTUEwR0ExVUVBeE1HWTJ4cFpXNTBNRmt3RXdZSEtvWkl6ajBDCkFRWUlLb1pJemowREFRY0RRZ0FFcktPZ0pYazI4dTczZjdZOEhhTE9VK2xkb3BCMkoyUEptMGJrUllJRUlZenoKcnkyeEpSL05BTEplWE01Z081RkxxOGlvVnFWTGp4QUlRZEdzNnJmTDNxTldNRlF3RGdZRFZSMFBBUUgvQkFRRApBZ2VBTUJNR0ExVWRKUVFNTUFvR0NDc0dBUVVGQndNQ01Bd0dBMVVkRXdFQi93UUNNQUF3SHdZRFZSMGpCQmd3CkZvQVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFNBQXdSUUloQUpDRU9IUmQKdWxjNUpDaW0yODd1aFpvQ21lQ0JGVmJkcis0TEF6UUJ4NW1VQWlCZkFqdmlUWDF0b1NjTFBlUjhqY2VnU1BvKwpKS1VLdkwwa2cwYmdKVkJvdVE9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0tVWmVxekR6M2N5TC9OSngKM2w1UWxHdUFPd3dqSlR4Vy9Rd3BDZnNyWkNLaFJBTkNBQVNzbzZBbGVUYnk3dmQvdGp3ZG9zNVQ2VjJpa0hZbgpZOG1iUnVSRmdnUWhqUE92TGJFbEg4MEFzbDVjem1BN2tVdXJ5S2hXcFV1UEVBaEIwYXpxdDh2ZQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRY3JGZzRvN3hjTmRwZHVHaS81SkFLVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxCmVtMWtOV013V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1cKTGprRTEzalU1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTWM3TWZaYkUKcVcwcURQb053bXRMeUtvN1lUNzY1bjQ3ZTJyZE5vNkpndUFDSUQrTXczZVo1eTBycnJLUHZVTVJYUkc3eEhrcwpleGM5OUxwVVJtRVE1a1NUCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoekNDQVN5Z0F3SUJBZ0lRSUdBUXpFQ0x4QkErRUYySk92T3g5REFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVBNUTB3Q3dZRFZRUURFd1J5YjI5ME1Ga3dFd1lIS29aSXpqMENBUVlJCktvWkl6ajBEQVFjRFFnQUVSUzdsNDBZRDJWQmpwbWtmdnp4TVlHVTlaMm9TSUZERm9vRWY4eGZBenYvb2EzZXYKS0pXdDE5ZG0rWExlUWtLWG1wTHJCOGR6TlZ6ZE94em5KVER0Q0tOV01GUXdEZ1lEVlIwUEFRSC9CQVFEQWdlQQpNQk1HQTFVZEpRUU1NQW9HQ0NzR0FRVUZCd01DTUF3R0ExVWRFd0VCL3dRQ01BQXdId1lEVlIwakJCZ3dGb0FVCjNoajEzdlpMNThvcy91ZXBialN0SnUrZVNGY3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBTEVhcy9tODlzMmEKb3N5blM3am5ySUNYVnBxM3RMYlJ0cm44RUxCYktBVHZBaUVBcUI5Y040OG9EL3lzcGE3TDFUM3phMHBtcmZmYQpNZWh0a093UlBIUVh5Q009Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3ZsRWtjWEVZTGJESVZPbHEKb3dzaC82Sk5qbm1HOHREUE0rZmljeTVKU3B5aFJBTkNBQVJGTHVYalJnUFpVR09tYVIrL1BFeGdaVDFuYWhJZwpVTVdpZ1IvekY4RE8vK2hyZDY4b2xhM1gxMmI1Y3Q1Q1FwZWFrdXNIeDNNMVhOMDdIT2NsTU8wSQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQUptMHFiN3N5RHM0OHgrN2c1QzhycFl3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhCb2NIVnBjMnQ0ZHpOMGNEQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJ3YUhCMWFYTnJlSGN6CmRIQXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVEppamorSWgwTjhrVlF2Y0Z1NXc5ZU80UW4KbWpQYlpXMkw5WlFWNzVWdGZ2K2E0M253NzVXbTdTdml4bllMdTdLOU5ncGJITWp2UHhJZDQvUXZtNWhGbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjBuZlRzRUFzWWlPQmJKUklCWVJjU1cxN1JTMHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSTQrbEk0a21Xa0sKb1pHRkNsR2NXRndIS2hRblQrVmxWWWVGYldSaUZqSm5BaUJtVWgxZEw5dVB3ejNMRjJLKzBwcGwrQmFia3lBUAp5cThmRi8rcXZoTCs1Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQUptMHFiN3N5RHM0OHgrN2c1QzhycFl3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhCb2NIVnBjMnQ0ZHpOMGNEQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJ3YUhCMWFYTnJlSGN6CmRIQXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVEppamorSWgwTjhrVlF2Y0Z1NXc5ZU80UW4KbWpQYlpXMkw5WlFWNzVWdGZ2K2E0M253NzVXbTdTdml4bllMdTdLOU5ncGJITWp2UHhJZDQvUXZtNWhGbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjBuZlRzRUFzWWlPQmJKUklCWVJjU1cxN1JTMHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSTQrbEk0a21Xa0sKb1pHRkNsR2NXRndIS2hRblQrVmxWWWVGYldSaUZqSm5BaUJtVWgxZEw5dVB3ejNMRjJLKzBwcGwrQmFia3lBUAp5cThmRi8rcXZoTCs1Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2c3K3NnRWU1RzVtZGlnNWkKRXBPQlV4My9WNVdLQjR1TVQ5NjRZQ3lPM2JPaFJBTkNBQVRKaWpqK0loME44a1ZRdmNGdTV3OWVPNFFubWpQYgpaVzJMOVpRVjc1VnRmdithNDNudzc1V203U3ZpeG5ZTHU3SzlOZ3BiSE1qdlB4SWQ0L1F2bTVoRgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJoakNDQVN5Z0F3SUJBZ0lSQUptMHFiN3N5RHM0OHgrN2c1QzhycFl3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhCb2NIVnBjMnQ0ZHpOMGNEQWVGdzB5TlRFeU16RXlNelUxTURCYQpGdzB6TlRFeU16QXdNREF3TURCYU1DRXhIekFkQmdOVkJBTVRGbVJsYlc4Z2NHVmxjaUJ3YUhCMWFYTnJlSGN6CmRIQXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVEppamorSWgwTjhrVlF2Y0Z1NXc5ZU80UW4KbWpQYlpXMkw5WlFWNzVWdGZ2K2E0M253NzVXbTdTdml4bllMdTdLOU5ncGJITWp2UHhJZDQvUXZtNWhGbzBVdwpRekFPQmdOVkhROEJBZjhFQkFNQ0FRWXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVCjBuZlRzRUFzWWlPQmJKUklCWVJjU1cxN1JTMHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSTQrbEk0a21Xa0sKb1pHRkNsR2NXRndIS2hRblQrVmxWWWVGYldSaUZqSm5BaUJtVWgxZEw5dVB3ejNMRjJLKzBwcGwrQmFia3lBUAp5cThmRi8rcXZoTCs1Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ4akNDQVd5Z0F3SUJBZ0lSQUlkZjFidUFKdCt0WWNuT3Fpa3k1SDh3Q2dZSUtvWkl6ajBFQXdJd0lURWYKTUIwR0ExVUVBeE1XWkdWdGJ5QndaV1Z5SUhCb2NIVnBjMnQ0ZHpOMGNEQWVGdzB5TlRFeU16RXlNelUxTURGYQpGdzB5TnpBeE1ERXdNREF3TURGYU1DVXhJekFoQmdOVkJBTVRHbVYwWTJRdGNHVmxjaTAxTVRSaVkyWm1PV0pqCk1EWm1ORGMyTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFQ3duVUo3Sm0raFJlU044SXp4VFEKZEVYTGI0cmFobmxLWjZiVWZhbFU1RWN0ZjNKaG1wZU1saUgxcS9iMElvNmd3TVE5QWRmSDNsRktYdHgrb1RISApQYU9CZ0RCK01BNEdBMVVkRHdFQi93UUVBd0lIZ0RBZEJnTlZIU1VFRmpBVUJnZ3JCZ0VGQlFjREFRWUlLd1lCCkJRVUhBd0l3REFZRFZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlRTZDlPd1FDeGlJNEZzbEVnRmhGeEoKYlh0RkxUQWVCZ05WSFJFRUZ6QVZnaE1xTG1SbGJXOHRjR1ZsY25NdWJuTXVjM1pqTUFvR0NDcUdTTTQ5QkFNQwpBMGdBTUVVQ0lFZUt5bDVSd29UZm9zMWNSVkR2RHVGM3FuWTdpKzRKZjJJaWFVVkgvWU9xQWlFQW81NGdIWVNoClR6Z3NzSkJGNzFjY3VCRFRwRE9EVStjZy91NStZdmkwSGJVPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2ZqT3NUOWVaWWVTNklwUkIKOFVCWG9RZWpXMHpHMGJENzhIVFY1c2JPL1c2aFJBTkNBQVFMQ2RRbnNtYjZGRjVJM3dqUEZOQjBSY3R2aXRxRwplVXBucHRSOXFWVGtSeTEvY21HYWw0eVdJZldyOXZRaWpxREF4RDBCMThmZVVVcGUzSDZoTWNjOQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJpRENDQVMrZ0F3SUJBZ0lRY3JGZzRvN3hjTmRwZHVHaS81SkFLVEFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBdwpXaGNOTXpVeE1qTXdNREF3TURBd1dqQWpNU0V3SHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxCmVtMWtOV013V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVI2Z1VJQ3JqazdYYTd2NWFWUGUwR1cKTGprRTEzalU1YjEwTDUxZGdNKzdWMjVEQXBEWVJEeTJpajVRc3Fqek9uM0lPRTFiUlFhUDBoYi9UZTh1N3E1VApvMFV3UXpBT0JnTlZIUThCQWY4RUJBTUNBUVl3RWdZRFZSMFRBUUgvQkFnd0JnRUIvd0lCQURBZEJnTlZIUTRFCkZnUVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnTWM3TWZaYkUKcVcwcURQb053bXRMeUtvN1lUNzY1bjQ3ZTJyZE5vNkpndUFDSUQrTXczZVo1eTBycnJLUHZVTVJYUkc3eEhrcwpleGM5OUxwVVJtRVE1a1NUCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
    tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUVNRENDQTlXZ0F3SUJBZ0lRSEhFV0hGblNGZDZEcUJvUTdZeEttREFLQmdncWhrak9QUVFEQWpBak1TRXcKSHdZRFZRUURFeGhrWlcxdklHTnNhV1Z1ZENCaU5XNXlaREkxZW0xa05XTXdIaGNOTWpVeE1qTXhNak0xTlRBeApXaGNOTWpjd01UQXhNREF3TURBeFdqQVdNUlF3RWdZRFZRUURFd3RsZEdOa0xYTmxjblpsY2pCWk1CTUdCeXFHClNNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJGeXVUNDRWVnV1NU5ITVZ1bEVVc2R2WEhEQVlEREVkRkZiNlNOZFMKbGQ0VmxkNHYyWjFnbkl6S3dPcEtoazFoU3JSL21hVkE2S0NCZitkbng5ak5tRDJqZ2dMMk1JSUM4akFPQmdOVgpIUThCQWY4RUJBTUNCNEF3SFFZRFZSMGxCQll3RkFZSUt3WUJCUVVIQXdFR0NDc0dBUVVGQndNQ01Bd0dBMVVkCkV3RUIvd1FDTUFBd0h3WURWUjBqQkJnd0ZvQVUzaGoxM3ZaTDU4b3MvdWVwYmpTdEp1K2VTRmN3Z2dLUUJnTlYKSFJFRWdnS0hNSUlDZzRJVEtpNWtaVzF2TFhCbFpYSnpMbTV6TG5OMlk0SUdaR1Z0Ynkwd2dnbGtaVzF2TFRBdQpibk9DRFdSbGJXOHRNQzV1Y3k1emRtT0NHMlJsYlc4dE1DNXVjeTV6ZG1NdVkyeDFjM1JsY2k1c2IyTmhiSUlHClpHVnRieTB4Z2dsa1pXMXZMVEV1Ym5PQ0RXUmxiVzh0TVM1dWN5NXpkbU9DRzJSbGJXOHRNUzV1Y3k1emRtTXUKWTJ4MWMzUmxjaTVzYjJOaGJJSUdaR1Z0YnkweWdnbGtaVzF2TFRJdWJuT0NEV1JsYlc4dE1pNXVjeTV6ZG1PQwpHMlJsYlc4dE1pNXVjeTV6ZG1NdVkyeDFjM1JsY2k1c2IyTmhiSUlHWkdWdGJ5MHpnZ2xrWlcxdkxUTXVibk9DCkRXUmxiVzh0TXk1dWN5NXpkbU9DRzJSbGJXOHRNeTV1Y3k1emRtTXVZMngxYzNSbGNpNXNiMk5oYklJR1pHVnQKYnkwMGdnbGtaVzF2TFRRdWJuT0NEV1JsYlc4dE5DNXVjeTV6ZG1PQ0cyUmxiVzh0TkM1dWN5NXpkbU11WTJ4MQpjM1JsY2k1c2IyTmhiSUlHWkdWdGJ5MDFnZ2xrWlcxdkxUVXVibk9DRFdSbGJXOHROUzV1Y3k1emRtT0NHMlJsCmJXOHROUzV1Y3k1emRtTXVZMngxYzNSbGNpNXNiMk5oYklJR1pHVnRieTAyZ2dsa1pXMXZMVFl1Ym5PQ0RXUmwKYlc4dE5pNXVjeTV6ZG1PQ0cyUmxiVzh0Tmk1dWN5NXpkbU11WTJ4MWMzUmxjaTVzYjJOaGJJSUdaR1Z0YnkwMwpnZ2xrWlcxdkxUY3Vibk9DRFdSbGJXOHROeTV1Y3k1emRtT0NHMlJsYlc4dE55NXVjeTV6ZG1NdVkyeDFjM1JsCmNpNXNiMk5oYklJTFpHVnRieTFqYkdsbGJuU0NEbVJsYlc4dFkyeHBaVzUwTG01emdoSmtaVzF2TFdOc2FXVnUKZEM1dWN5NXpkbU9DSUdSbGJXOHRZMnhwWlc1MExtNXpMbk4yWXk1amJIVnpkR1Z5TG14dlkyRnNnZ2xzYjJOaApiR2h2YzNTSEJIOEFBQUdIRUFBQUFBQUFBQUFBQUFBQUFBQUFBQUV3Q2dZSUtvWkl6ajBFQXdJRFNRQXdSZ0loCkFLVFV0Zk1tTWphSVJnRGtMMThNMGFMZzZBanF2RWdyUTdJV1NWOStzWmV4QWlFQTNqTU53U3ltcTlmQnNvSWsKbzJuU0hqNEV2UlJWRGUrbVA4Z0lROHIwUTR3PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ21pNWZpZXVWZTR1RkNrZTAKVWlUcmpnVDJ4Nms2TTkvdTNZSkc0eUpMbVlpaFJBTkNBQVJjcmsrT0ZWYnJ1VFJ6RmJwUkZMSGIxeHd3R0F3eApIUlJXK2tqWFVwWGVGWlhlTDltZFlKeU15c0RxU29aTllVcTBmNW1sUU9pZ2dYL25aOGZZelpnOQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
    resourceVersion: "39"
    uid: uid-39
  spec:
    clusterIP: 10.96.0.24
    clusterIPs:
    - 10.96.0.24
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
    resourceVersion: "38"
    uid: uid-38
  spec:
    clusterIP: 10.96.0.23
    clusterIPs:
    - 10.96.0.23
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
