apiVersion: v1
data:
  confirmed: "null"
  from: old-1
  generation: "2"
  loss: |-
    {
      "id": "34cc123e80b85a4d",
      "clusterID": 7,
      "survivors": [
        {
          "name": "demo-0",
          "memberID": 1,
          "volume": "demo-0-1",
          "volumeUID": "uid-demo-0",
          "version": "",
          "lastTerm": 3,
          "lastIndex": 12,
          "commit": 0,
          "rebound": true
        },
        {
          "name": "demo-1",
          "memberID": 2,
          "volume": "demo-1-1",
          "volumeUID": "uid-demo-1",
          "version": "",
          "lastTerm": 3,
          "lastIndex": 12,
          "commit": 0,
          "rebound": true
        },
        {
          "name": "demo-2",
          "memberID": 3,
          "volume": "demo-2-1",
          "volumeUID": "uid-demo-2",
          "version": "",
          "lastTerm": 3,
          "lastIndex": 12,
          "commit": 0,
          "rebound": true
        }
      ],
      "missing": null,
      "chosen": 1,
      "sources": [
        {
          "name": "demo-0",
          "state": "Good",
          "clusterID": 7,
          "revision": 3,
          "keys": 2,
          "content": "3-2-00000001",
          "volume": {
            "name": "demo-0",
            "memberID": 1,
            "volume": "demo-0-1",
            "volumeUID": "uid-demo-0",
            "version": "",
            "lastTerm": 3,
            "lastIndex": 12,
            "commit": 0,
            "rebound": true
          }
        },
        {
          "name": "demo-1",
          "state": "Good",
          "clusterID": 7,
          "revision": 3,
          "keys": 2,
          "content": "3-2-00000001",
          "volume": {
            "name": "demo-1",
            "memberID": 2,
            "volume": "demo-1-1",
            "volumeUID": "uid-demo-1",
            "version": "",
            "lastTerm": 3,
            "lastIndex": 12,
            "commit": 0,
            "rebound": true
          }
        },
        {
          "name": "demo-2",
          "state": "Good",
          "clusterID": 7,
          "revision": 3,
          "keys": 2,
          "content": "3-2-00000001",
          "volume": {
            "name": "demo-2",
            "memberID": 3,
            "volume": "demo-2-1",
            "volumeUID": "uid-demo-2",
            "version": "",
            "lastTerm": 3,
            "lastIndex": 12,
            "commit": 0,
            "rebound": true
          }
        },
        {
          "name": "archive/vault",
          "state": "Contradicted",
          "checked": "contradicted by demo-0 and demo-1 and demo-2",
          "clusterID": 7,
          "revision": 22,
          "keys": 21,
          "content": "22-21-00000002",
          "archive": {
            "folder": "shop/vault"
          },
          "lineage": "one"
        }
      ],
      "source": "demo-0"
    }
  size: "1"
  to: new-2
  version: 3.6.16
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: recovery
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
  name: demo-recovery-34cc123e80b85a4d
  namespace: shop
