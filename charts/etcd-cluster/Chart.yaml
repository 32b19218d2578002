apiVersion: v2
name: etcd-cluster
description: An etcd cluster with its backups and users, run by the Quorate operator
type: application
# Placeholders: `make dist VERSION=v0.2.0` sets both to the operator's version when it packages the chart.
version: 0.0.0
appVersion: dev
keywords: [etcd, database, key-value, high-availability, backup]
home: https://github.com/quorate/quorate
sources: [https://github.com/quorate/quorate]
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/prerelease: "true"
