# Karmada's etcd: its data is on the node, it advertises only its Service, and its headless Service hides unready Pods.
# It requests fewer resources than the original. The test fills in $ns and $data.
apiVersion: v1
kind: Service
metadata: {name: etcd-client}
spec:
  selector: {app: etcd}
  ports: [{name: etcd-client-port, port: 2379}]
---
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec:
  clusterIP: None
  selector: {app: etcd}
  ports: [{name: client, port: 2379}, {name: server, port: 2380}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  replicas: 1
  serviceName: etcd
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app: etcd}
  template:
    metadata:
      labels: {app: etcd}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {labelSelector: {matchLabels: {app: etcd}}, topologyKey: kubernetes.io/hostname}
      tolerations: [{operator: Exists}]
      volumes:
        - {name: etcd-data, hostPath: {path: $data, type: DirectoryOrCreate}}
        - {name: server-cert, secret: {secretName: etcd-certs}}
      containers:
        - name: etcd
          image: gcr.io/etcd-development/etcd:v3.6.18
          command:
            - /usr/local/bin/etcd
            - --name
            - etcd0
            - --listen-peer-urls
            - http://0.0.0.0:2380
            - --listen-client-urls
            - https://0.0.0.0:2379
            - --listen-metrics-urls
            - http://0.0.0.0:2381
            - --advertise-client-urls
            - https://etcd-client.$ns.svc.cluster.local:2379
            - --initial-cluster
            - etcd0=http://etcd-0.etcd.$ns.svc.cluster.local:2380
            - --client-cert-auth=true
            - --cert-file=/etc/karmada/pki/server/server.pem
            - --key-file=/etc/karmada/pki/server/server-key.pem
            - --trusted-ca-file=/etc/karmada/pki/server/ca.crt
            - --data-dir=/var/lib/etcd
          ports: [{name: client, containerPort: 2379}, {name: server, containerPort: 2380}]
          resources: {requests: {cpu: 100m}}
          livenessProbe: {httpGet: {path: /livez, port: 2381}, initialDelaySeconds: 60, timeoutSeconds: 5}
          readinessProbe:
            httpGet: {path: /readyz, port: 2381}
            initialDelaySeconds: 10
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 30
          volumeMounts:
            - {name: etcd-data, mountPath: /var/lib/etcd}
            - {name: server-cert, mountPath: /etc/karmada/pki/server}
