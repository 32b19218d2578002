# TLS without client certificates, an image without a version, and no volume.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache, namespace: shop}
spec:
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers:
        - name: etcd
          image: example.com/etcd:latest
          args: [--cert-file=/tls/tls.crt, --key-file=/tls/tls.key, "--listen-client-urls=https://[::]:2379", --data-dir=/data]
          volumeMounts: [{name: tls, mountPath: /tls}, {name: data, mountPath: /data}]
      volumes: [{name: tls, secret: {secretName: cache-tls}}, {name: data, emptyDir: {}}]
---
apiVersion: v1
kind: Secret
metadata: {name: cache-tls, namespace: shop}
stringData: {ca.crt: x, tls.crt: x, tls.key: hunter2}
---
apiVersion: v1
kind: Service
metadata: {name: cache, namespace: shop}
spec: {selector: {app: cache}, ports: [{port: 443, targetPort: 2379}]}
