apiVersion: v2
name: kamaji-etcd
description: A model of Clastix's chart with one member. The test does what its installation hooks do.
version: 1.0.0
