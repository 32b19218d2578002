# What Cozystack's operator 0.6.0 creates for a cluster named etcd with one member, whose name is generated.
apiVersion: example.com/v1
kind: RivalMember
metadata:
  name: etcd-x7k2p
  labels: {etcd-operator.cozystack.io/cluster: etcd}
---
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {etcd-operator.cozystack.io/cluster: etcd}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: v1
kind: Service
metadata: {name: etcd-client}
spec:
  selector: {etcd-operator.cozystack.io/cluster: etcd}
  ports: [{name: client, port: 2379}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-etcd-x7k2p}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: etcd-x7k2p
  labels: {etcd-operator.cozystack.io/cluster: etcd}
spec:
  hostname: etcd-x7k2p
  subdomain: etcd
  enableServiceLinks: false
  volumes: [{name: data, persistentVolumeClaim: {claimName: data-etcd-x7k2p}}]
  securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: etcd
      image: gcr.io/etcd-development/etcd:v3.6.18
      command:
        - etcd
        - --name=etcd-x7k2p
        - --data-dir=/var/lib/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --advertise-client-urls=http://etcd-x7k2p.etcd.$(POD_NAMESPACE).svc:2379
        - --listen-metrics-urls=http://0.0.0.0:2381
      env: [{name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
      ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
      resources: {requests: {cpu: 100m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      readinessProbe: {httpGet: {path: /health, port: 2381}, periodSeconds: 5, timeoutSeconds: 5}
      volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
