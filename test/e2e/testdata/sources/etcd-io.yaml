# What etcd-io's operator 0.3.0 creates for member $n of a cluster named etcd, with three members and volumes.
apiVersion: v1
kind: Service
metadata:
  name: etcd
  labels: {app: etcd, controller: etcd}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: etcd, controller: etcd}
---
apiVersion: example.com/v1
kind: RivalMember
metadata:
  name: etcd-$n
  labels: {operator.etcd.io/cluster: etcd}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcd-data-etcd-$n
  labels: {operator.etcd.io/cluster: etcd}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: etcd-$n
  labels: {app: etcd, controller: etcd}
spec:
  hostname: etcd-$n
  subdomain: etcd
  enableServiceLinks: false
  volumes: [{name: etcd-data, persistentVolumeClaim: {claimName: etcd-data-etcd-$n}}]
  securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: etcd
      image: gcr.io/etcd-development/etcd:v3.6.18
      command: [/usr/local/bin/etcd]
      args:
        - --name=$(POD_NAME)
        - --listen-peer-urls=http://0.0.0.0:2380
        - --listen-client-urls=http://0.0.0.0:2379
        - --initial-advertise-peer-urls=http://$(POD_NAME).etcd.$(POD_NAMESPACE).svc:2380
        - --advertise-client-urls=http://$(POD_NAME).etcd.$(POD_NAMESPACE).svc:2379
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: ETCD_INITIAL_CLUSTER_STATE, value: new}
        - name: ETCD_INITIAL_CLUSTER
          value: "etcd-0=http://etcd-0.etcd.$ns.svc:2380,etcd-1=http://etcd-1.etcd.$ns.svc:2380,etcd-2=http://etcd-2.etcd.$ns.svc:2380"
        - {name: ETCD_DATA_DIR, value: /var/lib/etcd}
      ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
      resources: {requests: {cpu: 100m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: etcd-data, mountPath: /var/lib/etcd}]
