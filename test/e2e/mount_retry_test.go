//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestKubelet_CannotReadUnrelatedPVC(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	w.namedVolume("data")
	_, err := w.tryKubectl("get", "pvc", "data", "--as=system:node:worker-1", "--as-group=system:nodes")
	if !strings.Contains(errorText(err), "no relationship found") {
		t.Errorf("got %v, want a refusal from the Node authorizer", err)
	}
}

const podWithPVC = `---
apiVersion: v1
kind: Pod
metadata: {name: %s, labels: {%s: demo}}
spec:
  nodeName: worker-1
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  restartPolicy: Never
  containers:
  - name: etcd
    image: gcr.io/etcd-development/etcd:v` + releases.Etcd36 + `
    command: [etcd, --version]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`

// A test cannot time the Node authorizer's race, but a PVC that is not bound yet fails the same call in the kubelet.
// The test compares times, so it is one of the quietTests.
func TestKubelet_RetriesMountWithoutBackoff(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	w.namedVolume("data")
	w.applyText(fmt.Sprintf(podWithPVC, "other", "app") + fmt.Sprintf(podWithPVC, "ours", metadata.LabelCluster))
	const backoff = 10 * time.Second
	ours, other := w.mountInterval("ours"), w.mountInterval("other")
	t.Logf("the kubelet retried a cluster's Pod after %s, and another Pod after %s", ours, other)
	if ours >= backoff || other < backoff {
		t.Errorf("want only the other Pod to wait for the kubelet's backoff of %s", backoff)
	}
	w.kubectl("annotate", "pvc", "data", "volume.kubernetes.io/selected-node=worker-1")
	w.kubectl("wait", "pods", "--all", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=2m")
}

// mountInterval waits until a Pod's mount has failed twice, and returns the mean time between the kubelet's attempts.
func (w *world) mountInterval(pod string) (interval time.Duration) {
	w.t.Helper()
	failures := client.MatchingFields{"reason": "FailedMount", "involvedObject.name": pod}
	w.eventually("waiting until the mount of "+pod+" has failed twice", settle, func(ctx context.Context) string {
		var events corev1.EventList
		if err := w.Client.List(ctx, &events, client.InNamespace(w.namespace), failures); err != nil {
			return err.Error()
		}
		var attempts int32
		var times []time.Time
		for _, e := range events.Items {
			attempts += e.Count
			times = append(times, e.FirstTimestamp.Time, e.LastTimestamp.Time)
		}
		if attempts < 2 {
			return fmt.Sprintf("%d attempts have failed", attempts)
		}
		slices.SortFunc(times, time.Time.Compare)
		interval = times[len(times)-1].Sub(times[0]) / time.Duration(attempts-1)
		return ""
	})
	return interval
}
