# Another value than the default for everything that values.yaml has.
image:
  repository: registry.example:5000/quorate
  tag: v1.2.3
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
imagePullSecrets:
  - name: registry-login
etcdImage:
  repository: registry.example:5000/etcd
defaultPeerAddresses: PodsOnly
replicas: 17
crds:
  enabled: false
resources:
  requests:
    cpu: 170m
    memory: 170Mi
  limits:
    memory: 3Gi
nodeSelector:
  pool: infrastructure
tolerations:
  - {key: example.com/infrastructure, operator: Exists, effect: NoSchedule}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: example.com/disk, operator: In, values: [fast]}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: quorate
priorityClassName: platform-critical
deploymentLabels:
  example.com/cost: "4711"
deploymentAnnotations:
  example.com/on-call: storage
serviceAccount:
  annotations:
    example.com/role: etcd-operator
fullnameOverride: platform-etcd
podLabels:
  example.com/team: storage
podAnnotations:
  example.com/contact: "storage@example.com"
metrics:
  tls:
    minVersion: VersionTLS12
    cipherSuites: [TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
extraArgs:
  - --zap-log-level=debug
extraEnv:
  - name: HTTPS_PROXY
    value: http://proxy.example:3128
monitoring:
  operator:
    enabled: true
    tokenSecret: {name: scrape-token}
  members:
    metricRelabelings: [{action: drop, sourceLabels: [__name__], regex: grpc_server_handled_total}]
    enabled: true
  alerts:
    enabled: true
  dashboards:
    enabled: true
    labels:
      grafana_dashboard: folder-etcd
  interval: 47s
  labels:
    release: kube-prometheus-stack
  prometheus:
    namespace: observability
    serviceAccount: prometheus-k8s
