# milvus or apisix: whose way to configure its clients is modeled.
application: ""
# A value that has nothing to do with etcd.
note: ""
etcd:
  enabled: true
externalEtcd:
  # Milvus's settings.
  enabled: false
  endpoints: []
  # APISIX's settings.
  host: []
  user: root
