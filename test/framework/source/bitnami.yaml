# An etcd with the names, labels, environment and probes that Bitnami's chart (12.0) gives a release named "old" by
# default. It runs etcd's own image, which has no shell, so it differs in these ways:
#   - The readiness probe calls `etcdctl endpoint health` directly instead of through a script, with the root password
#     in ETCDCTL_*. The first probe comes after 1 s instead of 60 s.
#   - The test enables authentication, which Bitnami's start script would do.
#   - The volumes are smaller, and there are no resource limits.
apiVersion: v1
kind: Secret
metadata:
  name: old-etcd
stringData:
  etcd-root-password: {{.Password}}
---
apiVersion: v1
kind: Secret
metadata:
  name: old-etcd-jwt-token
data:
  jwt-token.pem: {{.TokenKey}}
---
apiVersion: v1
kind: Service
metadata:
  name: old-etcd
  labels: &labels
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: old
    app.kubernetes.io/component: etcd
spec:
  selector: *labels
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
---
apiVersion: v1
kind: Service
metadata:
  name: old-etcd-headless
  labels: &labels
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: old
    app.kubernetes.io/component: etcd
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: *labels
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: old-etcd
spec:
  minAvailable: 51%
  selector:
    matchLabels:
      app.kubernetes.io/name: etcd
      app.kubernetes.io/instance: old
      app.kubernetes.io/component: etcd
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: old-etcd
  labels: &labels
    app.kubernetes.io/name: etcd
    app.kubernetes.io/instance: old
    app.kubernetes.io/component: etcd
spec:
  replicas: {{.Replicas}}
  serviceName: old-etcd-headless
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
      securityContext:
        fsGroup: 1001
      containers:
        - name: etcd
          image: {{.Image}}
          imagePullPolicy: IfNotPresent
          securityContext:
            runAsUser: 1001
            runAsGroup: 1001
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          env:
            - {name: BITNAMI_DEBUG, value: "false"}
            - {name: MY_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: MY_STS_NAME, value: old-etcd}
            - {name: ETCD_ON_K8S, value: "yes"}
            - {name: ETCD_START_FROM_SNAPSHOT, value: "no"}
            - {name: ETCD_DISASTER_RECOVERY, value: "no"}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_LOG_LEVEL, value: info}
            - {name: ALLOW_NONE_AUTHENTICATION, value: "no"}
            - {name: ETCD_ROOT_PASSWORD_FILE, value: /opt/bitnami/etcd/secrets/etcd-root-password}
            - name: ETCD_AUTH_TOKEN
              value: jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=RS256,ttl=10m
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(MY_POD_NAME).old-etcd-headless.{{.Namespace}}.svc.cluster.local:2379,http://old-etcd.{{.Namespace}}.svc.cluster.local:2379
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - name: ETCD_INITIAL_ADVERTISE_PEER_URLS
              value: http://$(MY_POD_NAME).old-etcd-headless.{{.Namespace}}.svc.cluster.local:2380
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s}
            - {name: ETCD_INITIAL_CLUSTER, value: "{{.InitialCluster}}"}
            - {name: ETCD_CLUSTER_DOMAIN, value: old-etcd-headless.{{.Namespace}}.svc.cluster.local}
            - {name: ETCDCTL_USER, value: root}
            - {name: ETCDCTL_PASSWORD, valueFrom: {secretKeyRef: {name: old-etcd, key: etcd-root-password}}}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          livenessProbe:
            {{- if .HasLivez}}
            httpGet: {path: /livez, port: 2379}
            {{- else}}
            exec: {command: [etcdctl, endpoint, health]}
            {{- end}}
            initialDelaySeconds: 60
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 5
          readinessProbe:
            exec: {command: [etcdctl, endpoint, health]}
            initialDelaySeconds: 1
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 5
          volumeMounts:
            - {name: data, mountPath: /bitnami/etcd}
            - {name: etcd-jwt-token, mountPath: /opt/bitnami/etcd/certs/token/, readOnly: true}
            - {name: etcd-secrets, mountPath: /opt/bitnami/etcd/secrets}
      volumes:
        - name: etcd-jwt-token
          secret: {secretName: old-etcd-jwt-token, defaultMode: 256}
        - name: etcd-secrets
          projected:
            sources:
              - secret: {name: old-etcd}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
