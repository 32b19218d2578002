apiVersion: v1
items:
- apiVersion: v1
  data:
    cluster-id: 66384ab9382f4753
    formed: "true"
    generation: "1"
    initial-cluster: demo-0=http://demo-0.demo-peers.ns.svc:2380,demo-1=http://demo-1.demo-peers.ns.svc:2380,demo-2=http://demo-2.demo-peers.ns.svc:2380
    launched: f5a2381723782779,3335eb206cb57b13,b20a69b5350c1af6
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
    resourceVersion: "51"
    uid: uid-8
- apiVersion: quorate.dev/v1alpha1
  kind: EtcdCluster
  metadata:
    creationTimestamp: "2026-01-01T00:00:00Z"
    generation: 1
    name: demo
    namespace: ns
    resourceVersion: "57"
    uid: uid-6
  spec:
    replicas: 3
    storage:
      size: 4Gi
    tls:
      mode: Disabled
    version: 3.6.16
  status:
    clusterID: 66384ab9382f4753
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
    endpoints:
    - http://demo-0.ns.svc:2379
    - http://demo-1.ns.svc:2379
    - http://demo-2.ns.svc:2379
    leader: demo-1
    members:
    - health: Healthy
      id: f5a2381723782779
      name: demo-0
      node: node-0
      role: Voter
      version: 3.6.16
      volume: demo-0-f5a2381723782779
    - health: Healthy
      id: 3335eb206cb57b13
      name: demo-1
      node: node-1
      role: Voter
      version: 3.6.16
      volume: demo-1-3335eb206cb57b13
    - health: Healthy
      id: b20a69b5350c1af6
      name: demo-2
      node: node-2
      role: Voter
      version: 3.6.16
      volume: demo-2-b20a69b5350c1af6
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
    resourceVersion: "10"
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
    resourceVersion: "11"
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
    resourceVersion: "12"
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
    resourceVersion: "13"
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
      quorate.dev/cluster-id: 66384ab9382f4753
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=http://demo-0.demo-peers.ns.svc:2380,demo-1=http://demo-1.demo-peers.ns.svc:2380,demo-2=http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: f5a2381723782779
      quorate.dev/node: node-0
      quorate.dev/peer-url: http://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-16
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    name: demo-0-f5a2381723782779
    namespace: ns
    resourceVersion: "40"
    uid: uid-16
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 4Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-16
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 4Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      quorate.dev/cluster-id: 66384ab9382f4753
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=http://demo-0.demo-peers.ns.svc:2380,demo-1=http://demo-1.demo-peers.ns.svc:2380,demo-2=http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: 3335eb206cb57b13
      quorate.dev/node: node-1
      quorate.dev/peer-url: http://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-18
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    name: demo-1-3335eb206cb57b13
    namespace: ns
    resourceVersion: "42"
    uid: uid-18
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 4Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-18
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 4Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      quorate.dev/cluster-id: 66384ab9382f4753
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=http://demo-0.demo-peers.ns.svc:2380,demo-1=http://demo-1.demo-peers.ns.svc:2380,demo-2=http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/member-id: b20a69b5350c1af6
      quorate.dev/node: node-2
      quorate.dev/peer-url: http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pv-uid-20
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    name: demo-2-b20a69b5350c1af6
    namespace: ns
    resourceVersion: "44"
    uid: uid-20
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 4Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pv-uid-20
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 4Gi
    phase: Bound
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":4294967296}'
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=http://demo-0.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: f5a2381723782779
      quorate.dev/peer-url: http://demo-0.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    resourceVersion: "47"
    uid: uid-17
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
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=http://demo-0.demo-peers.ns.svc:2380
      - --advertise-client-urls=http://demo-0.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --quota-backend-bytes=1717986918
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
        claimName: demo-0-f5a2381723782779
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:01Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-17/0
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
          startedAt: "2026-01-01T00:00:01Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.2
    podIPs:
    - ip: 10.0.0.2
    qosClass: Burstable
    startTime: "2026-01-01T00:00:04Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":4294967296}'
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-1=http://demo-1.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 3335eb206cb57b13
      quorate.dev/peer-url: http://demo-1.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    resourceVersion: "48"
    uid: uid-19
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
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=http://demo-1.demo-peers.ns.svc:2380
      - --advertise-client-urls=http://demo-1.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --quota-backend-bytes=1717986918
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
        claimName: demo-1-3335eb206cb57b13
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:01Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-19/0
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
          startedAt: "2026-01-01T00:00:01Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.3
    podIPs:
    - ip: 10.0.0.3
    qosClass: Burstable
    startTime: "2026-01-01T00:00:04Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      quorate.dev/applied: '{"version":"3.6.16","volumeSize":4294967296}'
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-2=http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: b20a69b5350c1af6
      quorate.dev/peer-url: http://demo-2.demo-peers.ns.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: token-1-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-01-01T00:00:01Z"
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
    resourceVersion: "49"
    uid: uid-21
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
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --listen-metrics-urls=http://0.0.0.0:2381
      - --initial-advertise-peer-urls=http://demo-2.demo-peers.ns.svc:2380
      - --advertise-client-urls=http://demo-2.ns.svc:2379
      - --initial-cluster-token=token-1-1
      - --initial-cluster=$(INITIAL_CLUSTER)
      - --initial-cluster-state=$(INITIAL_CLUSTER_STATE)
      - --quota-backend-bytes=1717986918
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
        claimName: demo-2-b20a69b5350c1af6
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:01Z"
      status: "True"
      type: Ready
    containerStatuses:
    - allocatedResources:
        cpu: 100m
        memory: 100Mi
      containerID: model://uid-21/0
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
          startedAt: "2026-01-01T00:00:01Z"
    observedGeneration: 1
    phase: Running
    podIP: 10.0.0.4
    podIPs:
    - ip: 10.0.0.4
    qosClass: Burstable
    startTime: "2026-01-01T00:00:04Z"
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
    resourceVersion: "50"
    uid: uid-14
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
  kind: Service
  metadata:
    annotations:
      quorate.dev/desired: 83b012c938de1591
    creationTimestamp: "2026-01-01T00:00:05Z"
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
    resourceVersion: "54"
    uid: uid-54
  spec:
    clusterIP: 10.96.0.26
    clusterIPs:
    - 10.96.0.26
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
    creationTimestamp: "2026-01-01T00:00:05Z"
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
    resourceVersion: "55"
    uid: uid-55
  spec:
    clusterIP: 10.96.0.27
    clusterIPs:
    - 10.96.0.27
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
    creationTimestamp: "2026-01-01T00:00:05Z"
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
    resourceVersion: "56"
    uid: uid-56
  spec:
    clusterIP: 10.96.0.28
    clusterIPs:
    - 10.96.0.28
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
    creationTimestamp: "2026-01-01T00:00:05Z"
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
    resourceVersion: "53"
    uid: uid-53
  spec:
    clusterIP: 10.96.0.25
    clusterIPs:
    - 10.96.0.25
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
