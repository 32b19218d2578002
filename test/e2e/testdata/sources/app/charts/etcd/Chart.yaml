apiVersion: v2
name: etcd
description: A model of Bitnami's chart on etcd's own image, which lacks the scripts that the two hooks call.
version: 1.0.0
