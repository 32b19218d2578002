apiVersion: v1
kind: Pod
metadata:
  labels:
    app.kubernetes.io/component: archive-list
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/backup-storage: "true"
    quorate.dev/helper: "true"
  name: list-1
  namespace: shop
spec:
  activeDeadlineSeconds: 600
  automountServiceAccountToken: false
  containers:
  - command:
    - /quorate-archive
    - list
    - --destination={"s3":{"bucket":"backups","credentialsSecret":{"name":"s3"}}}
    - --folder=shop/demo
    - -o=json
    - --credentials=/credentials
    - --identity=/identity/identity
    envFrom:
    - secretRef:
        name: s3
    image: quorate:dev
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
    - mountPath: /credentials
      name: store-credentials
      readOnly: true
    - mountPath: /identity
      name: identity
      readOnly: true
  enableServiceLinks: false
  nodeSelector:
    kubernetes.io/os: linux
  restartPolicy: Never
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
  - name: store-credentials
    secret:
      defaultMode: 288
      optional: true
      secretName: s3
  - name: identity
    secret:
      defaultMode: 288
      secretName: age
status: {}
