application: milvus
etcd: {version: 8.12.0, replicaCount: 3, removeMemberOnContainerTermination: true}
