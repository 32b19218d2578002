# An operator's Pods without a StatefulSet, with the limits that Vitess sets.
apiVersion: v1
kind: Pod
metadata:
  name: topo-1
  namespace: shop
  labels: {lockserver: topo, index: "1"}
  annotations: {cni.projectcalico.org/podIP: 10.0.0.1/32}
  ownerReferences: [{apiVersion: example.com/v1, kind: Lockserver, name: topo, uid: "1", controller: true}]
spec:
  hostname: topo-1
  subdomain: topo-peer
  nodeName: node-1
  tolerations:
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
    - {operator: Exists}
  containers:
    - name: etcd
      image: quay.io/coreos/etcd:v3.5.17
      command: [/usr/local/bin/etcd]
      env:
        - {name: ETCD_DATA_DIR, value: /var/etcd}
        - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
        - {name: ETCD_MAX_REQUEST_BYTES, value: "8388608"}
        - {name: ETCD_QUOTA_BACKEND_BYTES, value: "8589934592"}
        - {name: ETCD_SNAPSHOT_COUNT, value: "10000"}
      volumeMounts: [{name: data, mountPath: /var/etcd}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: topo-1}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: topo-2
  namespace: shop
  labels: {lockserver: topo, index: "2"}
  annotations: {cni.projectcalico.org/podIP: 10.0.0.2/32}
  ownerReferences: [{apiVersion: example.com/v1, kind: Lockserver, name: topo, uid: "1", controller: true}]
spec:
  hostname: topo-2
  subdomain: topo-peer
  nodeName: node-2
  tolerations:
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
    - {operator: Exists}
  containers:
    - name: etcd
      image: quay.io/coreos/etcd:v3.5.17
      command: [/usr/local/bin/etcd]
      env:
        - {name: ETCD_DATA_DIR, value: /var/etcd}
        - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
        - {name: ETCD_MAX_REQUEST_BYTES, value: "8388608"}
        - {name: ETCD_QUOTA_BACKEND_BYTES, value: "8589934592"}
        - {name: ETCD_SNAPSHOT_COUNT, value: "10000"}
      volumeMounts: [{name: data, mountPath: /var/etcd}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: topo-2}}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: topo-1, namespace: shop}
spec: {storageClassName: fast, resources: {requests: {storage: 8Gi}}}
---
apiVersion: v1
kind: Service
metadata:
  name: topo-client
  namespace: shop
  ownerReferences: [{apiVersion: example.com/v1, kind: Lockserver, name: topo, uid: "1", controller: true}]
spec: {selector: {lockserver: topo}, ports: [{port: 2379}]}
---
apiVersion: v1
kind: Service
metadata: {name: topo-peer, namespace: shop}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {lockserver: topo}, ports: [{port: 2380}]}
