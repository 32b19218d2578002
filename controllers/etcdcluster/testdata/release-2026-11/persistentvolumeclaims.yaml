apiVersion: v1
items:
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      pv.kubernetes.io/bind-completed: "yes"
      pv.kubernetes.io/bound-by-controller: "yes"
      quorate.dev/cluster-id: 574d51c1cdda678a
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.recorded.svc:2380,demo-1=https://demo-1.demo-peers.recorded.svc:2380,demo-2=https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/member-id: ee323888118703da
      quorate.dev/node: worker-2
      quorate.dev/peer-url: https://demo-0.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pvc-c31706fd-81de-4fc5-b2da-47f6188baea3
      volume.beta.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
      volume.kubernetes.io/selected-node: worker-2
      volume.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
    creationTimestamp: "2026-11-22T04:09:57Z"
    finalizers:
    - kubernetes.io/pvc-protection
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-0
    name: demo-0-ee323888118703da
    namespace: recorded
    resourceVersion: "824"
    uid: c31706fd-81de-4fc5-b2da-47f6188baea3
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 1Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pvc-c31706fd-81de-4fc5-b2da-47f6188baea3
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 1Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      pv.kubernetes.io/bind-completed: "yes"
      pv.kubernetes.io/bound-by-controller: "yes"
      quorate.dev/cluster-id: 574d51c1cdda678a
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.recorded.svc:2380,demo-1=https://demo-1.demo-peers.recorded.svc:2380,demo-2=https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/member-id: 4163c1c75a6debe5
      quorate.dev/node: worker-1
      quorate.dev/peer-url: https://demo-1.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pvc-9260157c-c3a3-432a-ad8a-d2007f22508a
      volume.beta.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
      volume.kubernetes.io/selected-node: worker-1
      volume.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
    creationTimestamp: "2026-11-22T04:09:57Z"
    finalizers:
    - kubernetes.io/pvc-protection
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-1
    name: demo-1-4163c1c75a6debe5
    namespace: recorded
    resourceVersion: "828"
    uid: 9260157c-c3a3-432a-ad8a-d2007f22508a
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 1Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pvc-9260157c-c3a3-432a-ad8a-d2007f22508a
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 1Gi
    phase: Bound
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      pv.kubernetes.io/bind-completed: "yes"
      pv.kubernetes.io/bound-by-controller: "yes"
      quorate.dev/cluster-id: 574d51c1cdda678a
      quorate.dev/generation: "1"
      quorate.dev/initial-cluster: demo-0=https://demo-0.demo-peers.recorded.svc:2380,demo-1=https://demo-1.demo-peers.recorded.svc:2380,demo-2=https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/member-id: 2c27d18e2e674dfd
      quorate.dev/node: worker-3
      quorate.dev/peer-url: https://demo-2.demo-peers.recorded.svc:2380
      quorate.dev/size: "3"
      quorate.dev/started: "true"
      quorate.dev/token: c58de1e3-7500-46d9-bd01-8b5da7f752ac-1
      quorate.dev/version: 3.6.16
      quorate.dev/volume-name: pvc-f4057fb7-b8a9-4dae-8976-3b04ffe1069a
      volume.beta.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
      volume.kubernetes.io/selected-node: worker-3
      volume.kubernetes.io/storage-provisioner: quorate.dev/local-xfs
    creationTimestamp: "2026-11-22T04:09:57Z"
    finalizers:
    - kubernetes.io/pvc-protection
    labels:
      app.kubernetes.io/component: volume
      app.kubernetes.io/instance: demo
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/name: etcd
      quorate.dev/cluster: demo
      quorate.dev/member: demo-2
    name: demo-2-2c27d18e2e674dfd
    namespace: recorded
    resourceVersion: "830"
    uid: f4057fb7-b8a9-4dae-8976-3b04ffe1069a
  spec:
    accessModes:
    - ReadWriteOnce
    resources:
      requests:
        storage: 1Gi
    storageClassName: standard
    volumeMode: Filesystem
    volumeName: pvc-f4057fb7-b8a9-4dae-8976-3b04ffe1069a
  status:
    accessModes:
    - ReadWriteOnce
    capacity:
      storage: 1Gi
    phase: Bound
kind: List
metadata:
  resourceVersion: ""
