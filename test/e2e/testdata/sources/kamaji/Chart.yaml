apiVersion: v2
name: kamaji
description: A model of the etcd in Kamaji's chart. The test issues its certificates, and enables authentication.
version: 1.0.0
