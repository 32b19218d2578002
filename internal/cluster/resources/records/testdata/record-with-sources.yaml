apiVersion: v1
data:
  confirmed: "null"
  from: old-1
  generation: "2"
  loss: |-
    {
      "id": "b6aada815dddfd6b",
      "clusterID": 7,
      "survivors": [
        {
          "name": "demo-0",
          "memberID": 1,
          "volume": "demo-0-1",
          "volumeUID": "uid",
          "version": "",
          "lastTerm": 2,
          "lastIndex": 9,
          "commit": 0,
          "unstartable": true
        }
      ],
      "missing": null,
      "sources": [
        {
          "name": "demo-0",
          "state": "Failed",
          "reason": "it failed",
          "clusterID": 7,
          "revision": 6,
          "volume": {
            "name": "demo-0",
            "memberID": 1,
            "volume": "demo-0-1",
            "volumeUID": "uid",
            "version": "",
            "lastTerm": 2,
            "lastIndex": 9,
            "commit": 0,
            "unstartable": true
          }
        },
        {
          "name": "archive/vault",
          "state": "Good",
          "checked": "not checked",
          "clusterID": 7,
          "revision": 5,
          "keys": 4,
          "leased": 1,
          "content": "5-4-00000001",
          "time": "2001-09-09T01:46:40Z",
          "reached": 8,
          "archive": {
            "folder": "shop/vault"
          },
          "lineage": "one"
        }
      ],
      "source": "archive/vault",
      "dropLeasedKeys": true,
      "insteadOf": "failed-2"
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
  name: demo-recovery-b6aada815dddfd6b
  namespace: shop
