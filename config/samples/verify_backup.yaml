# Proves every day that a second site can restore the backups of another Kubernetes cluster. It needs no operator, and
# writes nothing to the storage. docs/operate/second-site.md creates the ConfigMap and the two Secrets.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: verify-backup
spec:
  schedule: "30 5 * * *"
  timeZone: UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2 # replication can deliver an object before the one that precedes it
      activeDeadlineSeconds: 21600 # a run that hangs must not block the next one
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false # etcd would read the variables of a Service named etcd as its flags
          nodeSelector:
            kubernetes.io/os: linux
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532 # on OpenShift, remove this line and the next
            fsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          initContainers:
            - name: install
              image: quorate.dev/quorate:dev # your operator's image
              command: [/quorate, install, /tools/quorate-archive, /quorate-archive]
              resources:
                requests: {cpu: 100m, memory: 256Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - {name: tools, mountPath: /tools}
          containers:
            - name: verify
              image: gcr.io/etcd-development/etcd:v3.7.5 # the cluster's version
              command:
                - /tools/quorate-archive
                - verify
                - --max-age=15m
                - --destination=$(destination)
                - --folder=$(folder)
                - --credentials=/credentials
                - --identity=/identity/identity # without encryption, remove this line
                - --work=/work
              envFrom:
                - configMapRef:
                    name: verify-backup
              resources:
                requests: {cpu: 100m, memory: 256Mi} # a large database needs as much memory as a member
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              terminationMessagePolicy: FallbackToLogsOnError
              volumeMounts:
                - {name: tools, mountPath: /tools, readOnly: true}
                - {name: credentials, mountPath: /credentials, readOnly: true}
                - {name: identity, mountPath: /identity, readOnly: true}
                - {name: work, mountPath: /work}
          volumes:
            - name: tools
              emptyDir: {}
            - name: work # three times the size of the database
              emptyDir: {}
            - name: credentials
              secret:
                secretName: s3-read-only
            - name: identity
              secret:
                secretName: backup-key
                optional: true
