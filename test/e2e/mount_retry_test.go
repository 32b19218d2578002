//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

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
// The test compares times, so it runs alone.
func TestKubelet_RetriesMountWithoutBackoff(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	w.namedVolume("data")
	w.applyText(fmt.Sprintf(podWithPVC, "other", "app") + fmt.Sprintf(podWithPVC, "ours", metadata.LabelCluster))
	w.eventually("waiting until the mount has failed", settle, func(context.Context) string {
		if w.kubectl("get", "events", "-o=name", "--field-selector=reason=FailedMount,involvedObject.name=ours") == "" {
			return "there is no such event"
		}
		return ""
	})
	w.kubectl("annotate", "pvc", "data", "volume.kubernetes.io/selected-node=worker-1")
	w.kubectl("wait", "pods", "--all", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=2m")
	took := func(name string) time.Duration {
		pod := (&cluster{world: w}).pod(name)
		return pod.Status.ContainerStatuses[0].State.Terminated.StartedAt.Sub(pod.Status.StartTime.Time)
	}
	const backoff = 10 * time.Second
	ours, other := took("ours"), took("other")
	if t.Logf("a cluster's Pod started after %s, and another Pod after %s", ours, other); ours >= backoff || other < backoff {
		t.Errorf("want only the other Pod to wait for the kubelet's backoff of %s", backoff)
	}
}
