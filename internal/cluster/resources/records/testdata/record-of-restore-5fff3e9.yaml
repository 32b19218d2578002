apiVersion: v1
data:
  confirmed: "null"
  from: lineage-1
  generation: "2"
  loss: |-
    {
      "id": "493082523ce344c6",
      "clusterID": 14841639068965178418,
      "missing": null,
      "restore": {
        "asked": {
          "from": {
            "archiveName": "demo"
          },
          "to": {
            "backupName": "before-upgrade"
          },
          "replaces": "cdf818194e3a8c32"
        },
        "archive": {
          "destination": {
            "s3": {
              "bucket": "backups"
            }
          },
          "folder": "shop/demo"
        },
        "lineage": "20261222-114804-c3f02288"
      }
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
  name: demo-recovery-493082523ce344c6
  namespace: shop
