apiVersion: v1
data:
  confirmed: "null"
  from: old-1
  generation: "2"
  loss: |-
    {
      "id": "fe09c4bb13fe6176",
      "clusterID": 7,
      "missing": null,
      "sources": [
        {
          "name": "archive/vault",
          "state": "Disputed",
          "clusterID": 7,
          "revision": 5,
          "rival": {
            "source": "archive/vault",
            "lineage": "one"
          },
          "lineage": "two"
        }
      ],
      "source": "archive/vault"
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
  name: demo-recovery-fe09c4bb13fe6176
  namespace: shop
