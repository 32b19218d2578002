apiVersion: v1
items:
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      note: x
      quorate.dev/applied: '{"version":"3.6.16","etcd":{"snapshotCount":20000,"extraArgs":[{"name":"max-txn-ops","value":"256"}]},"podTemplate":{"metadata":{"labels":{"team":"a"},"annotations":{"note":"x"}},"spec":{"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"150m","memory":"128Mi"}},"terminationGracePeriodSeconds":45}}}'
      quorate.dev/certificates: aff0d0e5f32f105b-bc34ffe19eb355be
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.recorded.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: ee323888118703da
      quorate.dev/peer-url: https://demo-0.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-11-22T04:09:57Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
      quorate.dev/role: voter
      team: a
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-2
    name: demo-0
    namespace: recorded
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
    resourceVersion: "844"
    uid: db523772-0023-40d1-9eb6-c1fd4a803a52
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
      - --initial-advertise-peer-urls=https://demo-0.demo-peers.recorded.svc:2380
      - --advertise-client-urls=https://demo-0.recorded.svc:2379
      - --initial-cluster-token=c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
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
      - --peer-cert-allowed-cn=etcd-peer-b4e7cda30c97e502
      - --quota-backend-bytes=429496728
      - --snapshot-count=20000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      - --max-txn-ops=256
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
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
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
    nodeName: worker-2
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
    terminationGracePeriodSeconds: 45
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
        claimName: demo-0-ee323888118703da
    - configMap:
        defaultMode: 288
        name: demo-trust-47ff4fefe7b29f08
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
    allocatedResources:
      cpu: 150m
      memory: 128Mi
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:00Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:00Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 150m
        memory: 128Mi
      containerID: containerd://2ca855f53609cdde493b1c13b54a1f5d0c7bcb1db912205762bae41578a4ffec
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:ccc434210ec4deec5486b51b2cdd1f47ad0776941a006b001bca46eead292743
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-11-22T04:09:59Z"
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.244.0.12
    hostIPs:
    - ip: 10.244.0.12
    observedGeneration: 1
    phase: Running
    podIP: 10.244.2.3
    podIPs:
    - ip: 10.244.2.3
    qosClass: Burstable
    resources:
      limits:
        memory: 512Mi
      requests:
        cpu: 150m
        memory: 128Mi
    startTime: "2026-11-22T04:09:58Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      note: x
      quorate.dev/applied: '{"version":"3.6.16","etcd":{"snapshotCount":20000,"extraArgs":[{"name":"max-txn-ops","value":"256"}]},"podTemplate":{"metadata":{"labels":{"team":"a"},"annotations":{"note":"x"}},"spec":{"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"150m","memory":"128Mi"}},"terminationGracePeriodSeconds":45}}}'
      quorate.dev/certificates: aff0d0e5f32f105b-bc34ffe19eb355be
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-1=https://demo-1.demo-peers.recorded.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 4163c1c75a6debe5
      quorate.dev/peer-url: https://demo-1.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-11-22T04:09:57Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
      quorate.dev/role: voter
      team: a
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-1
    name: demo-1
    namespace: recorded
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
    resourceVersion: "858"
    uid: ef904b73-9ea0-483a-b28a-1d3ccf967598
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
      - --initial-advertise-peer-urls=https://demo-1.demo-peers.recorded.svc:2380
      - --advertise-client-urls=https://demo-1.recorded.svc:2379
      - --initial-cluster-token=c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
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
      - --peer-cert-allowed-cn=etcd-peer-b4e7cda30c97e502
      - --quota-backend-bytes=429496728
      - --snapshot-count=20000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      - --max-txn-ops=256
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
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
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
    nodeName: worker-1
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
    terminationGracePeriodSeconds: 45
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
        claimName: demo-1-4163c1c75a6debe5
    - configMap:
        defaultMode: 288
        name: demo-trust-47ff4fefe7b29f08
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
    allocatedResources:
      cpu: 150m
      memory: 128Mi
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:59Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:00Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:00Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 150m
        memory: 128Mi
      containerID: containerd://40792dcd9aeb4065501ee9da1ac058dfe55b2c9af69bb8b3bc00f1f1c78ba332
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:ccc434210ec4deec5486b51b2cdd1f47ad0776941a006b001bca46eead292743
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-11-22T04:09:59Z"
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.244.0.11
    hostIPs:
    - ip: 10.244.0.11
    observedGeneration: 1
    phase: Running
    podIP: 10.244.1.3
    podIPs:
    - ip: 10.244.1.3
    qosClass: Burstable
    resources:
      limits:
        memory: 512Mi
      requests:
        cpu: 150m
        memory: 128Mi
    startTime: "2026-11-22T04:09:58Z"
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      note: x
      quorate.dev/applied: '{"version":"3.6.16","etcd":{"snapshotCount":20000,"extraArgs":[{"name":"max-txn-ops","value":"256"}]},"podTemplate":{"metadata":{"labels":{"team":"a"},"annotations":{"note":"x"}},"spec":{"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"150m","memory":"128Mi"}},"terminationGracePeriodSeconds":45}}}'
      quorate.dev/certificates: aff0d0e5f32f105b-bc34ffe19eb355be
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-2=https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/initial-cluster-state: existing
      quorate.dev/member-id: 2c27d18e2e674dfd
      quorate.dev/peer-url: https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
    creationTimestamp: "2026-11-22T04:09:57Z"
    generation: 1
    labels:
      app.kubernetes.io/component: member
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
      quorate.dev/role: voter
      team: a
      topology.kubernetes.io/region: local
      topology.kubernetes.io/zone: zone-3
    name: demo-2
    namespace: recorded
    ownerReferences:
    - apiVersion: quorate.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: EtcdCluster
      name: demo
      uid: e85b4aec-73fb-44af-ac26-46d151bf8a26
    resourceVersion: "869"
    uid: 7c641cfa-2c30-431c-bfc2-26c7e13577f9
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
      - --initial-advertise-peer-urls=https://demo-2.demo-peers.recorded.svc:2380
      - --advertise-client-urls=https://demo-2.recorded.svc:2379
      - --initial-cluster-token=c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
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
      - --peer-cert-allowed-cn=etcd-peer-b4e7cda30c97e502
      - --quota-backend-bytes=429496728
      - --snapshot-count=20000
      - --max-learners=1
      - --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
      - --watch-progress-notify-interval=5s
      - --enable-grpc-gateway=false
      - --log-outputs=stderr
      - --max-txn-ops=256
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
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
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
    nodeName: worker-3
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
    terminationGracePeriodSeconds: 45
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
        claimName: demo-2-2c27d18e2e674dfd
    - configMap:
        defaultMode: 288
        name: demo-trust-47ff4fefe7b29f08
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
    allocatedResources:
      cpu: 150m
      memory: 128Mi
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:59Z"
      observedGeneration: 1
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:01Z"
      observedGeneration: 1
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:10:01Z"
      observedGeneration: 1
      status: "True"
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: "2026-11-22T04:09:58Z"
      observedGeneration: 1
      status: "True"
      type: PodScheduled
    containerStatuses:
    - allocatedResources:
        cpu: 150m
        memory: 128Mi
      containerID: containerd://75389b71a49c409c33f5d168c1f68059256b324d4e1736a7e957b789d28ab128
      image: gcr.io/etcd-development/etcd:v3.6.16
      imageID: sha256:ccc434210ec4deec5486b51b2cdd1f47ad0776941a006b001bca46eead292743
      lastState: {}
      name: etcd
      ready: true
      resources:
        limits:
          memory: 512Mi
        requests:
          cpu: 150m
          memory: 128Mi
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-11-22T04:09:59Z"
      volumeMounts:
      - mountPath: /var/lib/etcd
        name: data
      - mountPath: /etc/etcd/tls/trust
        name: trust
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/peer
        name: peer-tls
        readOnly: true
        recursiveReadOnly: Disabled
      - mountPath: /etc/etcd/tls/server
        name: server-tls
        readOnly: true
        recursiveReadOnly: Disabled
    hostIP: 10.244.0.13
    hostIPs:
    - ip: 10.244.0.13
    observedGeneration: 1
    phase: Running
    podIP: 10.244.3.4
    podIPs:
    - ip: 10.244.3.4
    qosClass: Burstable
    resources:
      limits:
        memory: 512Mi
      requests:
        cpu: 150m
        memory: 128Mi
    startTime: "2026-11-22T04:09:58Z"
kind: List
metadata:
  resourceVersion: ""
