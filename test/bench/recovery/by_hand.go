package main

import (
	"context"
	"errors"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

const (
	restrictedPod = `
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}`
	restrictedContainer = `
    image: "%[1]s"
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}`

	savePod = `
apiVersion: v1
kind: Pod
metadata: {name: save}
spec:` + restrictedPod + `
  volumes:
  - {name: snapshot, persistentVolumeClaim: {claimName: snapshot}}
  - {name: tls, secret: {secretName: demo-client-tls}}
  containers:
  - name: save` + restrictedContainer + `
    command: [etcdctl, "--endpoints=https://demo-client.%[2]s.svc:2379", --dial-timeout=30s, --cacert=/tls/ca.crt,
      --cert=/tls/tls.crt, --key=/tls/tls.key, snapshot, save, /snapshot/demo.db]
    volumeMounts: [{name: snapshot, mountPath: /snapshot}, {name: tls, mountPath: /tls}]
`
	restorePod = `
apiVersion: v1
kind: Pod
metadata: {name: by-hand}
spec:` + restrictedPod + `
  volumes:
  - {name: snapshot, persistentVolumeClaim: {claimName: snapshot}}
  - {name: data, persistentVolumeClaim: {claimName: by-hand}}
  initContainers:
  - name: restore` + restrictedContainer + `
    command: [etcdutl, snapshot, restore, /snapshot/demo.db, --data-dir=/data/etcd, --bump-revision=1000000000,
      --mark-compacted]
    volumeMounts: [{name: snapshot, mountPath: /snapshot}, {name: data, mountPath: /data}]
  containers:
  - name: etcd` + restrictedContainer + `
    command: [etcd, --data-dir=/data/etcd, --quota-backend-bytes=17179869184,
      "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://by-hand:2379"]
    volumeMounts: [{name: data, mountPath: /data}]
`
)

func (w *world) saveSnapshot(ctx context.Context) error {
	err := errors.Join(w.createVolume(ctx, "snapshot"), w.create(ctx, savePod, w.image, w.cluster.Namespace))
	if err != nil {
		return err
	}
	return w.kubectl(ctx, "wait", "pod/save", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=10m")
}

// restoreByHand times an administrator who has a snapshot and a manifest ready, and needs no TLS.
func (w *world) restoreByHand(ctx context.Context) (time.Duration, error) {
	syscall.Sync()
	began := time.Now()
	if err := errors.Join(w.createVolume(ctx, "by-hand"), w.create(ctx, restorePod, w.image)); err != nil {
		return 0, err
	}
	connect := func() *framework.Members { return w.MembersInPlainText(w.cluster) }
	_, err := awaitWrite(ctx, connect, func() ([]corev1.Pod, error) {
		pod, err := w.pod(ctx, "by-hand")
		if pod.Status.Phase == corev1.PodFailed {
			err = errors.New("the restore by hand failed")
		}
		return []corev1.Pod{*pod}, err
	})
	took := time.Since(began)
	return took, errors.Join(err, w.kubectl(ctx, "delete", "pod/by-hand", "pvc/by-hand"))
}
