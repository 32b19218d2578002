---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: etcdusers.quorate.dev
spec:
  group: quorate.dev
  names:
    categories:
    - all
    kind: EtcdUser
    listKind: EtcdUserList
    plural: etcdusers
    singular: etcduser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.certificateExpires
      name: Expires
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="ActionRequired")].reason
      name: Action
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Status
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdUser gives an application access to an EtcdCluster. The operator issues a client certificate, writes it into
          Secrets of this namespace in the form that the application expects, and renews it. spec.access of the EtcdCluster has
          to permit it.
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
            description: spec says what to get access to, and in which form.
            properties:
              allRights:
                description: allRights takes the place of permissions. It lets the
                  user read and write all keys, and call every API of etcd.
                type: boolean
                x-kubernetes-validations:
                - message: 'allRights must be true: for fewer rights, set permissions
                    in its place'
                  rule: self
              certificate:
                description: certificate sets the lifetime of the certificate, and
                  the kind of its key.
                properties:
                  algorithm:
                    description: 'algorithm of the key: ECDSA (the default) or RSA.'
                    enum:
                    - ECDSA
                    - RSA
                    type: string
                  encoding:
                    description: |-
                      encoding of the key: PKCS8 (the default), or Traditional for programs that only read RSA PRIVATE KEY or EC PRIVATE
                      KEY.
                    enum:
                    - PKCS8
                    - Traditional
                    type: string
                  lifetime:
                    description: |-
                      lifetime of the certificate, for example "720h". Default, and the longest possible: tls.certificateLifetime of the
                      EtcdCluster. The certificate is renewed after two thirds of it. Applications that read it only once need a longer
                      lifetime than their processes.
                    type: string
                    x-kubernetes-validations:
                    - message: lifetime must be a duration such as 720h or 1h30m,
                        from 10m to 876000h
                      rule: self.matches('^([0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,7}s)?$')
                        && self != '' && duration(self) >= duration('10m') && duration(self)
                        <= duration('876000h')
                  withCommonName:
                    description: |-
                      withCommonName is true by default: the certificate names the user. Clients of the JSON gateway need false and a
                      password once authentication is on.
                    type: boolean
                type: object
              clusterName:
                description: clusterName is the EtcdCluster. It cannot be changed,
                  and neither can clusterNamespace.
                maxLength: 45
                minLength: 1
                type: string
              clusterNamespace:
                description: 'clusterNamespace is the namespace of the EtcdCluster.
                  Default: the namespace of the EtcdUser.'
                maxLength: 63
                minLength: 1
                type: string
              password:
                description: 'password gives the user a generated password, in addition
                  to the certificate. Write password: {}.'
                properties:
                  rotation:
                    description: rotation is any text. Changing it gives the user
                      a new password, and the old one stops working at once.
                    maxLength: 64
                    minLength: 1
                    type: string
                type: object
              permissions:
                description: |-
                  permissions are the keys that the user can read or write. They need spec.access.authentication: Enabled in the
                  EtcdCluster.
                items:
                  description: Permission is a right on all keys with a prefix.
                  properties:
                    access:
                      description: access is Read, Write or ReadWrite.
                      enum:
                      - Read
                      - Write
                      - ReadWrite
                      type: string
                    prefix:
                      description: prefix of the keys, for example /skydns/. It ends
                        with a slash.
                      maxLength: 256
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: 'a prefix must end with ''/'': /shop would also open
                          /shopping'
                        rule: self.endsWith('/')
                  required:
                  - access
                  - prefix
                  type: object
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - prefix
                x-kubernetes-list-type: map
              secrets:
                description: |-
                  secrets are the Secrets to write, in the namespace of the EtcdUser. Default: one Secret NAME-etcd with ca.crt,
                  tls.crt and tls.key, and with username and password if the user has a password.
                items:
                  description: UserSecret is a Secret that the operator writes.
                  properties:
                    data:
                      additionalProperties:
                        description: UserValue is what the operator writes under a
                          key of a Secret.
                        enum:
                        - CA
                        - Certificate
                        - PrivateKey
                        - UserName
                        - Password
                        - Endpoints
                        - Hosts
                        - ServiceURL
                        type: string
                      description: |-
                        data has the keys of the Secret, and what to write under each: CA, Certificate, PrivateKey, UserName, Password,
                        Endpoints (URLs, separated by commas), Hosts (host:port, separated by commas) or ServiceURL. Default: the keys of
                        the default Secret.
                      maxProperties: 16
                      minProperties: 1
                      type: object
                      x-kubernetes-validations:
                      - message: keys of a Secret have letters, digits, '-', '_' and
                          '.' only, and at most 253 of them
                        rule: self.all(k, size(k) <= 253 && k.matches('^[-._a-zA-Z0-9]+$'))
                    labels:
                      additionalProperties:
                        type: string
                      description: labels of the Secret, for programs that look for
                        some.
                      maxProperties: 16
                      type: object
                      x-kubernetes-validations:
                      - message: 'labels of quorate.dev, app.kubernetes.io/managed-by
                          and app.kubernetes.io/component belong to the operator:
                          remove them'
                        rule: self.all(k, !k.startsWith('quorate.dev/') && !k.contains('.quorate.dev/')
                          && !(k in ['app.kubernetes.io/managed-by', 'app.kubernetes.io/component']))
                    name:
                      description: name of the Secret. A Secret that somebody else
                        made is never changed.
                      maxLength: 253
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: the name must have lower-case letters, digits, '-'
                          and '.' only
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                      - message: 'a Secret with this name could belong to an EtcdCluster:
                          its names end in -client-tls, -client-ca and the like'
                        rule: '!self.matches(''-((peer|client)-ca|(peer|server|client|operator)-(tls|issued)|root-user)$'')'
                    type:
                      description: type of the Secret. Default Opaque.
                      enum:
                      - Opaque
                      - kubernetes.io/tls
                      - cluster.x-k8s.io/secret
                      type: string
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .data
                    message: a Secret of type kubernetes.io/tls needs the keys tls.crt
                      and tls.key
                    rule: '!has(self.type) || self.type != ''kubernetes.io/tls'' ||
                      !has(self.data) || (''tls.crt'' in self.data && ''tls.key''
                      in self.data)'
                maxItems: 8
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            required:
            - clusterName
            type: object
            x-kubernetes-validations:
            - message: set exactly one of permissions and allRights
              rule: has(self.allRights) != has(self.permissions)
            - fieldPath: .certificate.withCommonName
              message: 'a certificate without a common name names no user: add password:
                {}'
              rule: has(self.password) || !has(self.certificate) || !has(self.certificate.withCommonName)
                || self.certificate.withCommonName
            - fieldPath: .secrets
              message: 'this user has no password to write: add password: {}'
              rule: has(self.password) || !has(self.secrets) || self.secrets.all(s,
                !has(s.data) || s.data.all(k, s.data[k] != 'Password'))
            - fieldPath: .secrets
              message: 'every client needs a certificate and its key: write Certificate
                and PrivateKey into a Secret'
              rule: '!has(self.secrets) || [''Certificate'', ''PrivateKey''].all(v,
                self.secrets.exists(s, !has(s.data) || s.data.exists(k, s.data[k]
                == v)))'
            - fieldPath: .clusterName
              message: 'the cluster of a user cannot be changed, because it would
                lose its access at once: delete the EtcdUser and create it again'
              rule: self.clusterName == oldSelf.clusterName && has(self.clusterNamespace)
                == has(oldSelf.clusterNamespace) && (!has(self.clusterNamespace) ||
                self.clusterNamespace == oldSelf.clusterNamespace)
          status:
            description: status is the user as it was last observed.
            properties:
              certificateExpires:
                description: certificateExpires is when the certificate in the Secrets
                  expires.
                format: date-time
                type: string
              conditions:
                description: conditions are Ready and ActionRequired.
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
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              issuer:
                description: |-
                  issuer is what the Secrets hold, in the form of status.tls.clientsMustLoad of the EtcdCluster: by it a rotation of
                  the CA knows that they are up to date.
                properties:
                  id:
                    description: id of the CAs, and of the one that has issued the
                      certificate.
                    maxLength: 64
                    minLength: 1
                    type: string
                  since:
                    description: since is when all Secrets held them.
                    format: date-time
                    type: string
                required:
                - id
                - since
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  the status is about.
                format: int64
                type: integer
              userName:
                description: 'userName is the name of the user in etcd, and the common
                  name of the certificate: NAMESPACE.NAME.'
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
        - message: 'metadata.name must have lower-case letters, digits and ''-'' only,
            and at most 61 of them: with the namespace it becomes the common name
            of a certificate'
          rule: size(self.metadata.name) <= 61 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
        - message: 'root, client and etcd-server are names of the operator''s own
            certificates: choose another name'
          rule: '!(self.metadata.name in [''root'', ''client'', ''etcd-server''])'
    served: true
    storage: true
    subresources:
      status: {}
