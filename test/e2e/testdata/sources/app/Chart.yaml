apiVersion: v2
name: app
description: A model of an application's chart with Bitnami's etcd as a subchart, such as Milvus's or APISIX's.
version: 1.0.0
dependencies:
  - {name: etcd, version: 1.0.0, condition: etcd.enabled}
