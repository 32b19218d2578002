# A catalog of the optional fields, with example values rather than recommended ones. See docs/reference/spec.md.
# For a manifest to start from, see the directory production/.
apiVersion: quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: production
spec:
  replicas: 5 # 1, 3, 5 or 7; change it at any time, also with kubectl scale
  # version: 3.7.5 # if unset, the operator's default at creation is used and kept
  image:
    repository: gcr.io/etcd-development/etcd # or your mirror of it
    pullPolicy: IfNotPresent
    pullSecrets:
      - name: registry-credentials
  storage:
    size: 20Gi
    maxSize: 60Gi # volumes grow automatically up to this size
    storageClassName: fast # it must exist: kubectl get storageclass. Leave it out for the default class
    # volumeAttributesClassName: iops-6000 # changes the disks' IOPS online, if the CSI driver can
    reclaimPolicy: Retain # the volumes outlive the EtcdCluster
  etcd:
    quotaBackendBytes: 8Gi
    autoCompaction: # without it, the operator keeps at least the last hour, if that fits
      mode: Periodic
      retention: 1h
    httpPort: 2382 # port 2379 then serves only gRPC
    snapshotCount: 900
    heartbeatInterval: 100ms
    electionTimeout: 1s
    extraArgs:
      - name: log-level
        value: info
      - name: max-request-bytes
        value: "1572864"
  tls: # mutual TLS is on by default
    mode: Managed # or CertManager, Secrets, Disabled
    plainClients: false # true also accepts http, for clients that have no certificate yet
    minVersion: TLS1.2 # or TLS1.3, without cipherSuites
    cipherSuites: # for TLS 1.2
      - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
      - TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
    extraSANs: # additional names and addresses that clients use
      - etcd.example.com
    certificateLifetime: 8760h # renewed after two thirds, without a restart
    caLifetime: 87600h # rotated after two thirds
    caRotation: "2026-11" # any text; changing it rotates the certificate authorities now
    clientGrace: 24h # how long clients get, twice per rotation, to reload their Secret
  # access:
  #   authentication: Enabled # the default once users has an entry
  #   users: # the namespaces that may have EtcdUsers, and what those may request
  #     - namespaces: [default]
  #       prefixes: [/app/]
  networkPolicy: # effective where the network enforces NetworkPolicies
    clients:
      - podSelector:
          matchLabels:
            etcd-client: "true"
    monitoring:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring
  maintenance:
    window: # when defragmentation can run; omit it to allow any time
      schedule: "0 3 * * 6"
      timeZone: Europe/Berlin
      duration: 3h
    upgrades: Immediately # InWindow starts a higher version only in the window
    defragmentation: # on by default, with these thresholds
      mode: Automatic
      unusedPercent: 50
      minUnused: 100Mi
    compactOnNoSpace: false # never drop history, even if writes stop
    keepRevisions: 1000 # the operator's compactions keep at least this many
  inheritedMetadata: # on all objects of the cluster, including PVCs, Services and Secrets
    labels:
      cost-center: "4711"
    annotations:
      example.com/owner: platform
  podTemplate:
    metadata:
      labels:
        team: storage
      annotations:
        example.com/contact: storage@example.com
    spec:
      resources:
        requests:
          cpu: "1"
          memory: 2Gi
        limits:
          memory: 2Gi
      nodeSelector:
        kubernetes.io/os: linux # the default
      tolerations:
        - key: dedicated
          operator: Equal
          value: etcd
          effect: NoSchedule
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway # with DoNotSchedule, Pods stay Pending if nodes have no zone label
      # On GKE the namespace needs a ResourceQuota for it, such as config/manager/priority_quota.yaml.
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 60
      serviceAccountName: default
      env:
        - name: GOMEMLIMIT
          value: 1600MiB
  helperPods: # for backups, restores, recoveries and takeovers
    serviceAccountName: default
    resources:
      requests:
        cpu: 100m
        memory: 256Mi
      limits:
        memory: 2Gi
    # env:
    #   - name: HTTPS_PROXY # only for object storage
    #     value: http://proxy.example.com:3128
  # To take over a running etcd instead of starting empty. It excludes restore:
  # adopt:
  #   endpoints: ["http://etcd.shop.svc:2379"]
  #   clientSecret: {name: etcd, passwordKey: etcd-root-password}
  #   takeOver: 3f9a2c71d5e80b46
  #   maxPause: 90s
  #   rollBack: false
  # With an EtcdArchive of this name, start empty on the first day and restore the latest backup after a disaster:
  # restore:
  #   from:
  #     archiveName: production
  #   ifEmpty: Start
  clientService:
    type: ClusterIP
    trafficDistribution: PreferSameZone # clients prefer their own zone; PreferClose before Kubernetes 1.34
    aliases: # more Service names, such as the name of a previous etcd
      - old-etcd
    # podNames: [old-etcd-0.old-etcd] # the names of its Pods, after a takeover with spec.adopt
    annotations:
      example.com/purpose: application-state
  repair:
    mode: Automatic # Manual reports lost members only
    after: 5m # how long to wait for a NotReady node
    slowMembers: Avoid # Report leaves leadership and clients with a slow member
  peerAddresses: Stable # PodsOnly saves a Service for each member, but joins wait for the DNS cache
  hibernated: false # true stops the Pods and keeps the volumes
  deletionProtection: false # true makes Kubernetes reject the deletion of this object
  paused: false # true stops all changes; the status is still reported
