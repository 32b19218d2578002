apiVersion: v1
data:
  confirmed: "null"
  from: lineage-1
  generation: "2"
  loss: |-
    {
      "id": "41bfdbf7dc941c69",
      "clusterID": 14841639068965178418,
      "missing": null,
      "restore": {
        "asked": {},
        "archive": {},
        "adopt": {
          "endpoints": [
            "http://old:2379"
          ],
          "clientSecret": {
            "name": "old",
            "passwordKey": "etcd-root-password"
          }
        }
      }
    }
  size: "1"
  to: other-2
  version: 3.6.16
immutable: true
kind: ConfigMap
metadata:
  annotations:
    quorate.dev/take-over: '{"trial":{"clusterID":2748,"version":"3.5.9","size":1048576,"revision":40,"authRevision":7,"authentication":true,"shortestLease":15,"members":[{"name":"old-0","url":"http://old-0.old:2379"}],"took":2000000000,"unreached":[1],"largestValue":5009,"quota":2147483648,"hosts":["old"],"issuers":["ab12"],"advertised":["http://old:2379"],"unresolved":true,"omitted":1,"keys":12,"at":"2026-11-21T12:00:00Z"},"fence":18346785272605179905,"fencedAt":"2026-11-21T12:05:00Z","copy":{"clusterID":2748,"version":"3.5.9","size":1048576,"revision":40,"authRevision":7,"authentication":true,"shortestLease":15,"members":[{"name":"old-0","url":"http://old-0.old:2379"}],"took":2000000000,"fenced":true,"fencedAt":"2026-11-21T12:05:00Z"},"return":{"at":"2026-11-21T13:00:00Z","generation":3},"rolledBack":true,"resumed":true}'
  name: demo-recovery-41bfdbf7dc941c69
  namespace: shop
