# A value that has nothing to do with etcd.
note: ""
kamaji-etcd: {deploy: true}
image: gcr.io/etcd-development/etcd:v3.6.18
