---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: etcdclusters.quorate.dev
spec:
  group: quorate.dev
  names:
    categories:
    - all
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    shortNames:
    - etcd
    singular: etcdcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.replicas
      name: Replicas
      type: integer
    - jsonPath: .status.quorum.summary
      name: Quorum
      type: string
    - jsonPath: .status.leader
      name: Leader
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="ActionRequired")].reason
      name: Action
      type: string
    - jsonPath: .status.conditions[?(@.type=="Progressing")].message
      name: Status
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'EtcdCluster is a highly available etcd cluster: 1, 3, 5 or 7
          members in Pods, each on its own volume.'
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: 'spec is the cluster that you want. An empty one is valid:
              three members with TLS, each on a volume of its own.'
            properties:
              access:
                description: |-
                  access says which namespaces get access to this cluster with an EtcdUser, and whether etcd checks rights. When not
                  set, no namespace gets access.
                properties:
                  authentication:
                    description: |-
                      authentication is Enabled or Disabled (the default). Rights on prefixes and passwords need Enabled. The operator
                      switches it off again only when no certificate of a user with fewer rights is accepted any more. Disabled leaves an
                      authentication alone that you switched on with etcdctl.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  clientSecret:
                    description: 'clientSecret is what the Secret NAME-client-tls
                      may do with authentication: AllRights (the default) or NoRights.'
                    enum:
                    - AllRights
                    - NoRights
                    type: string
                  gatewayClientsHavePasswords:
                    description: |-
                      gatewayClientsHavePasswords confirms that every client of the JSON gateway has a password, and a certificate without
                      a common name. With authentication etcd refuses all others, so a running cluster with the gateway waits for this.
                    type: boolean
                  users:
                    description: users lists the namespaces whose EtcdUsers get access.
                      The cluster's own namespace is no exception.
                    items:
                      description: UserAccess is what the EtcdUsers of some namespaces
                        may have.
                      properties:
                        allRights:
                          description: allRights lets these users read and write all
                            keys, and call every API of etcd.
                          type: boolean
                          x-kubernetes-validations:
                          - message: 'allRights must be true: to give a namespace
                              no access, leave it out'
                            rule: self
                        namespaces:
                          description: namespaces by name.
                          items:
                            maxLength: 63
                            minLength: 1
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            type: string
                          maxItems: 256
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                        prefixes:
                          description: prefixes on which these users may have rights,
                            and on all prefixes below them.
                          items:
                            description: KeyPrefix is how keys begin. It ends with
                              a slash.
                            maxLength: 256
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: 'a prefix must end with ''/'': /shop would
                                also open /shopping'
                              rule: self.endsWith('/')
                          maxItems: 64
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: set
                      required:
                      - namespaces
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of prefixes and allRights
                        rule: has(self.allRights) != has(self.prefixes)
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
                x-kubernetes-validations:
                - fieldPath: .clientSecret
                  message: 'without authentication every certificate has all rights:
                    set authentication: Enabled, or remove clientSecret'
                  rule: '!has(self.clientSecret) || self.clientSecret == ''AllRights''
                    || (has(self.authentication) && self.authentication == ''Enabled'')'
              clientService:
                description: |-
                  clientService sets the type, labels and annotations of the Service NAME-client, through which clients reach the
                  members.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations to add to the Service, for example for
                      a cloud load balancer.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: 'annotations of quorate.dev belong to the operator:
                        remove them'
                      rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: labels to add to the Service.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: 'labels of quorate.dev and app.kubernetes.io belong
                        to the operator: remove them'
                      rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/')
                        && !k.startsWith('app.kubernetes.io/'))
                  loadBalancerClass:
                    description: loadBalancerClass of a Service of type LoadBalancer.
                    maxLength: 253
                    minLength: 1
                    type: string
                  type:
                    description: 'type of the Service: ClusterIP, NodePort or LoadBalancer.
                      Default ClusterIP.'
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .loadBalancerClass
                  message: 'loadBalancerClass is only for a Service of type LoadBalancer:
                    set type to LoadBalancer or remove loadBalancerClass'
                  rule: '!has(self.loadBalancerClass) || (has(self.type) && self.type
                    == ''LoadBalancer'')'
              etcd:
                description: etcd holds options of the etcd servers.
                properties:
                  autoCompaction:
                    description: |-
                      autoCompaction drops old revisions. Off when not set. Leave it off when a kube-apiserver uses the cluster, because
                      kube-apiserver compacts by itself.
                    properties:
                      mode:
                        description: mode is Periodic or Revision.
                        enum:
                        - Periodic
                        - Revision
                        type: string
                      retention:
                        description: retention is a duration ("10h") with Periodic,
                          a number of revisions ("10000") with Revision.
                        maxLength: 32
                        minLength: 1
                        type: string
                    required:
                    - mode
                    - retention
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .retention
                      message: retention must be a duration such as 10h when mode
                        is Periodic, and a number of revisions such as 10000 when
                        mode is Revision
                      rule: 'self.mode == ''Periodic'' ? self.retention.matches(''^([0-9]+(h|m|s))+$'')
                        : self.retention.matches(''^[1-9][0-9]*$'')'
                  electionTimeout:
                    description: |-
                      electionTimeout of a raft follower, for example "1s" (the default). Whole milliseconds, at least 5 times
                      heartbeatInterval and at most 50s.
                    type: string
                    x-kubernetes-validations:
                    - message: 'electionTimeout must be a duration in whole milliseconds
                        of at most 50s, such as 1s: etcd refuses to start otherwise'
                      rule: self.matches('^([0-9]+ms|[0-9]+([.][0-9]{1,3})?[sm])+$')
                        && duration(self) <= duration('50s')
                  extraArgs:
                    description: |-
                      extraArgs are more etcd flags from an allow-list, without leading dashes. Use the names of etcd 3.7: the operator
                      translates them for older minors. The flags grpc-keepalive-* work only without TLS. For them, 0 as interval or
                      timeout means gRPC's defaults for both, 2h and 20s, and 0 as min-time permits any number of pings. Set
                      enable-grpc-gateway to "true" for clients that speak HTTP and JSON, such as Patroni, APISIX and OpenStack.
                    items:
                      description: ExtraArg is one etcd flag. A value that etcd cannot
                        parse would stop every member, so values are checked too.
                      properties:
                        name:
                          description: name of the flag, as in etcd 3.7, without leading
                            dashes.
                          maxLength: 64
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: 'this flag is not in the allow-list: flags for
                              identity, membership, URLs, the data directory, TLS
                              and durability belong to the operator. Allowed, without
                              leading dashes: auth-token-ttl, backend-batch-interval,
                              backend-batch-limit, backend-bbolt-freelist-type, bcrypt-cost,
                              compaction-batch-limit, compaction-sleep-interval, enable-grpc-gateway,
                              grpc-keepalive-interval, grpc-keepalive-min-time, grpc-keepalive-timeout,
                              log-level, max-concurrent-streams, max-request-bytes,
                              max-snapshots, max-txn-ops, max-wals, metrics, warning-apply-duration,
                              warning-unary-request-duration, watch-progress-notify-interval'
                            rule: self in ['auth-token-ttl', 'backend-batch-interval',
                              'backend-batch-limit', 'backend-bbolt-freelist-type',
                              'bcrypt-cost', 'compaction-batch-limit', 'compaction-sleep-interval',
                              'enable-grpc-gateway', 'grpc-keepalive-interval', 'grpc-keepalive-min-time',
                              'grpc-keepalive-timeout', 'log-level', 'max-concurrent-streams',
                              'max-request-bytes', 'max-snapshots', 'max-txn-ops',
                              'max-wals', 'metrics', 'warning-apply-duration', 'warning-unary-request-duration',
                              'watch-progress-notify-interval']
                        value:
                          description: value of the flag.
                          maxLength: 128
                          minLength: 1
                          type: string
                      required:
                      - name
                      - value
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .value
                        message: this flag takes a duration such as 100ms or 10s
                        rule: '!(self.name in [''backend-batch-interval'', ''compaction-sleep-interval'',
                          ''grpc-keepalive-interval'', ''grpc-keepalive-min-time'',
                          ''grpc-keepalive-timeout'', ''warning-apply-duration'',
                          ''warning-unary-request-duration'', ''watch-progress-notify-interval''])
                          || self.value.matches(''^([0-9]+([.][0-9]+)?(ms|s|m|h))+$'')'
                      - fieldPath: .value
                        message: this flag takes a whole number of at most 9 digits
                        rule: '!(self.name in [''auth-token-ttl'', ''backend-batch-limit'',
                          ''bcrypt-cost'', ''compaction-batch-limit'', ''max-concurrent-streams'',
                          ''max-request-bytes'', ''max-snapshots'', ''max-txn-ops'',
                          ''max-wals'']) || self.value.matches(''^(0|[1-9][0-9]{0,8})$'')'
                      - fieldPath: .value
                        message: log-level is debug, info, warn, error, panic or fatal
                        rule: self.name != 'log-level' || self.value in ['debug',
                          'info', 'warn', 'error', 'panic', 'fatal']
                      - fieldPath: .value
                        message: metrics is basic or extensive
                        rule: self.name != 'metrics' || self.value in ['basic', 'extensive']
                      - fieldPath: .value
                        message: backend-bbolt-freelist-type is array or map
                        rule: self.name != 'backend-bbolt-freelist-type' || self.value
                          in ['array', 'map']
                      - fieldPath: .value
                        message: enable-grpc-gateway is true or false
                        rule: self.name != 'enable-grpc-gateway' || self.value in
                          ['true', 'false']
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  heartbeatInterval:
                    description: heartbeatInterval of the raft leader, for example
                      "100ms" (the default). Whole milliseconds, 10ms to 10s.
                    type: string
                    x-kubernetes-validations:
                    - message: heartbeatInterval must be a duration in whole milliseconds
                        between 10ms and 10s, such as 100ms
                      rule: self.matches('^([0-9]+ms|[0-9]+([.][0-9]{1,3})?[sm])+$')
                        && duration(self) >= duration('10ms') && duration(self) <=
                        duration('10s')
                  quotaBackendBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      quotaBackendBytes is the database size at which etcd stops accepting writes, for example "2Gi".
                      Default: 40 % of the volume, at most 8Gi.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: quotaBackendBytes must be a quantity of at least 16Mi,
                        such as 2Gi
                      rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('16Mi'))
                        >= 0
                  snapshotCount:
                    description: |-
                      snapshotCount is the number of entries in the write-ahead log after which etcd takes a raft snapshot. It can then
                      delete them. Default: the number of requests of the largest size that fit into a fifth of the volume, from 100 to
                      10000. With a higher number large requests can fill the volume.
                    format: int64
                    maximum: 1000000
                    minimum: 100
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: 'electionTimeout (1s when not set) must be at least 5 times
                    heartbeatInterval (100ms when not set): etcd refuses to start
                    otherwise'
                  rule: '!((has(self.electionTimeout) ? self.electionTimeout : ''1s'')
                    + '' '' + (has(self.heartbeatInterval) ? self.heartbeatInterval
                    : ''100ms'')).matches(''^([0-9.]+(ms|s|m))+ ([0-9.]+(ms|s|m))+$'')
                    || (has(self.electionTimeout) ? duration(self.electionTimeout)
                    : duration(''1s'')).getMilliseconds() >= 5 * (has(self.heartbeatInterval)
                    ? duration(self.heartbeatInterval) : duration(''100ms'')).getMilliseconds()'
              hibernated:
                description: |-
                  hibernated stops the member Pods and keeps volumes, Services and certificates. Set it to false, or remove it, and
                  all members start again with their data. The operator first finishes a membership change that has begun.
                type: boolean
              image:
                description: image says where the etcd image comes from.
                properties:
                  digest:
                    description: digest pins the image, for example "sha256:<64 hex
                      digits>". It must be the digest of the version's image.
                    maxLength: 71
                    minLength: 71
                    type: string
                    x-kubernetes-validations:
                    - message: digest must be 'sha256:' and 64 lower-case hexadecimal
                        digits
                      rule: self.matches('^sha256:[0-9a-f]{64}$')
                  pullPolicy:
                    description: 'pullPolicy of the image: Always, IfNotPresent or
                      Never. Default IfNotPresent.'
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  pullSecrets:
                    description: pullSecrets name Secrets of the cluster's namespace
                      with registry credentials.
                    items:
                      description: PullSecret names a Secret with registry credentials.
                      properties:
                        name:
                          description: name of the Secret, in the cluster's namespace.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  repository:
                    description: |-
                      repository is the image without tag and digest. Default: the operator's setting, which is
                      gcr.io/etcd-development/etcd unless you changed it. The image must have etcd, etcdctl and etcdutl in its PATH, like
                      the official one. A recovery needs etcdutl.
                    maxLength: 255
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: repository must be an image name without tag and digest,
                        such as gcr.io/etcd-development/etcd
                      rule: self.matches('^[a-z0-9]([-a-z0-9._:/]*[a-z0-9])?$') &&
                        !self.matches('.*:[^/]*$')
                type: object
              inheritedMetadata:
                description: |-
                  inheritedMetadata is added to all objects that the operator makes for the cluster: Pods, volume claims, Services,
                  Secrets, ConfigMaps and the others.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations to add.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: 'annotations of quorate.dev belong to the operator:
                        remove them'
                      rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))
                    - message: 'by the annotation argocd.argoproj.io/tracking-id Argo
                        CD finds what it deletes, and the volumes would have it too:
                        remove it'
                      rule: '!(''argocd.argoproj.io/tracking-id'' in self)'
                  labels:
                    additionalProperties:
                      type: string
                    description: labels to add.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: 'labels of quorate.dev belong to the operator: remove
                        them'
                      rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))
                    - message: 'by the labels app.kubernetes.io/instance, argocd.argoproj.io/instance
                        and applyset.kubernetes.io/part-of other tools find what they
                        delete, and the volumes would have them too: remove them'
                      rule: '!(''app.kubernetes.io/instance'' in self || ''argocd.argoproj.io/instance''
                        in self || ''applyset.kubernetes.io/part-of'' in self)'
                type: object
              maintenance:
                description: maintenance says how the members' databases are kept
                  small.
                properties:
                  compactOnNoSpace:
                    description: |-
                      compactOnNoSpace lets the operator compact etcd's history when the quota is reached, and larger volumes and
                      defragmentation do not help enough. Default false, because a compaction drops history for ever: watches and reads at
                      older revisions then fail.
                    type: boolean
                  defragmentation:
                    description: defragmentation frees the space that deleted and
                      compacted data has left in the database files. On when not set.
                    properties:
                      minUnused:
                        anyOf:
                        - type: integer
                        - type: string
                        description: minUnused is the unused space below which a member
                          is not defragmented. Default 100Mi.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: minUnused must be a quantity above 0, such as 100Mi
                          rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                      mode:
                        description: mode is Automatic or Disabled. Default Automatic.
                        enum:
                        - Automatic
                        - Disabled
                        type: string
                      singleMember:
                        description: |-
                          singleMember also allows this for the only member of a cluster, which does not answer clients during that time.
                          Default false.
                        type: boolean
                      unusedPercent:
                        description: unusedPercent is the unused part of the file,
                          in percent, above which a member is defragmented. Default
                          50.
                        format: int32
                        maximum: 95
                        minimum: 10
                        type: integer
                    type: object
                  keepRevisions:
                    description: keepRevisions is the number of latest revisions that
                      compactOnNoSpace leaves. Default 1000.
                    format: int64
                    minimum: 1
                    type: integer
                  window:
                    description: |-
                      window limits defragmentation to certain times. When not set, it can happen at any time. A cluster that accepts no
                      writes (alarm NOSPACE) is repaired at once, whatever the window.
                    properties:
                      duration:
                        description: |-
                          duration is how long the window stays open, from 1m to 168h. A defragmentation that has begun may end after the
                          window.
                        type: string
                        x-kubernetes-validations:
                        - message: duration must be between 1m and 168h, such as 2h
                          rule: self.matches('^([0-9]+(h|m|s))+$') && duration(self)
                            >= duration('1m') && duration(self) <= duration('168h')
                      schedule:
                        description: |-
                          schedule says when the window opens, in cron format: minute, hour, day of the month, month, day of the week.
                          For example "0 3 * * 6" is each Saturday at 3 o'clock.
                        maxLength: 128
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: schedule must have five fields as in cron, such
                            as '0 3 * * 6', or be @daily, @weekly and so on; the time
                            zone is a field of its own
                          rule: self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[^
                            ]+( +[^ ]+){4})$') && !self.contains('TZ')
                      timeZone:
                        description: 'timeZone of schedule: a name of the IANA time
                          zone database, for example "Europe/Berlin". Default "UTC".'
                        maxLength: 64
                        minLength: 1
                        type: string
                    required:
                    - duration
                    - schedule
                    type: object
                type: object
              networkPolicy:
                description: |-
                  networkPolicy limits who can connect to the members. When not set, there is no NetworkPolicy; an empty one ({}) lets
                  in only the operator.
                properties:
                  clients:
                    description: clients may connect to port 2379. When empty, only
                      the operator may.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  monitoring:
                    description: |-
                      monitoring may read metrics and health on port 2381, which needs no certificate. When empty, only the operator and
                      the kubelet of the member's node may.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              paused:
                description: |-
                  paused stops the operator from changing the cluster. etcd runs on, and the status is still updated, but nothing is
                  repaired.
                type: boolean
              podTemplate:
                description: podTemplate sets resources, scheduling, labels and other
                  permitted fields of the member Pods.
                properties:
                  metadata:
                    description: metadata is added to the member Pods.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations to add.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: 'annotations of quorate.dev belong to the operator:
                            remove them'
                          rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/'))
                      labels:
                        additionalProperties:
                          type: string
                        description: labels to add.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: 'labels of quorate.dev and app.kubernetes.io belong
                            to the operator: remove them'
                          rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/')
                            && !k.startsWith('app.kubernetes.io/'))
                    type: object
                  spec:
                    description: spec holds the permitted fields of the Pod.
                    properties:
                      affinity:
                        description: 'affinity of the Pod. Default: members prefer
                          different nodes and zones.'
                        properties:
                          nodeAffinity:
                            description: Describes node affinity scheduling rules
                              for the pod.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  The scheduler will prefer to schedule pods to nodes that satisfy
                                  the affinity expressions specified by this field, but it may choose
                                  a node that violates one or more of the expressions. The node that is
                                  most preferred is the one with the greatest sum of weights, i.e.
                                  for each node that meets all of the scheduling requirements (resource
                                  request, requiredDuringScheduling affinity expressions, etc.),
                                  compute a sum by iterating through the elements of this field and adding
                                  "weight" to the sum if the node matches the corresponding matchExpressions; the
                                  node(s) with the highest sum are the most preferred.
                                items:
                                  description: |-
                                    An empty preferred scheduling term matches all objects with implicit weight 0
                                    (i.e. it's a no-op). A null preferred scheduling term matches no objects (i.e. is also a no-op).
                                  properties:
                                    preference:
                                      description: A node selector term, associated
                                        with the corresponding weight.
                                      properties:
                                        matchExpressions:
                                          description: A list of node selector requirements
                                            by node's labels.
                                          items:
                                            description: |-
                                              A node selector requirement is a selector that contains values, a key, and an operator
                                              that relates the key and values.
                                            properties:
                                              key:
                                                description: The label key that the
                                                  selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  Represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                                type: string
                                              values:
                                                description: |-
                                                  An array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. If the operator is Gt or Lt, the values
                                                  array must have a single element, which will be interpreted as an integer.
                                                  This array is replaced during a strategic merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          description: A list of node selector requirements
                                            by node's fields.
                                          items:
                                            description: |-
                                              A node selector requirement is a selector that contains values, a key, and an operator
                                              that relates the key and values.
                                            properties:
                                              key:
                                                description: The label key that the
                                                  selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  Represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                                type: string
                                              values:
                                                description: |-
                                                  An array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. If the operator is Gt or Lt, the values
                                                  array must have a single element, which will be interpreted as an integer.
                                                  This array is replaced during a strategic merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      description: Weight associated with matching
                                        the corresponding nodeSelectorTerm, in the
                                        range 1-100.
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  If the affinity requirements specified by this field are not met at
                                  scheduling time, the pod will not be scheduled onto the node.
                                  If the affinity requirements specified by this field cease to be met
                                  at some point during pod execution (e.g. due to an update), the system
                                  may or may not try to eventually evict the pod from its node.
                                properties:
                                  nodeSelectorTerms:
                                    description: Required. A list of node selector
                                      terms. The terms are ORed.
                                    items:
                                      description: |-
                                        A null or empty node selector term matches no objects. The requirements of
                                        them are ANDed.
                                        The TopologySelectorTerm type implements a subset of the NodeSelectorTerm.
                                      properties:
                                        matchExpressions:
                                          description: A list of node selector requirements
                                            by node's labels.
                                          items:
                                            description: |-
                                              A node selector requirement is a selector that contains values, a key, and an operator
                                              that relates the key and values.
                                            properties:
                                              key:
                                                description: The label key that the
                                                  selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  Represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                                type: string
                                              values:
                                                description: |-
                                                  An array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. If the operator is Gt or Lt, the values
                                                  array must have a single element, which will be interpreted as an integer.
                                                  This array is replaced during a strategic merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          description: A list of node selector requirements
                                            by node's fields.
                                          items:
                                            description: |-
                                              A node selector requirement is a selector that contains values, a key, and an operator
                                              that relates the key and values.
                                            properties:
                                              key:
                                                description: The label key that the
                                                  selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  Represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                                type: string
                                              values:
                                                description: |-
                                                  An array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. If the operator is Gt or Lt, the values
                                                  array must have a single element, which will be interpreted as an integer.
                                                  This array is replaced during a strategic merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            description: Describes pod affinity scheduling rules (e.g.
                              co-locate this pod in the same node, zone, etc. as some
                              other pod(s)).
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  The scheduler will prefer to schedule pods to nodes that satisfy
                                  the affinity expressions specified by this field, but it may choose
                                  a node that violates one or more of the expressions. The node that is
                                  most preferred is the one with the greatest sum of weights, i.e.
                                  for each node that meets all of the scheduling requirements (resource
                                  request, requiredDuringScheduling affinity expressions, etc.),
                                  compute a sum by iterating through the elements of this field and adding
                                  "weight" to the sum if the node has pods which matches the corresponding podAffinityTerm; the
                                  node(s) with the highest sum are the most preferred.
                                items:
                                  description: The weights of all of the matched WeightedPodAffinityTerm
                                    fields are added per-node to find the most preferred
                                    node(s)
                                  properties:
                                    podAffinityTerm:
                                      description: Required. A pod affinity term,
                                        associated with the corresponding weight.
                                      properties:
                                        labelSelector:
                                          description: |-
                                            A label query over a set of resources, in this case pods.
                                            If it's null, this PodAffinityTerm matches with no Pods.
                                          properties:
                                            matchExpressions:
                                              description: matchExpressions is a list
                                                of label selector requirements. The
                                                requirements are ANDed.
                                              items:
                                                description: |-
                                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                                  relates the key and values.
                                                properties:
                                                  key:
                                                    description: key is the label
                                                      key that the selector applies
                                                      to.
                                                    type: string
                                                  operator:
                                                    description: |-
                                                      operator represents a key's relationship to a set of values.
                                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                                    type: string
                                                  values:
                                                    description: |-
                                                      values is an array of string values. If the operator is In or NotIn,
                                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                      the values array must be empty. This array is replaced during a strategic
                                                      merge patch.
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              description: |-
                                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          description: |-
                                            MatchLabelKeys is a set of pod label keys to select which pods will
                                            be taken into consideration. The keys are used to lookup values from the
                                            incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                            to select the group of existing pods which pods will be taken into consideration
                                            for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                            pod labels will be ignored. The default value is empty.
                                            The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                            Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          description: |-
                                            MismatchLabelKeys is a set of pod label keys to select which pods will
                                            be taken into consideration. The keys are used to lookup values from the
                                            incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                            to select the group of existing pods which pods will be taken into consideration
                                            for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                            pod labels will be ignored. The default value is empty.
                                            The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                            Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          description: |-
                                            A label query over the set of namespaces that the term applies to.
                                            The term is applied to the union of the namespaces selected by this field
                                            and the ones listed in the namespaces field.
                                            null selector and null or empty namespaces list means "this pod's namespace".
                                            An empty selector ({}) matches all namespaces.
                                          properties:
                                            matchExpressions:
                                              description: matchExpressions is a list
                                                of label selector requirements. The
                                                requirements are ANDed.
                                              items:
                                                description: |-
                                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                                  relates the key and values.
                                                properties:
                                                  key:
                                                    description: key is the label
                                                      key that the selector applies
                                                      to.
                                                    type: string
                                                  operator:
                                                    description: |-
                                                      operator represents a key's relationship to a set of values.
                                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                                    type: string
                                                  values:
                                                    description: |-
                                                      values is an array of string values. If the operator is In or NotIn,
                                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                      the values array must be empty. This array is replaced during a strategic
                                                      merge patch.
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              description: |-
                                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          description: |-
                                            namespaces specifies a static list of namespace names that the term applies to.
                                            The term is applied to the union of the namespaces listed in this field
                                            and the ones selected by namespaceSelector.
                                            null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          description: |-
                                            This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                            the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                            whose value of the label with key topologyKey matches that of any node on which any of the
                                            selected pods is running.
                                            Empty topologyKey is not allowed.
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      description: |-
                                        weight associated with matching the corresponding podAffinityTerm,
                                        in the range 1-100.
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  If the affinity requirements specified by this field are not met at
                                  scheduling time, the pod will not be scheduled onto the node.
                                  If the affinity requirements specified by this field cease to be met
                                  at some point during pod execution (e.g. due to a pod label update), the
                                  system may or may not try to eventually evict the pod from its node.
                                  When there are multiple elements, the lists of nodes corresponding to each
                                  podAffinityTerm are intersected, i.e. all terms must be satisfied.
                                items:
                                  description: |-
                                    Defines a set of pods (namely those matching the labelSelector
                                    relative to the given namespace(s)) that this pod should be
                                    co-located (affinity) or not co-located (anti-affinity) with,
                                    where co-located is defined as running on a node whose value of
                                    the label with key <topologyKey> matches that of any node on which
                                    a pod of the set of pods is running
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            description: Describes pod anti-affinity scheduling rules
                              (e.g. avoid putting this pod in the same node, zone,
                              etc. as some other pod(s)).
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  The scheduler will prefer to schedule pods to nodes that satisfy
                                  the anti-affinity expressions specified by this field, but it may choose
                                  a node that violates one or more of the expressions. The node that is
                                  most preferred is the one with the greatest sum of weights, i.e.
                                  for each node that meets all of the scheduling requirements (resource
                                  request, requiredDuringScheduling anti-affinity expressions, etc.),
                                  compute a sum by iterating through the elements of this field and subtracting
                                  "weight" from the sum if the node has pods which matches the corresponding podAffinityTerm; the
                                  node(s) with the highest sum are the most preferred.
                                items:
                                  description: The weights of all of the matched WeightedPodAffinityTerm
                                    fields are added per-node to find the most preferred
                                    node(s)
                                  properties:
                                    podAffinityTerm:
                                      description: Required. A pod affinity term,
                                        associated with the corresponding weight.
                                      properties:
                                        labelSelector:
                                          description: |-
                                            A label query over a set of resources, in this case pods.
                                            If it's null, this PodAffinityTerm matches with no Pods.
                                          properties:
                                            matchExpressions:
                                              description: matchExpressions is a list
                                                of label selector requirements. The
                                                requirements are ANDed.
                                              items:
                                                description: |-
                                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                                  relates the key and values.
                                                properties:
                                                  key:
                                                    description: key is the label
                                                      key that the selector applies
                                                      to.
                                                    type: string
                                                  operator:
                                                    description: |-
                                                      operator represents a key's relationship to a set of values.
                                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                                    type: string
                                                  values:
                                                    description: |-
                                                      values is an array of string values. If the operator is In or NotIn,
                                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                      the values array must be empty. This array is replaced during a strategic
                                                      merge patch.
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              description: |-
                                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          description: |-
                                            MatchLabelKeys is a set of pod label keys to select which pods will
                                            be taken into consideration. The keys are used to lookup values from the
                                            incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                            to select the group of existing pods which pods will be taken into consideration
                                            for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                            pod labels will be ignored. The default value is empty.
                                            The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                            Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          description: |-
                                            MismatchLabelKeys is a set of pod label keys to select which pods will
                                            be taken into consideration. The keys are used to lookup values from the
                                            incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                            to select the group of existing pods which pods will be taken into consideration
                                            for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                            pod labels will be ignored. The default value is empty.
                                            The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                            Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          description: |-
                                            A label query over the set of namespaces that the term applies to.
                                            The term is applied to the union of the namespaces selected by this field
                                            and the ones listed in the namespaces field.
                                            null selector and null or empty namespaces list means "this pod's namespace".
                                            An empty selector ({}) matches all namespaces.
                                          properties:
                                            matchExpressions:
                                              description: matchExpressions is a list
                                                of label selector requirements. The
                                                requirements are ANDed.
                                              items:
                                                description: |-
                                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                                  relates the key and values.
                                                properties:
                                                  key:
                                                    description: key is the label
                                                      key that the selector applies
                                                      to.
                                                    type: string
                                                  operator:
                                                    description: |-
                                                      operator represents a key's relationship to a set of values.
                                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                                    type: string
                                                  values:
                                                    description: |-
                                                      values is an array of string values. If the operator is In or NotIn,
                                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                      the values array must be empty. This array is replaced during a strategic
                                                      merge patch.
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              description: |-
                                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          description: |-
                                            namespaces specifies a static list of namespace names that the term applies to.
                                            The term is applied to the union of the namespaces listed in this field
                                            and the ones selected by namespaceSelector.
                                            null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          description: |-
                                            This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                            the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                            whose value of the label with key topologyKey matches that of any node on which any of the
                                            selected pods is running.
                                            Empty topologyKey is not allowed.
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      description: |-
                                        weight associated with matching the corresponding podAffinityTerm,
                                        in the range 1-100.
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: |-
                                  If the anti-affinity requirements specified by this field are not met at
                                  scheduling time, the pod will not be scheduled onto the node.
                                  If the anti-affinity requirements specified by this field cease to be met
                                  at some point during pod execution (e.g. due to a pod label update), the
                                  system may or may not try to eventually evict the pod from its node.
                                  When there are multiple elements, the lists of nodes corresponding to each
                                  podAffinityTerm are intersected, i.e. all terms must be satisfied.
                                items:
                                  description: |-
                                    Defines a set of pods (namely those matching the labelSelector
                                    relative to the given namespace(s)) that this pod should be
                                    co-located (affinity) or not co-located (anti-affinity) with,
                                    where co-located is defined as running on a node whose value of
                                    the label with key <topologyKey> matches that of any node on which
                                    a pod of the set of pods is running
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: 'nodeSelector of the Pod. Default: kubernetes.io/os:
                          linux.'
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: priorityClassName of the Pod.
                        maxLength: 253
                        minLength: 1
                        type: string
                      resources:
                        description: |-
                          resources of the etcd container. What you do not set of cpu and memory keeps its default request: 100m and 100Mi.
                          There are no limits by default.
                        properties:
                          claims:
                            description: |-
                              Claims lists the names of resources, defined in spec.resourceClaims,
                              that are used by this container.

                              This field depends on the
                              DynamicResourceAllocation feature gate.

                              This field is immutable. It can only be set for containers.
                            items:
                              description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                              properties:
                                name:
                                  description: |-
                                    Name must match the name of one entry in pod.spec.resourceClaims of
                                    the Pod where this field is used. It makes that resource available
                                    inside a container.
                                  type: string
                                request:
                                  description: |-
                                    Request is the name chosen for a request in the referenced claim.
                                    If empty, everything from the claim is made available, otherwise
                                    only the result of this request.
                                  type: string
                              required:
                              - name
                              type: object
                            type: array
                            x-kubernetes-list-map-keys:
                            - name
                            x-kubernetes-list-type: map
                          limits:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Limits describes the maximum amount of compute resources allowed.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Requests describes the minimum amount of compute resources required.
                              If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                              otherwise to an implementation-defined value. Requests cannot exceed Limits.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                        type: object
                      runtimeClassName:
                        description: runtimeClassName of the Pod.
                        maxLength: 253
                        minLength: 1
                        type: string
                      schedulerName:
                        description: schedulerName of the Pod.
                        maxLength: 253
                        minLength: 1
                        type: string
                      securityContext:
                        description: |-
                          securityContext of the Pod. Default: non-root, seccomp RuntimeDefault, and 65532 as user, group and fsGroup. On
                          OpenShift the namespace decides these three. An empty securityContext changes nothing.
                        properties:
                          appArmorProfile:
                            description: |-
                              appArmorProfile is the AppArmor options to use by the containers in this pod.
                              Note that this field cannot be set when spec.os.name is windows.
                            properties:
                              localhostProfile:
                                description: |-
                                  localhostProfile indicates a profile loaded on the node that should be used.
                                  The profile must be preconfigured on the node to work.
                                  Must match the loaded name of the profile.
                                  Must be set if and only if type is "Localhost".
                                type: string
                              type:
                                description: |-
                                  type indicates which kind of AppArmor profile will be applied.
                                  Valid options are:
                                    Localhost - a profile pre-loaded on the node.
                                    RuntimeDefault - the container runtime's default profile.
                                    Unconfined - no AppArmor enforcement.
                                type: string
                            required:
                            - type
                            type: object
                          fsGroup:
                            description: |-
                              A special supplemental group that applies to all containers in a pod.
                              Some volume types allow the Kubelet to change the ownership of that volume
                              to be owned by the pod:

                              1. The owning GID will be the FSGroup
                              2. The setgid bit is set (new files created in the volume will be owned by FSGroup)
                              3. The permission bits are OR'd with rw-rw----

                              If unset, the Kubelet will not modify the ownership and permissions of any volume.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            type: integer
                          fsGroupChangePolicy:
                            description: |-
                              fsGroupChangePolicy defines behavior of changing ownership and permission of the volume
                              before being exposed inside Pod. This field will only apply to
                              volume types which support fsGroup based ownership(and permissions).
                              It will have no effect on ephemeral volume types such as: secret, configmaps
                              and emptydir.
                              Valid values are "OnRootMismatch" and "Always". If not specified, "Always" is used.
                              Note that this field cannot be set when spec.os.name is windows.
                            type: string
                          runAsGroup:
                            description: |-
                              The GID to run the entrypoint of the container process.
                              Uses runtime default if unset.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence
                              for that container.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            type: integer
                          runAsNonRoot:
                            description: |-
                              Indicates that the container must run as a non-root user.
                              If true, the Kubelet will validate the image at runtime to ensure that it
                              does not run as UID 0 (root) and fail to start the container if it does.
                              If unset or false, no such validation will be performed.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence.
                            type: boolean
                          runAsUser:
                            description: |-
                              The UID to run the entrypoint of the container process.
                              Defaults to user specified in image metadata if unspecified.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence
                              for that container.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            type: integer
                          seLinuxChangePolicy:
                            description: |-
                              seLinuxChangePolicy defines how the container's SELinux label is applied to all volumes used by the Pod.
                              It has no effect on nodes that do not support SELinux or to volumes does not support SELinux.
                              Valid values are "MountOption" and "Recursive".

                              "Recursive" means relabeling of all files on all Pod volumes by the container runtime.
                              This may be slow for large volumes, but allows mixing privileged and unprivileged Pods sharing the same volume on the same node.

                              "MountOption" mounts all eligible Pod volumes with `-o context` mount option.
                              This requires all Pods that share the same volume to use the same SELinux label.
                              It is not possible to share the same volume among privileged and unprivileged Pods.
                              Eligible volumes are in-tree FibreChannel and iSCSI volumes, and all CSI volumes
                              whose CSI driver announces SELinux support by setting spec.seLinuxMount: true in their
                              CSIDriver instance. Other volumes are always re-labelled recursively.

                              If not specified, "MountOption" is used.

                              This field affects only Pods that have SELinux label set, either in PodSecurityContext or in SecurityContext of all containers.

                              All Pods that use the same volume should use the same seLinuxChangePolicy, otherwise some pods can get stuck in ContainerCreating state.
                              Note that this field cannot be set when spec.os.name is windows.
                            type: string
                          seLinuxOptions:
                            description: |-
                              The SELinux context to be applied to all containers.
                              If unspecified, the container runtime will allocate a random SELinux context for each
                              container.  May also be set in SecurityContext.  If set in
                              both SecurityContext and PodSecurityContext, the value specified in SecurityContext
                              takes precedence for that container.
                              Note that this field cannot be set when spec.os.name is windows.
                            properties:
                              level:
                                description: Level is SELinux level label that applies
                                  to the container.
                                type: string
                              role:
                                description: Role is a SELinux role label that applies
                                  to the container.
                                type: string
                              type:
                                description: Type is a SELinux type label that applies
                                  to the container.
                                type: string
                              user:
                                description: User is a SELinux user label that applies
                                  to the container.
                                type: string
                            type: object
                          seccompProfile:
                            description: |-
                              The seccomp options to use by the containers in this pod.
                              Note that this field cannot be set when spec.os.name is windows.
                            properties:
                              localhostProfile:
                                description: |-
                                  localhostProfile indicates a profile defined in a file on the node should be used.
                                  The profile must be preconfigured on the node to work.
                                  Must be a descending path, relative to the kubelet's configured seccomp profile location.
                                  Must be set if type is "Localhost". Must NOT be set for any other type.
                                type: string
                              type:
                                description: |-
                                  type indicates which kind of seccomp profile will be applied.
                                  Valid options are:

                                  Localhost - a profile defined in a file on the node should be used.
                                  RuntimeDefault - the container runtime default profile should be used.
                                  Unconfined - no profile should be applied.
                                type: string
                            required:
                            - type
                            type: object
                          supplementalGroups:
                            description: |-
                              A list of groups applied to the first process run in each container, in
                              addition to the container's primary GID and fsGroup (if specified).  If
                              the SupplementalGroupsPolicy feature is enabled, the
                              supplementalGroupsPolicy field determines whether these are in addition
                              to or instead of any group memberships defined in the container image.
                              If unspecified, no additional groups are added, though group memberships
                              defined in the container image may still be used, depending on the
                              supplementalGroupsPolicy field.
                              Note that this field cannot be set when spec.os.name is windows.
                            items:
                              format: int64
                              type: integer
                            type: array
                            x-kubernetes-list-type: atomic
                          supplementalGroupsPolicy:
                            description: |-
                              Defines how supplemental groups of the first container processes are calculated.
                              Valid values are "Merge" and "Strict". If not specified, "Merge" is used.
                              (Alpha) Using the field requires the SupplementalGroupsPolicy feature gate to be enabled
                              and the container runtime must implement support for this feature.
                              Note that this field cannot be set when spec.os.name is windows.
                            type: string
                          sysctls:
                            description: |-
                              Sysctls hold a list of namespaced sysctls used for the pod. Pods with unsupported
                              sysctls (by the container runtime) might fail to launch.
                              Note that this field cannot be set when spec.os.name is windows.
                            items:
                              description: Sysctl defines a kernel parameter to be
                                set
                              properties:
                                name:
                                  description: Name of a property to set
                                  type: string
                                value:
                                  description: Value of a property to set
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          windowsOptions:
                            description: |-
                              The Windows specific settings applied to all containers.
                              If unspecified, the options within a container's SecurityContext will be used.
                              If set in both SecurityContext and PodSecurityContext, the value specified in SecurityContext takes precedence.
                              Note that this field cannot be set when spec.os.name is linux.
                            properties:
                              gmsaCredentialSpec:
                                description: |-
                                  GMSACredentialSpec is where the GMSA admission webhook
                                  (https://github.com/kubernetes-sigs/windows-gmsa) inlines the contents of the
                                  GMSA credential spec named by the GMSACredentialSpecName field.
                                type: string
                              gmsaCredentialSpecName:
                                description: GMSACredentialSpecName is the name of
                                  the GMSA credential spec to use.
                                type: string
                              hostProcess:
                                description: |-
                                  HostProcess determines if a container should be run as a 'Host Process' container.
                                  All of a Pod's containers must have the same effective HostProcess value
                                  (it is not allowed to have a mix of HostProcess containers and non-HostProcess containers).
                                  In addition, if HostProcess is true then HostNetwork must also be set to true.
                                type: boolean
                              runAsUserName:
                                description: |-
                                  The UserName in Windows to run the entrypoint of the container process.
                                  Defaults to the user specified in image metadata if unspecified.
                                  May also be set in PodSecurityContext. If set in both SecurityContext and
                                  PodSecurityContext, the value specified in SecurityContext takes precedence.
                                type: string
                            type: object
                        type: object
                      terminationGracePeriodSeconds:
                        description: 'terminationGracePeriodSeconds of the Pod: 30
                          to 600. Default 30: etcd hands over its leadership when
                          it stops.'
                        format: int64
                        maximum: 600
                        minimum: 30
                        type: integer
                      tolerations:
                        description: tolerations of the Pod.
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                Effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                Key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                Operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                TolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              type: integer
                            value:
                              description: |-
                                Value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      topologySpreadConstraints:
                        description: topologySpreadConstraints of the Pod. A constraint
                          without labelSelector selects the cluster's members.
                        items:
                          description: TopologySpreadConstraint specifies how to spread
                            matching pods among the given topology.
                          properties:
                            labelSelector:
                              description: |-
                                LabelSelector is used to find matching pods.
                                Pods that match this label selector are counted to determine the number of pods
                                in their corresponding topology domain.
                              properties:
                                matchExpressions:
                                  description: matchExpressions is a list of label
                                    selector requirements. The requirements are ANDed.
                                  items:
                                    description: |-
                                      A label selector requirement is a selector that contains values, a key, and an operator that
                                      relates the key and values.
                                    properties:
                                      key:
                                        description: key is the label key that the
                                          selector applies to.
                                        type: string
                                      operator:
                                        description: |-
                                          operator represents a key's relationship to a set of values.
                                          Valid operators are In, NotIn, Exists and DoesNotExist.
                                        type: string
                                      values:
                                        description: |-
                                          values is an array of string values. If the operator is In or NotIn,
                                          the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                          the values array must be empty. This array is replaced during a strategic
                                          merge patch.
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  description: |-
                                    matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                    map is equivalent to an element of matchExpressions, whose key field is "key", the
                                    operator is "In", and the values array contains only "value". The requirements are ANDed.
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              description: |-
                                MatchLabelKeys is a set of pod label keys to select the pods over which
                                spreading will be calculated. The keys are used to lookup values from the
                                incoming pod labels, those key-value labels are ANDed with labelSelector
                                to select the group of existing pods over which spreading will be calculated
                                for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector.
                                MatchLabelKeys cannot be set when LabelSelector isn't set.
                                Keys that don't exist in the incoming pod labels will
                                be ignored. A null or empty list means only match against labelSelector.

                                This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            maxSkew:
                              description: |-
                                MaxSkew describes the degree to which pods may be unevenly distributed.
                                When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference
                                between the number of matching pods in the target topology and the global minimum.
                                The global minimum is the minimum number of matching pods in an eligible domain
                                or zero if the number of eligible domains is less than MinDomains.
                                For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                                labelSelector spread as 2/2/1:
                                In this case, the global minimum is 1.
                                | zone1 | zone2 | zone3 |
                                |  P P  |  P P  |   P   |
                                - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2;
                                scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2)
                                violate MaxSkew(1).
                                - if MaxSkew is 2, incoming pod can be scheduled onto any zone.
                                When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence
                                to topologies that satisfy it.
                                It's a required field. Default value is 1 and 0 is not allowed.
                              format: int32
                              type: integer
                            minDomains:
                              description: |-
                                MinDomains indicates a minimum number of eligible domains.
                                When the number of eligible domains with matching topology keys is less than minDomains,
                                Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed.
                                And when the number of eligible domains with matching topology keys equals or greater than minDomains,
                                this value has no effect on scheduling.
                                As a result, when the number of eligible domains is less than minDomains,
                                scheduler won't schedule more than maxSkew Pods to those domains.
                                If value is nil, the constraint behaves as if MinDomains is equal to 1.
                                Valid values are integers greater than 0.
                                When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                                For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same
                                labelSelector spread as 2/2/2:
                                | zone1 | zone2 | zone3 |
                                |  P P  |  P P  |  P P  |
                                The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0.
                                In this situation, new pod with the same labelSelector cannot be scheduled,
                                because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones,
                                it will violate MaxSkew.
                              format: int32
                              type: integer
                            nodeAffinityPolicy:
                              description: |-
                                NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector
                                when calculating pod topology spread skew. Options are:
                                - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                                - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                                If this value is nil, the behavior is equivalent to the Honor policy.
                              type: string
                            nodeTaintsPolicy:
                              description: |-
                                NodeTaintsPolicy indicates how we will treat node taints when calculating
                                pod topology spread skew. Options are:
                                - Honor: nodes without taints, along with tainted nodes for which the incoming pod
                                has a toleration, are included.
                                - Ignore: node taints are ignored. All nodes are included.

                                If this value is nil, the behavior is equivalent to the Ignore policy.
                              type: string
                            topologyKey:
                              description: |-
                                TopologyKey is the key of node labels. Nodes that have a label with this key
                                and identical values are considered to be in the same topology.
                                We consider each <key, value> as a "bucket", and try to put balanced number
                                of pods into each bucket.
                                We define a domain as a particular instance of a topology.
                                Also, we define an eligible domain as a domain whose nodes meet the requirements of
                                nodeAffinityPolicy and nodeTaintsPolicy.
                                e.g. If TopologyKey is "kubernetes.io/hostname", each Node is a domain of that topology.
                                And, if TopologyKey is "topology.kubernetes.io/zone", each zone is a domain of that topology.
                                It's a required field.
                              type: string
                            whenUnsatisfiable:
                              description: |-
                                WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy
                                the spread constraint.
                                - DoNotSchedule (default) tells the scheduler not to schedule it.
                                - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                                  but giving higher precedence to topologies that would help reduce the
                                  skew.
                                A constraint is considered "Unsatisfiable" for an incoming pod
                                if and only if every possible node assignment for that pod would violate
                                "MaxSkew" on some topology.
                                For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                                labelSelector spread as 3/1/1:
                                | zone1 | zone2 | zone3 |
                                | P P P |   P   |   P   |
                                If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled
                                to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies
                                MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler
                                won't make it *more* imbalanced.
                                It's a required field.
                              type: string
                          required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                          type: object
                        maxItems: 8
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                type: object
              recovery:
                description: |-
                  recovery is your consent to recover after a majority of the members has lost its data. status.quorumLoss shows the
                  plan.
                properties:
                  confirmMissing:
                    description: |-
                      confirmMissing names missing members that are not fenced (status.quorumLoss.missing). Name one only after you have
                      made sure that it never runs again.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                  quorumLossID:
                    description: quorumLossID is the id in status.quorumLoss. By copying
                      it you agree to the plan that is shown there.
                    maxLength: 16
                    minLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: 'quorumLossID must be copied from status.quorumLoss.id:
                        16 lower-case hexadecimal digits'
                      rule: self.matches('^[0-9a-f]{16}$')
                required:
                - quorumLossID
                type: object
              repair:
                description: repair says when a lost member is replaced. When not
                  set, the operator replaces it after 5 minutes.
                properties:
                  after:
                    description: |-
                      after is the time after which a member counts as lost, if its node is not ready or it crashes on its own data.
                      Default 5m. A member whose volume is gone or was wiped is lost at once.
                    type: string
                    x-kubernetes-validations:
                    - message: after must be a duration such as 5m, 1h30m or 0s
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$')
                        && self != '' && duration(self) >= duration('0s')
                  mode:
                    description: |-
                      mode is Automatic or Manual. Default Automatic. With Manual the operator only reports a lost member. The status has
                      the command that asks for the replacement: it sets the annotation quorate.dev/replace-member on the EtcdCluster to
                      the member's ID.
                    enum:
                    - Automatic
                    - Manual
                    type: string
                type: object
              replicas:
                default: 3
                description: |-
                  replicas is the number of voting members: 1, 3, 5 or 7. Default 3. A new cluster starts with this many members.
                  Later changes add or remove one member at a time. To stop all members, set hibernated.
                format: int32
                maximum: 7
                minimum: 0
                type: integer
                x-kubernetes-validations:
                - message: 'replicas cannot be 0: to stop all members and keep the
                    data, set hibernated: true'
                  rule: self != 0
                - message: 'replicas must be 1, 3, 5 or 7: an even number of members
                    tolerates no more failures than the odd number below it, and more
                    than 7 make every write slower'
                  rule: self in [0, 1, 3, 5, 7]
              restartedAt:
                description: restartedAt restarts all members, one at a time, whenever
                  you change its value, for example to the current time.
                maxLength: 64
                minLength: 1
                type: string
              restore:
                description: 'restore brings data back from an archive: a new cluster
                  begins with it. It acts once, and may stay in the manifest.'
                properties:
                  from:
                    description: from is where the data is.
                    properties:
                      archive:
                        description: archive is an archive without an EtcdArchive
                          in this namespace, for example because cluster and namespace
                          are gone.
                        properties:
                          destination:
                            description: destination is the store, as it was in the
                              EtcdArchive.
                            properties:
                              azure:
                                description: azure is a container of Azure Blob Storage.
                                properties:
                                  account:
                                    description: account is the storage account.
                                    maxLength: 24
                                    minLength: 3
                                    type: string
                                    x-kubernetes-validations:
                                    - message: 'account must be the name of a storage
                                        account: lower-case letters and digits'
                                      rule: self.matches('^[a-z0-9]+$')
                                  container:
                                    description: container is the name of the container
                                      in it.
                                    maxLength: 63
                                    minLength: 3
                                    type: string
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret with the key AZURE_STORAGE_KEY (a key of the account) or AZURE_STORAGE_SAS_TOKEN (a
                                      shared access signature). Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of the account.
                                      Set it if that is not https://ACCOUNT.blob.core.windows.net,
                                      as in other clouds.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                required:
                                - account
                                - container
                                type: object
                              gcs:
                                description: gcs is a bucket of Google Cloud Storage.
                                properties:
                                  bucket:
                                    description: bucket is its name.
                                    maxLength: 222
                                    minLength: 3
                                    type: string
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret whose key GOOGLE_APPLICATION_CREDENTIALS has the JSON of a service account's key.
                                      Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of the store.
                                      Set it if that is not the public one, as with
                                      Private Service Connect.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                required:
                                - bucket
                                type: object
                              s3:
                                description: s3 is a bucket of Amazon S3, or of a
                                  store that speaks its protocol, such as Ceph, Cloudflare
                                  R2 or MinIO.
                                properties:
                                  bucket:
                                    description: bucket is its name.
                                    maxLength: 63
                                    minLength: 3
                                    type: string
                                  caSecret:
                                    description: caSecret is a Secret whose ca.crt
                                      signs the certificate of the endpoint.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. You can change them without
                                      a restart. Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of a store other
                                      than Amazon's, such as https://s3.example.com.
                                      A path in it does not count.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                  region:
                                    description: region of the bucket.
                                    maxLength: 64
                                    type: string
                                required:
                                - bucket
                                type: object
                              volume:
                                description: volume is a PersistentVolumeClaim. It
                                  must be able to outlive the cluster, so it is best
                                  on another storage system.
                                properties:
                                  claimName:
                                    description: claimName is its name.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                required:
                                - claimName
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: destination needs exactly one of s3, gcs, azure
                                and volume
                              rule: '[has(self.s3), has(self.gcs), has(self.azure),
                                has(self.volume)].filter(x, x).size() == 1'
                          encryption:
                            description: encryption of the EtcdArchive, if it had
                              any.
                            properties:
                              identitySecret:
                                description: |-
                                  identitySecret is a Secret whose key identity has the output of "age-keygen". Keep a copy of this Secret elsewhere:
                                  without it nobody can read the archive.
                                properties:
                                  name:
                                    description: name of the Secret.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                required:
                                - name
                                type: object
                            required:
                            - identitySecret
                            type: object
                          folder:
                            description: 'folder of the archive below the prefix of
                              the store: NAMESPACE/NAME of the EtcdArchive.'
                            maxLength: 128
                            minLength: 3
                            type: string
                            x-kubernetes-validations:
                            - message: folder must be NAMESPACE/NAME of the EtcdArchive
                              rule: self.matches('^[a-z0-9][-a-z0-9]*/[a-z][-a-z0-9]*$')
                          serviceAccountName:
                            description: serviceAccountName is the service account
                              of the Pod that restores. Set it when the store uses
                              workload identity.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - destination
                        - folder
                        type: object
                      archiveName:
                        description: archiveName is an EtcdArchive in the same namespace.
                        maxLength: 45
                        minLength: 1
                        type: string
                      snapshot:
                        description: snapshot is a file that "etcdctl snapshot save"
                          has written, from any cluster.
                        properties:
                          destination:
                            description: destination is the store that has the file.
                            properties:
                              azure:
                                description: azure is a container of Azure Blob Storage.
                                properties:
                                  account:
                                    description: account is the storage account.
                                    maxLength: 24
                                    minLength: 3
                                    type: string
                                    x-kubernetes-validations:
                                    - message: 'account must be the name of a storage
                                        account: lower-case letters and digits'
                                      rule: self.matches('^[a-z0-9]+$')
                                  container:
                                    description: container is the name of the container
                                      in it.
                                    maxLength: 63
                                    minLength: 3
                                    type: string
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret with the key AZURE_STORAGE_KEY (a key of the account) or AZURE_STORAGE_SAS_TOKEN (a
                                      shared access signature). Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of the account.
                                      Set it if that is not https://ACCOUNT.blob.core.windows.net,
                                      as in other clouds.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                required:
                                - account
                                - container
                                type: object
                              gcs:
                                description: gcs is a bucket of Google Cloud Storage.
                                properties:
                                  bucket:
                                    description: bucket is its name.
                                    maxLength: 222
                                    minLength: 3
                                    type: string
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret whose key GOOGLE_APPLICATION_CREDENTIALS has the JSON of a service account's key.
                                      Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of the store.
                                      Set it if that is not the public one, as with
                                      Private Service Connect.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                required:
                                - bucket
                                type: object
                              s3:
                                description: s3 is a bucket of Amazon S3, or of a
                                  store that speaks its protocol, such as Ceph, Cloudflare
                                  R2 or MinIO.
                                properties:
                                  bucket:
                                    description: bucket is its name.
                                    maxLength: 63
                                    minLength: 3
                                    type: string
                                  caSecret:
                                    description: caSecret is a Secret whose ca.crt
                                      signs the certificate of the endpoint.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  credentialsSecret:
                                    description: |-
                                      credentialsSecret is a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. You can change them without
                                      a restart. Without this Secret the identity of serviceAccountName counts.
                                    properties:
                                      name:
                                        description: name of the Secret.
                                        maxLength: 253
                                        minLength: 1
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  endpoint:
                                    description: endpoint is the URL of a store other
                                      than Amazon's, such as https://s3.example.com.
                                      A path in it does not count.
                                    maxLength: 512
                                    type: string
                                    x-kubernetes-validations:
                                    - message: endpoint must be a URL that begins
                                        with https:// or http://
                                      rule: self == '' || self.startsWith('https://')
                                        || self.startsWith('http://')
                                  prefix:
                                    description: prefix is the folder in it. Slashes
                                      at its ends do not count.
                                    maxLength: 512
                                    type: string
                                  region:
                                    description: region of the bucket.
                                    maxLength: 64
                                    type: string
                                required:
                                - bucket
                                type: object
                              volume:
                                description: volume is a PersistentVolumeClaim. It
                                  must be able to outlive the cluster, so it is best
                                  on another storage system.
                                properties:
                                  claimName:
                                    description: claimName is its name.
                                    maxLength: 253
                                    minLength: 1
                                    type: string
                                required:
                                - claimName
                                type: object
                            type: object
                            x-kubernetes-validations:
                            - message: destination needs exactly one of s3, gcs, azure
                                and volume
                              rule: '[has(self.s3), has(self.gcs), has(self.azure),
                                has(self.volume)].filter(x, x).size() == 1'
                          path:
                            description: path of the file below the prefix of the
                              store. The file may be packed with gzip, zstd or zip.
                            maxLength: 1024
                            minLength: 1
                            type: string
                          serviceAccountName:
                            description: serviceAccountName is the service account
                              of the Pod that restores. Set it when the store uses
                              workload identity.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - destination
                        - path
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: from needs exactly one of archiveName, archive and
                        snapshot
                      rule: '[has(self.archiveName), has(self.archive), has(self.snapshot)].filter(x,
                        x).size() == 1'
                  replaces:
                    description: |-
                      replaces is your consent to replace the data of a cluster that has data. Set it to the cluster's status.clusterID.
                      The old volumes are kept, and never deleted. Without this consent a cluster that has data stays as it is.
                    maxLength: 16
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: 'replaces must be copied from status.clusterID: lower-case
                        hexadecimal digits'
                      rule: self.matches('^[0-9a-f]+$')
                  to:
                    description: 'to is the state that you want. Default: the newest
                      state.'
                    properties:
                      backupName:
                        description: backupName is the name of an EtcdBackup. It need
                          not exist any more, because the store knows the name, too.
                        maxLength: 45
                        minLength: 1
                        type: string
                      lineage:
                        description: lineage is needed only where several histories
                          of the archive can be meant. The message lists them.
                        maxLength: 64
                        minLength: 1
                        type: string
                      revision:
                        description: revision of etcd whose exact state comes back.
                        format: int64
                        minimum: 1
                        type: integer
                      time:
                        description: |-
                          time is a moment, such as 2026-01-31T12:00:00Z. Everything that was written until then comes back, and nothing else.
                          With snapshots you get the newest snapshot before that moment.
                        maxLength: 32
                        minLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: time must be given as in 2026-01-31T12:00:00Z
                          rule: self.matches('^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2})$')
                    type: object
                    x-kubernetes-validations:
                    - message: to needs one of time, revision and backupName, not
                        several
                      rule: '[has(self.time), has(self.revision), has(self.backupName)].filter(x,
                        x).size() <= 1'
                required:
                - from
                type: object
              storage:
                default: {}
                description: storage is where the members keep their data.
                properties:
                  ephemeral:
                    description: |-
                      ephemeral keeps the data in the Pod. A member without its Pod has lost its data, and is replaced. If a majority of
                      the Pods goes at once, all data is lost.
                    properties:
                      medium:
                        description: medium is Disk (the node's disk) or Memory (tmpfs).
                          Default Disk.
                        enum:
                        - Disk
                        - Memory
                        type: string
                      sizeLimit:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          sizeLimit of the data. When not set, the node's limit applies. Below 2Gi fast writes can reach it, and the member is
                          lost with its data. With medium Memory, set it below the Pod's memory limit, because Kubernetes kills members at
                          that limit.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: 'sizeLimit must be a quantity of at least 100Mi,
                            such as 1Gi: etcd preallocates 64 MiB write-ahead log
                            files'
                          rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi'))
                            >= 0
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .medium
                      message: 'the medium of an ephemeral cluster cannot be changed:
                        create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md'
                      rule: '(has(self.medium) ? self.medium : ''Disk'') == (has(oldSelf.medium)
                        ? oldSelf.medium : ''Disk'')'
                  maxSize:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      maxSize lets the operator expand the volumes up to this size. Each step adds half of the current size, and at least
                      1Gi. The volumes grow when the data fills 80 % of etcd's quota, unless etcd.quotaBackendBytes sets the quota. They
                      also grow when the database takes 60 % of the volume, or earlier below 2Gi, where the write-ahead log needs more.
                      And they grow when a member stops because its volume is full. When not set, the volumes have storage.size, or the
                      size to which somebody has expanded one of them.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage.maxSize must be a quantity of at least 100Mi,
                        such as 64Gi
                      rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi'))
                        >= 0
                  reclaimPolicy:
                    description: 'reclaimPolicy says what happens to the volumes when
                      the EtcdCluster is deleted: Retain or Delete. Default Retain.'
                    enum:
                    - Retain
                    - Delete
                    type: string
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size of each member's volume. Default 8Gi. At least 100Mi. Below 2Gi fast writes can fill the volume, and stop the
                      cluster. A larger size expands the volumes of all members while they run, if their StorageClass allows it. A smaller
                      size takes back an expansion that has not happened yet. Without maxSize, a smaller size also moves members to new
                      volumes, one at a time, if the data fits there. If you expand the claim of one member, the operator expands all
                      others to the same size.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: 'storage.size must be a quantity of at least 100Mi,
                        such as 8Gi: etcd preallocates 64 MiB write-ahead log files'
                      rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi'))
                        >= 0
                  storageClassName:
                    description: |-
                      storageClassName of the volumes. When not set, the default StorageClass of the Kubernetes cluster. There must be one
                      then.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'storage is either a volume (size, maxSize, storageClassName,
                    reclaimPolicy) or ephemeral, not both: remove one of them'
                  rule: '!has(self.ephemeral) || (!has(self.size) && !has(self.maxSize)
                    && !has(self.storageClassName) && !has(self.reclaimPolicy))'
                - fieldPath: .maxSize
                  message: storage.maxSize must be at least storage.size (8Gi when
                    not set)
                  rule: '!has(self.maxSize) || !isQuantity(string(self.maxSize)) ||
                    (has(self.size) && !isQuantity(string(self.size))) || quantity(string(self.maxSize)).compareTo(quantity(has(self.size)
                    ? string(self.size) : ''8Gi'')) >= 0'
              tls:
                description: |-
                  tls encrypts the traffic among members and with clients. When not set, the operator issues and renews the
                  certificates.
                properties:
                  caLifetime:
                    description: |-
                      caLifetime of the certificate authorities in mode Managed, from 5m to 876000h. Default 87600h (ten years). They are
                      rotated after two thirds of it: see caRotation.
                    type: string
                    x-kubernetes-validations:
                    - message: caLifetime must be a duration such as 87600h or 1h30m,
                        from 5m to 876000h
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$')
                        && self != '' && duration(self) >= duration('5m') && duration(self)
                        <= duration('876000h')
                  caRotation:
                    description: |-
                      caRotation is any text, such as a date. Change it to replace both certificate authorities (mode Managed). Members
                      and clients first trust the old and the new ones. Then they get new certificates, and at last they trust only the
                      new authorities.
                    maxLength: 63
                    minLength: 1
                    type: string
                  certManager:
                    description: |-
                      certManager names the issuers in mode CertManager. Give each cluster issuers whose CAs have signed themselves.
                      Members trust what issuers put into ca.crt. If another CA has signed the issuer's CA, that is the root. Then every
                      issuer below the root opens the cluster.
                    properties:
                      clientIssuer:
                        description: |-
                          clientIssuer issues the certificates that members show to clients, and the clients' own. Everybody with a client
                          certificate from it, or from another issuer below the same root, has access to the data.
                        properties:
                          group:
                            description: group of the issuer. Default cert-manager.io.
                            maxLength: 253
                            minLength: 1
                            type: string
                          kind:
                            description: kind is Issuer, ClusterIssuer, or one of
                              another group. Default Issuer.
                            maxLength: 63
                            minLength: 1
                            type: string
                          name:
                            description: name of the issuer.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      peerIssuer:
                        description: |-
                          peerIssuer issues the certificates by which members recognise one another. It should issue nothing else. Everybody
                          can join as a member who has a certificate of this issuer with the cluster's common name. The same holds for every
                          other issuer below the same root.
                        properties:
                          group:
                            description: group of the issuer. Default cert-manager.io.
                            maxLength: 253
                            minLength: 1
                            type: string
                          kind:
                            description: kind is Issuer, ClusterIssuer, or one of
                              another group. Default Issuer.
                            maxLength: 63
                            minLength: 1
                            type: string
                          name:
                            description: name of the issuer.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - clientIssuer
                    - peerIssuer
                    type: object
                  certificateLifetime:
                    description: |-
                      certificateLifetime of the certificates of members and clients, from 2m to 876000h. Default 8760h (a year). They are
                      renewed after two thirds of it, without a restart. Not used in mode Secrets.
                    type: string
                    x-kubernetes-validations:
                    - message: 'certificateLifetime must be a duration such as 8760h
                        or 1h30m, from 2m to 876000h: Kubernetes needs up to that
                        long to bring a renewed certificate to the members'
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$')
                        && self != '' && duration(self) >= duration('2m') && duration(self)
                        <= duration('876000h')
                  clientGrace:
                    description: |-
                      clientGrace is how long a rotation waits for clients to load the new content of the client Secret. It waits twice.
                      Default 24h. To end the wait at once, set the annotation quorate.dev/clients-loaded on the EtcdCluster to the value
                      of status.tls.clientsMustLoad.
                    type: string
                    x-kubernetes-validations:
                    - message: clientGrace must be a duration such as 24h, 1h30m or
                        0s
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$')
                        && self != '' && duration(self) >= duration('0s')
                  extraSANs:
                    description: |-
                      extraSANs are more DNS names and IP addresses that clients connect to, for example the address of a proxy. The
                      members' certificates become valid for them.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: extraSANs must be IP addresses or lower-case DNS names,
                        such as 192.0.2.10 or etcd.example.com; the first label may
                        be '*'
                      rule: self.all(s, isIP(s) || s.matches('^([*][.])?[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$'))
                  mode:
                    description: mode is Managed, CertManager, Secrets or Disabled.
                      Default Managed. It cannot be changed from or to Disabled.
                    enum:
                    - Managed
                    - CertManager
                    - Secrets
                    - Disabled
                    type: string
                  secrets:
                    description: |-
                      secrets names the Secrets in mode Secrets. Members let in everybody with a certificate of the CA in their ca.crt, or
                      of any CA below it. To let in only what an intermediate CA has signed, put that CA alone into ca.crt, not the root.
                    properties:
                      client:
                        description: |-
                          client holds the operator's client certificate, issued by the server Secret's ca.crt. While etcd's authentication is
                          on, its common name must be the name of a user with the role root.
                        maxLength: 253
                        minLength: 1
                        type: string
                      peer:
                        description: |-
                          peer holds the certificate by which members recognise one another. It must be for server and client
                          authentication, and valid for *.NAME-peers.NAMESPACE.svc. Everybody with a certificate of its ca.crt can become a
                          member.
                        maxLength: 253
                        minLength: 1
                        type: string
                      server:
                        description: |-
                          server holds the certificate that members show to clients. It must be for server and client authentication, and
                          valid for the names in status.endpoints, *.NAME-peers.NAMESPACE.svc, localhost and 127.0.0.1. Everybody with a
                          client certificate of its ca.crt has access.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - client
                    - peer
                    - server
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'certManager belongs to mode CertManager and is required
                    by it: set the mode, or remove certManager'
                  rule: has(self.certManager) == (has(self.mode) && self.mode == 'CertManager')
                - message: 'secrets belongs to mode Secrets and is required by it:
                    set the mode, or remove secrets'
                  rule: has(self.secrets) == (has(self.mode) && self.mode == 'Secrets')
                - message: 'mode Disabled uses no certificates: remove the other fields
                    of tls'
                  rule: '!has(self.mode) || self.mode != ''Disabled'' || (!has(self.extraSANs)
                    && !has(self.caLifetime) && !has(self.certificateLifetime) &&
                    !has(self.clientGrace) && !has(self.caRotation))'
                - fieldPath: .certificateLifetime
                  message: 'certificateLifetime must be at least 1h in mode CertManager:
                    cert-manager refuses less'
                  rule: '!has(self.mode) || self.mode != ''CertManager'' || !has(self.certificateLifetime)
                    || !self.certificateLifetime.matches(''^([0-9]+(ms|[hms]))+$'')
                    || duration(self.certificateLifetime) >= duration(''1h'')'
              version:
                description: |-
                  version is the etcd release to run, without a leading "v", for example "3.6.16". When not set, the cluster keeps the
                  operator's default from the time when it was created.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: version must be a full etcd release number without a leading
                    'v', such as 3.6.16
                  rule: self.matches('^[0-9]+[.][0-9]+[.][0-9]+$')
                - message: 'version must be 3.5.32 or later, 3.6.14 or later, or 3.7.2
                    or later of etcd 3.5, 3.6 and 3.7: older patch releases lose learner
                    promotions or refuse repairs, and other minors are not supported'
                  rule: '!self.matches(''^[0-9]+[.][0-9]+[.][0-9]+$'') || self.matches(''^3[.](5[.](3[2-9]|[4-9][0-9]|[1-9][0-9][0-9])|6[.](1[4-9]|[2-9][0-9]|[1-9][0-9][0-9])|7[.]([2-9]|[1-9][0-9]|[1-9][0-9][0-9]))$'')'
            type: object
            x-kubernetes-validations:
            - fieldPath: .storage
              message: 'a cluster cannot be moved between a volume and ephemeral storage:
                create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md'
              rule: has(self.storage.ephemeral) == has(oldSelf.storage.ephemeral)
            - fieldPath: .etcd.quotaBackendBytes
              message: 'quotaBackendBytes must not be above storage.size (8Gi when
                not set): etcd would fill the volume before it stops accepting writes'
              rule: '!has(self.etcd) || !has(self.etcd.quotaBackendBytes) || has(self.storage.ephemeral)
                || !isQuantity(string(self.etcd.quotaBackendBytes)) || (has(self.storage.size)
                && !isQuantity(string(self.storage.size))) || quantity(string(self.etcd.quotaBackendBytes)).compareTo(quantity(has(self.storage.size)
                ? string(self.storage.size) : ''8Gi'')) <= 0'
            - fieldPath: .etcd.quotaBackendBytes
              message: 'quotaBackendBytes must not be above storage.ephemeral.sizeLimit:
                the kubelet would evict the member before etcd stops accepting writes'
              rule: '!has(self.etcd) || !has(self.etcd.quotaBackendBytes) || !has(self.storage.ephemeral)
                || !has(self.storage.ephemeral.sizeLimit) || !isQuantity(string(self.etcd.quotaBackendBytes))
                || !isQuantity(string(self.storage.ephemeral.sizeLimit)) || quantity(string(self.etcd.quotaBackendBytes)).compareTo(quantity(string(self.storage.ephemeral.sizeLimit)))
                <= 0'
            - fieldPath: .tls.mode
              message: 'tls.mode cannot be changed from or to Disabled, because members
                that speak TLS and members that do not cannot talk to one another:
                create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md'
              rule: (has(self.tls) && has(self.tls.mode) && self.tls.mode == 'Disabled')
                == (has(oldSelf.tls) && has(oldSelf.tls.mode) && oldSelf.tls.mode
                == 'Disabled')
            - fieldPath: .version
              message: 'version cannot be removed while image.digest pins an image
                of it: remove image.digest as well, or keep both'
              rule: '!has(oldSelf.version) || has(self.version) || !has(self.image)
                || !has(self.image.digest)'
            - fieldPath: .hibernated
              message: 'a cluster with ephemeral storage cannot be hibernated, because
                its data would go with its Pods: let it run, or copy the data into
                a cluster with volumes'
              rule: '!has(self.hibernated) || !self.hibernated || !has(self.storage.ephemeral)'
            - fieldPath: .restore
              message: 'a cluster with ephemeral storage cannot be restored: give
                it volumes'
              rule: '!has(self.restore) || !has(self.storage.ephemeral)'
            - fieldPath: .access.authentication
              message: 'authentication needs a CA that serves this cluster alone,
                because whoever gets certificates from it can be root: use tls.mode
                Managed, or CertManager with an Issuer of its own'
              rule: '!has(self.access) || !has(self.access.authentication) || self.access.authentication
                != ''Enabled'' || !has(self.tls) || !has(self.tls.mode) || self.tls.mode
                == ''Managed'' || (self.tls.mode == ''CertManager'' && !(has(self.tls.certManager)
                && has(self.tls.certManager.clientIssuer.kind) && self.tls.certManager.clientIssuer.kind.endsWith(''ClusterIssuer'')))'
          status:
            default:
              observedGeneration: -1
            description: status is the cluster as it was last observed.
            properties:
              authentication:
                description: authentication is Enabled while the operator keeps etcd's
                  authentication on. Otherwise it is not set.
                enum:
                - Enabled
                - Disabled
                type: string
              clusterID:
                description: clusterID is etcd's cluster ID in hexadecimal. It does
                  not change once the cluster has formed.
                type: string
              conditions:
                description: conditions are ActionRequired, Ready, Available, Progressing,
                  Degraded and, with TLS, CertificatesValid.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              endpoints:
                description: endpoints are the client URLs of the voting members.
                  They stay the same when a member is replaced.
                items:
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              leader:
                description: leader is the name of the member that leads. Not set
                  when there is no leader.
                type: string
              members:
                description: members are the members that etcd lists, and those that
                  are being started.
                items:
                  description: MemberStatus is one member.
                  properties:
                    health:
                      description: health is Healthy, Unhealthy or Unknown.
                      enum:
                      - Healthy
                      - Unhealthy
                      - Unknown
                      type: string
                    id:
                      description: id is etcd's member ID in hexadecimal.
                      type: string
                    message:
                      description: message says why the member is not healthy.
                      maxLength: 1024
                      type: string
                    name:
                      description: name of the member and of its Pod.
                      maxLength: 63
                      minLength: 1
                      type: string
                    node:
                      description: node on which the Pod runs.
                      type: string
                    role:
                      description: role is Voter, Learner or Starting.
                      enum:
                      - Voter
                      - Learner
                      - Starting
                      type: string
                    version:
                      description: version of etcd that the member runs, or is started
                        with.
                      type: string
                    volume:
                      description: volume is the PersistentVolumeClaim of the member.
                      type: string
                  required:
                  - health
                  - name
                  - role
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              observedGeneration:
                description: observedGeneration is the metadata.generation that this
                  status belongs to.
                format: int64
                type: integer
              quorum:
                description: quorum says how many more members may fail before the
                  cluster stops serving.
                properties:
                  failureTolerance:
                    description: failureTolerance is the number of healthy voters
                      that may fail before the majority is lost.
                    format: int32
                    type: integer
                  healthy:
                    description: healthy is the number of voters that are proven healthy.
                    format: int32
                    type: integer
                  required:
                    description: required is the number of healthy voters that a majority
                      needs.
                    format: int32
                    type: integer
                  summary:
                    description: summary is "healthy/voters", for example "3/3".
                    maxLength: 16
                    minLength: 1
                    type: string
                  voters:
                    description: voters is the number of voting members.
                    format: int32
                    type: integer
                required:
                - failureTolerance
                - healthy
                - required
                - summary
                - voters
                type: object
              quorumLoss:
                description: |-
                  quorumLoss is set when a majority of the voters has lost its data for good. It shows what is left and what you can
                  do.
                properties:
                  chosen:
                    description: chosen is the survivor whose data the new cluster
                      gets, because its log is the newest. Not set when no data is
                      left.
                    type: string
                  id:
                    description: id of this loss. Copy it to spec.recovery.quorumLossID
                      to agree to the plan. It changes when the evidence does.
                    maxLength: 16
                    minLength: 16
                    type: string
                  mayBeLost:
                    description: mayBeLost says which data may be lost.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  missing:
                    description: missing are the voters that have lost their data.
                    items:
                      description: MissingStatus is a voter that has lost its data.
                      properties:
                        fenced:
                          description: |-
                            fenced is true when the node is gone or out of service, so the member cannot run again. If it is false, you must
                            name the member in spec.recovery.confirmMissing.
                          type: boolean
                        memberID:
                          description: memberID is etcd's member ID in hexadecimal.
                          maxLength: 16
                          minLength: 1
                          type: string
                        name:
                          description: name of the member, or its ID if the name is
                            not known.
                          maxLength: 63
                          minLength: 1
                          type: string
                        node:
                          description: node on which it last ran. Not set when that
                            is not known.
                          type: string
                        reason:
                          description: reason why its data counts as lost.
                          maxLength: 1024
                          minLength: 1
                          type: string
                      required:
                      - fenced
                      - memberID
                      - name
                      - reason
                      type: object
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  plan:
                    description: plan says what the operator will do once you agree.
                    items:
                      maxLength: 1024
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  recovering:
                    description: recovering is true while the plan is being carried
                      out, after you agreed.
                    type: boolean
                  survivors:
                    description: survivors are the members that still have their data,
                      and what their write-ahead logs hold.
                    items:
                      description: SurvivorStatus is a member that still has its data.
                      properties:
                        committed:
                          description: committed is the last index that a majority
                            had, as far as this member knows.
                          format: int64
                          type: integer
                        index:
                          description: index of the last entry in its log.
                          format: int64
                          type: integer
                        memberID:
                          description: memberID is etcd's member ID in hexadecimal.
                          maxLength: 16
                          minLength: 1
                          type: string
                        name:
                          description: name of the member.
                          maxLength: 63
                          minLength: 1
                          type: string
                        term:
                          description: term of the last entry in its log.
                          format: int64
                          type: integer
                        volume:
                          description: volume is its PersistentVolumeClaim.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - committed
                      - index
                      - memberID
                      - name
                      - term
                      - volume
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                required:
                - id
                - mayBeLost
                - missing
                - plan
                type: object
              readyReplicas:
                description: readyReplicas is the number of voting members that are
                  proven healthy.
                format: int32
                type: integer
              recent:
                description: |-
                  recent is what happened last, the newest first: steps that were done, and conditions that changed. Kubernetes
                  forgets its events after an hour. Each sentence appears here once, with the time when it was last true.
                items:
                  description: Happening is something that happened to the cluster.
                    There was an event with the same words.
                  properties:
                    message:
                      description: message says what happened.
                      maxLength: 1024
                      minLength: 1
                      type: string
                    reason:
                      description: reason is one word for what happened, as in conditions.
                      maxLength: 128
                      minLength: 1
                      type: string
                    time:
                      description: time at which it happened.
                      format: date-time
                      type: string
                  required:
                  - message
                  - reason
                  - time
                  type: object
                maxItems: 20
                type: array
                x-kubernetes-list-type: atomic
              replicas:
                description: replicas is the number of voting members that etcd lists.
                format: int32
                type: integer
              selector:
                description: selector selects the member Pods (for the scale subresource).
                type: string
              tls:
                description: tls names the Secret for clients and says when certificates
                  expire. Not set in mode Disabled.
                properties:
                  certificatesExpire:
                    description: certificatesExpire is when the first of the certificates
                      in use expires.
                    format: date-time
                    type: string
                  certificatesIssued:
                    description: certificatesIssued is when the operator made the
                      oldest of the certificates in use. Only in mode Managed.
                    format: date-time
                    type: string
                  clientSecret:
                    description: |-
                      clientSecret is the name of the Secret with ca.crt, tls.crt and tls.key for clients. Copy it to another namespace
                      without its ownerReferences: Kubernetes deletes a copy that has them.
                    type: string
                  clientsMustLoad:
                    description: |-
                      clientsMustLoad is set while a rotation waits for clients to load the new content of the client Secret. Once all
                      clients have loaded it, set the annotation quorate.dev/clients-loaded on the EtcdCluster to this value. The rotation
                      then goes on at once.
                    type: string
                type: object
              version:
                description: version is the lowest etcd version that a member runs,
                  or the version to start with before the first one runs.
                type: string
              waits:
                description: waits are the things that are wrong, first those that
                  a person has to end. ActionRequired sums them up.
                items:
                  description: Wait is something that is wrong.
                  properties:
                    action:
                      description: action is what a person can do about it. Not set
                        when the message says that.
                      maxLength: 1024
                      minLength: 1
                      type: string
                    actionRequired:
                      description: actionRequired is true when only a person can end
                        it. Not set while it may still end by itself.
                      type: boolean
                    members:
                      description: members that wait for its end. Not set when it
                        concerns everything.
                      items:
                        maxLength: 63
                        minLength: 1
                        type: string
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    message:
                      description: message says what is wrong.
                      maxLength: 2048
                      minLength: 1
                      type: string
                    reason:
                      description: reason is one word for the cause, such as ImageNotFound.
                      maxLength: 128
                      minLength: 1
                      type: string
                    since:
                      description: since is when it began.
                      format: date-time
                      type: string
                  required:
                  - message
                  - reason
                  - since
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name must be a DNS-1035 label (lower-case letters, digits
            and ''-'', starting with a letter) of at most 45 characters: member Pods
            and Services are named after it'
          rule: size(self.metadata.name) <= 45 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
