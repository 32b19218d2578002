apiVersion: v1
data:
  confirmed: '["demo-1"]'
  from: lineage-1
  generation: "2"
  loss: |-
    {
      "id": "1ba808eb6dfd71e3",
      "clusterID": 12,
      "survivors": [
        {
          "name": "demo-0",
          "memberID": 10,
          "volume": "demo-0-a",
          "volumeUID": "u",
          "version": "3.6.16",
          "lastTerm": 4,
          "lastIndex": 120,
          "commit": 119
        }
      ],
      "missing": [
        {
          "name": "demo-1",
          "memberID": 11,
          "why": "its volume is gone"
        }
      ],
      "chosen": 10
    }
  size: "1"
  to: other-2
  version: 3.6.16
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: recovery
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    quorate.dev/cluster: demo
  name: demo-recovery-1ba808eb6dfd71e3
  namespace: shop
