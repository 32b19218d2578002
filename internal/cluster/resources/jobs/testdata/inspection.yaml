apiVersion: v1
kind: Pod
metadata:
  annotations:
    quorate.dev/applied: bfa90cd7453726b2
    quorate.dev/volume-uid: uid-claim
  labels:
    app.kubernetes.io/component: inspection
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
    quorate.dev/helper: "true"
  name: demo-0-a-inspect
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
    - inspect-data
    - --data-dir=/source/data
    - --work=/work
    image: gcr.io/etcd-development/etcd:v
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
  nodeName: node-1
  restartPolicy: OnFailure
  securityContext:
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  terminationGracePeriodSeconds: 0
  volumes:
  - name: source
    persistentVolumeClaim:
      claimName: demo-0-a
  - emptyDir: {}
    name: tools
  - emptyDir: {}
    name: work
status: {}
