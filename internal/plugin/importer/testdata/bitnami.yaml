# The names, environment and probes that Bitnami's chart uses by default, with three members and compaction.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-etcd
  namespace: shop
  labels: {app.kubernetes.io/version: 3.6.4}
  annotations: {meta.helm.sh/release-name: shop}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  serviceName: shop-etcd-headless
  selector:
    matchLabels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: shop, app.kubernetes.io/component: etcd}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: etcd
        app.kubernetes.io/instance: shop
        app.kubernetes.io/component: etcd
        helm.sh/chart: etcd-12.0.18
        team: checkout
      annotations: {checksum/token-secret: 5e1f, prometheus.io/scrape: "true", prometheus.io/port: "2379"}
    spec:
      schedulerName: default-scheduler
      terminationGracePeriodSeconds: 30
      securityContext: {fsGroup: 1001}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: shop}}
      containers:
        - name: etcd
          image: docker.io/bitnami/etcd:3.6.4-debian-12-r3
          env:
            - {name: BITNAMI_DEBUG, value: "false"}
            - {name: MY_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_ON_K8S, value: "yes"}
            - {name: ETCD_START_FROM_SNAPSHOT, value: "no"}
            - {name: ETCD_DISASTER_RECOVERY, value: "no"}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_LOG_LEVEL, value: info}
            - {name: ALLOW_NONE_AUTHENTICATION, value: "no"}
            - {name: ETCD_ROOT_PASSWORD_FILE, value: /opt/bitnami/etcd/secrets/etcd-root-password}
            - {name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=RS256,ttl=10m"}
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(MY_POD_NAME).shop-etcd-headless.shop.svc.cluster.local:2379,http://shop-etcd.shop.svc.cluster.local:2379
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_AUTO_COMPACTION_MODE, value: revision}
            - {name: ETCD_AUTO_COMPACTION_RETENTION, value: "1000"}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s}
            - {name: ETCD_CLUSTER_DOMAIN, value: shop-etcd-headless.shop.svc.cluster.local}
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          livenessProbe: {httpGet: {path: /livez, port: 2379}, periodSeconds: 30, failureThreshold: 5}
          readinessProbe: {exec: {command: [/opt/bitnami/scripts/etcd/healthcheck.sh]}, periodSeconds: 10, failureThreshold: 5}
          resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {cpu: 375m, memory: 384Mi}}
          volumeMounts:
            - {name: empty-dir, mountPath: /opt/bitnami/etcd/conf/, subPath: app-conf-dir}
            - {name: data, mountPath: /bitnami/etcd}
            - {name: etcd-secrets, mountPath: /opt/bitnami/etcd/secrets}
      volumes:
        - {name: empty-dir, emptyDir: {}}
        - {name: etcd-secrets, projected: {sources: [{secret: {name: shop-etcd}}]}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {resources: {requests: {storage: 8Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: shop-etcd, namespace: shop}
spec:
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: shop, app.kubernetes.io/component: etcd}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
---
apiVersion: v1
kind: Service
metadata: {name: shop-etcd-headless, namespace: shop}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: shop, app.kubernetes.io/component: etcd}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
---
apiVersion: v1
kind: Service
metadata: {name: storefront, namespace: shop}
spec:
  selector: {app.kubernetes.io/name: storefront}
  ports: [{port: 2379}]
---
apiVersion: v1
kind: Secret
metadata: {name: shop-etcd, namespace: shop}
stringData: {etcd-root-password: hunter2}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-shop-etcd-1, namespace: shop}
spec: {resources: {requests: {storage: 12Gi}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: shop-etcd, namespace: shop}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: etcd}}
  policyTypes: [Ingress]
  ingress: [{ports: [{port: 2379}, {port: 2380}], from: [{podSelector: {matchLabels: {shop-etcd-client: "true"}}}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: checkout, namespace: shop}
spec:
  podSelector: {matchLabels: {app: checkout}}
  policyTypes: [Egress]
  egress: [{to: [{podSelector: {matchLabels: {app.kubernetes.io/instance: shop}}}]}]
