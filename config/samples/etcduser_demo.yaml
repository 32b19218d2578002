# Creates the Secret dns-etcd with a client certificate for the cluster demo. The EtcdCluster must allow it with
# spec.access.users: [{allRights: true}]. See docs/operate/connect.md.
apiVersion: quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: dns
spec:
  clusterName: demo
  allRights: true
