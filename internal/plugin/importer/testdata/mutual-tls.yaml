# etcd's own image, with a configuration file and client certificates.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd, namespace: shop}
spec:
  replicas: 1
  serviceName: etcd
  selector: {matchLabels: {app: etcd}}
  template:
    metadata: {labels: {app: etcd}}
    spec:
      containers:
        - name: etcd
          image: registry.k8s.io/etcd:3.5.40-0@sha256:0000000000000000000000000000000000000000000000000000000000000000
          command: [etcd, --config-file, /etc/etcd/etcd.yaml, --max-txn-ops=999]
          volumeMounts:
            - {name: config, mountPath: /etc/etcd/etcd.yaml, subPath: config}
            - {name: pki, mountPath: /etc/etcd/pki}
            - {name: data, mountPath: /data}
      volumes:
        - {name: config, configMap: {name: etcd}}
        - {name: pki, secret: {secretName: etcd-pki}}
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {resources: {requests: {storage: 20Gi}}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: etcd, namespace: shop}
data:
  config: |
    data-dir: /data
    listen-client-urls: https://0.0.0.0:2379
    quota-backend-bytes: 8589934592
    auto-compaction-retention: 1.5h
    enable-grpc-gateway: false
    wal-dir:
    client-transport-security:
      cert-file: /etc/etcd/pki/server.pem
      key-file: /etc/etcd/pki/server-key.pem
      trusted-ca-file: /etc/etcd/pki/ca.crt
---
apiVersion: v1
kind: Secret
metadata: {name: etcd-pki, namespace: shop}
stringData: {ca.crt: x, server.pem: x, server-key.pem: hunter2}
---
apiVersion: v1
kind: Service
metadata: {name: etcd, namespace: shop}
spec: {clusterIP: None, selector: {app: etcd}, ports: [{port: 2379}]}
