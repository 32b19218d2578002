# An on-demand backup of the cluster demo. It can be restored until you delete this object.
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: before-upgrade
spec:
  archiveName: demo
