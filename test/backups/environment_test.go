package backups

import (
	"encoding/base64"
	"maps"
	"slices"
	"testing"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// hasBinaryEnvironment reports whether the Pod's container would get a variable that is not UTF-8.
func (w *world) hasBinaryEnvironment(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers[0].EnvFrom, func(from corev1.EnvFromSource) bool {
		secret := &corev1.Secret{ObjectMeta: named(from.SecretRef.Name)}
		return w.has(secret) &&
			slices.ContainsFunc(slices.Collect(maps.Values(secret.Data)), func(v []byte) bool { return !utf8.Valid(v) })
	})
}

// notText is what the kubelet of Kubernetes 1.34 reports for such a container.
func notText() corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
		Reason: "CreateContainerError", Message: "grpc: error while marshaling: string field contains invalid UTF-8",
	}}
}

func TestCredentials_PastedWithoutBase64(t *testing.T) {
	t.Parallel()
	const key = "AKIAIOSFODNN7EXAMPLE"
	for name, schedule := range map[string]string{"continuous": "", "snapshots": "0 0 * * *"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).inBucket(schedule)
			stored, err := base64.StdEncoding.DecodeString(key)
			w.must(err)
			w.renameSecret(string(stored))
			follow(w, advice.Follows(t, reasons.EncodeSecret), etcdArchive, func(text string) {
				secret := &corev1.Secret{ObjectMeta: named(w.between(`In Secret (\S+),`, text))}
				edit(w, secret, func(s *corev1.Secret) { s.Data["AWS_ACCESS_KEY_ID"] = []byte(key) })
			})
		})
	}
}
