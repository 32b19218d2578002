# A value that has nothing to do with etcd.
note: ""
datastore: {annotations: {}}
image: gcr.io/etcd-development/etcd:v3.6.18
