# What etcd-io's operator 0.2.0 creates for a cluster named etcd with one member and a volume.
apiVersion: v1
kind: ConfigMap
metadata: {name: etcd-state}
data: {ETCD_DATA_DIR: /var/lib/etcd}
---
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec:
  clusterIP: None
  selector: {app: etcd, controller: etcd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  replicas: 1
  serviceName: etcd
  selector:
    matchLabels: {app: etcd, controller: etcd}
  template:
    metadata:
      labels: {app: etcd, controller: etcd}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: gcr.io/etcd-development/etcd:v3.6.18
          command: [/usr/local/bin/etcd]
          args:
            - --name=$(POD_NAME)
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).etcd.$(POD_NAMESPACE).svc.cluster.local:2379
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          envFrom: [{configMapRef: {name: etcd-state}}]
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: etcd-data, mountPath: /var/lib/etcd}]
      enableServiceLinks: false
  volumeClaimTemplates:
    - metadata: {name: etcd-data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
