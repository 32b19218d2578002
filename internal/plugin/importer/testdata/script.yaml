# A shell script around etcd 3.4, with settings from a ConfigMap and a Secret.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv, namespace: shop}
spec:
  replicas: 4
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv, tier: data}}
    spec:
      nodeSelector: {disk: ssd}
      priorityClassName: important
      tolerations: [{key: dedicated, operator: Exists}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: kv}}}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: kv}}}
      containers:
        - {name: exporter, image: example.com/exporter:1.2}
        - name: server
          image: registry.example.com:5000/coreos/etcd:v3.4.23
          ports: [{name: grpc, containerPort: 4001}]
          envFrom: [{configMapRef: {name: kv-settings}}, {secretRef: {name: kv-private}}]
          env:
            - {name: GOMAXPROCS, value: "2"}
            - {name: ETCD_ROOT_PASSWORD, value: hunter2}
          command:
            - /bin/sh
            - -ec
            - |
              # Don't start etcd --snapshot-count=5 here.
              PEERS=$(for i in 0 1 2 3; do printf '%s,' "kv-$i=http://kv-$i.kv:2380"; done)
              TUNING="--heartbeat-interval 200 --election-timeout=2000"
              export ETCD_MAX_TXN_OPS=512
              if [ -d /var/run/etcd/default.etcd ]; then echo "restarting etcd"; fi
              exec /usr/local/bin/etcd --name ${HOSTNAME} \
                --listen-client-urls http://0.0.0.0:4001,http://127.0.0.1:2379 \
                --advertise-client-urls "http://$(hostname).kv:4001" \
                --initial-cluster "${PEERS%,}" --data-dir /var/run/etcd/default.etcd \
                --quota-backend-bytes=${QUOTA:-1073741824} --max-request-bytes=$((4 * 1024 * 1024)) \
                --experimental-watch-progress-notify-interval=5s --enable-v2 --cors '*' $TUNING 2>&1
          readinessProbe: {httpGet: {path: /health, port: 4001}}
          livenessProbe: {httpGet: {path: /health, port: 4001}}
          volumeMounts: [{name: state, mountPath: /var/run/etcd}, {name: dumps, mountPath: /dumps}]
  volumeClaimTemplates:
    - {metadata: {name: dumps}, spec: {resources: {requests: {storage: 50Gi}}}}
    - {metadata: {name: state}, spec: {storageClassName: fast, resources: {requests: {storage: 4Gi}}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kv-settings, namespace: shop}
data: {ETCD_AUTO_COMPACTION_RETENTION: "8", ETCD_SNAPSHOT_COUNT: "50"}
---
apiVersion: v1
kind: Secret
metadata: {name: kv-private, namespace: shop}
stringData: {ETCD_BCRYPT_COST: hunter2}
---
apiVersion: v1
kind: Service
metadata: {name: kv, namespace: shop}
spec: {clusterIP: None, selector: {app: kv}, ports: [{port: 2380}]}
---
apiVersion: v1
kind: Service
metadata: {name: kv-quorate-client, namespace: shop}
spec: {type: LoadBalancer, selector: {tier: data}, ports: [{port: 2379, targetPort: grpc}]}
---
apiVersion: v1
kind: Service
metadata: {name: kv-metrics, namespace: shop}
spec: {selector: {app: kv}, ports: [{port: 9100}]}
