package etcdcluster

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// A former release had restarted demo-2 when the cluster was paused; the leader is demo-0.
func TestFormerRelease_RollingRestartContinues(t *testing.T) {
	r := newRecorded(t, filepath.Join("testdata", "restarting-2026-11"))
	if _, writes := r.reconcile(3); len(writes) > 0 {
		t.Errorf("while it is paused it wrote %v", writes)
	}
	var obj v1alpha1.EtcdCluster
	if err := r.api.Get(t.Context(), r.key, &obj); err != nil {
		t.Fatal(err)
	}
	obj.Spec.Paused = nil
	if err := r.api.Update(t.Context(), &obj); err != nil {
		t.Fatal(err)
	}
	var deleted []string
	for range 20 {
		_, writes := r.reconcile(1)
		deleted = append(deleted, slices.DeleteFunc(writes, func(w string) bool { return !strings.HasPrefix(w, "delete ") })...)
		r.startPods()
		r.elapsed += 5 * time.Second // for minReadySeconds
	}
	if diff := cmp.Diff([]string{"delete Pod demo-1", "delete Pod demo-0"}, deleted); diff != "" {
		t.Errorf("each member that is left is restarted once, the leader last (-want +got):\n%s", diff)
	}
}

// startPods gives new Pods the node and status of their predecessors.
func (r *recorded) startPods() {
	r.t.Helper()
	for _, was := range r.pods {
		var now corev1.Pod
		if err := r.api.Get(r.t.Context(), client.ObjectKeyFromObject(&was), &now); err != nil || now.Spec.NodeName != "" {
			continue
		}
		now.Spec.NodeName = was.Spec.NodeName
		if err := r.api.Update(r.t.Context(), &now); err != nil {
			r.t.Fatal(err)
		}
		now.Status = was.Status
		if err := r.api.Status().Update(r.t.Context(), &now); err != nil {
			r.t.Fatal(err)
		}
	}
}
