apiVersion: v1
kind: Pod
metadata:
  annotations:
    quorate.dev/applied: 7543eca2b22f1ee0
  labels:
    app.kubernetes.io/component: salvage
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    quorate.dev/helper: "true"
  name: demo-recovery-1ba808eb6dfd71e3-salvage
  namespace: shop
  ownerReferences:
  - apiVersion: quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  automountServiceAccountToken: false
  containers:
  - command:
    - /tools/quorate
    - salvage-data
    - --quorum-loss-id=1ba808eb6dfd71e3
    - --source=/source/data
    - --work=/work
    - --target=/var/lib/etcd/data
    - --cluster-id=c
    - --member-id=a
    - --last-term=4
    - --last-index=120
    - --new-name=demo-0
    - --new-peer-url=https://demo-0.demo-peers.shop.svc:2380
    - --new-token=lineage-2
    - --new-member-id=c1e3cf5da0b36a9b
    image: gcr.io/etcd-development/etcd:v3.6.16
    imagePullPolicy: IfNotPresent
    name: quorate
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
      runAsNonRoot: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /source
      name: source
      readOnly: true
    - mountPath: /var/lib/etcd
      name: data
    - mountPath: /tools
      name: tools
      readOnly: true
    - mountPath: /work
      name: work
  enableServiceLinks: false
  initContainers:
  - command:
    - /quorate
    - install
    - /tools/quorate
    image: quorate.dev/quorate:v1
    imagePullPolicy: IfNotPresent
    name: install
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
      runAsNonRoot: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /tools
      name: tools
  nodeSelector:
    kubernetes.io/os: linux
  restartPolicy: OnFailure
  securityContext:
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - name: source
    persistentVolumeClaim:
      claimName: demo-0-a
  - name: data
    persistentVolumeClaim:
      claimName: demo-0-c1e3cf5da0b36a9b
  - emptyDir: {}
    name: tools
  - emptyDir: {}
    name: work
status: {}
