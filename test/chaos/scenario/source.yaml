# A hand-written etcd, as many people run it: three members in plain text, with a static member list.
apiVersion: v1
kind: Service
metadata: {name: old-peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: old}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: v1
kind: Service
metadata: {name: old}
spec:
  selector: {app: old}
  ports:
    - {name: client, port: 2379}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old}
spec:
  replicas: 3
  serviceName: old-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: old}
  template:
    metadata:
      labels: {app: old}
    spec:
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: etcd
          image: IMAGE
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/var/lib/etcd/data
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-client-urls=http://0.0.0.0:2379
            - --initial-advertise-peer-urls=http://$(POD).$(PEERS):2380
            - --advertise-client-urls=http://$(POD).$(PEERS):2379
            - --initial-cluster=old-0=http://old-0.$(PEERS):2380,old-1=http://old-1.$(PEERS):2380,old-2=http://old-2.$(PEERS):2380
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: PEERS, value: old-peers.$(NAMESPACE).svc}
          readinessProbe:
            tcpSocket: {port: 2379}
            periodSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 512Mi}}
