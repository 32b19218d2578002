package sim

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/etcdmodel"
)

// stopFirstOfTwo scales from five to three, until demo-4 is in its preStop hook, and a terminating endpoint.
func stopFirstOfTwo(t *testing.T) *advised {
	t.Helper()
	w := atRestWith(t, 5)
	w.store.podGrace = 30 * time.Second
	scale(w.world, 3)
	w.reconcileThroughPreStop()
	for n := 0; n < 20 && w.pod("demo-4").DeletionTimestamp == nil; n++ {
		w.tick()
		w.reconcileThroughPreStop()
	}
	for name, want := range map[string]bool{"demo-0": true, "demo-1": true, "demo-2": true, "demo-3": false, "demo-4": true} {
		if w.selects("demo-client", w.pod(name)) != want {
			t.Fatalf("while demo-4 stops, the Service selects %s: %t", name, !want)
		}
	}
	return w
}

func TestScaleDown_SharesOneDrain(t *testing.T) {
	for name, then := range map[string]func(*advised){
		"it finishes":    func(*advised) {},
		"it is reverted": func(w *advised) { scale(w.world, 5) },
		"it is paused":   func(w *advised) { w.pauseDrain(); w.pause(false) },
	} {
		t.Run(name, func(t *testing.T) {
			w := stopFirstOfTwo(t)
			then(w)
			w.rest()
			for _, pod := range view[*corev1.Pod](w.store) {
				if w.steered("demo-client") || !w.selects(pod.Name, pod) {
					t.Errorf("the Services of %s are not back to normal", pod.Name)
				}
			}
		})
	}
}

func TestLeadership_OneTransferForEachOperation(t *testing.T) {
	for name, tc := range map[string]struct {
		from int32
		do   func(w *advised, leader string)
	}{
		"scale-down":      {5, func(w *advised, _ string) { scale(w.world, 1) }},
		"replacement":     {3, (*advised).replace},
		"upgrade":         {3, func(w *advised, _ string) { w.edit(release("3.7.3")) }},
		"StorageClass":    {3, func(w *advised, _ string) { w.addClass("fast"); w.edit(inClass("fast")) }},
		"defragmentation": {3, func(w *advised, _ string) { w.defragmentUntil("it serves again") }},
	} {
		t.Run(name, func(t *testing.T) {
			w, leader := atRestWith(t, tc.from, release("3.6.16")), fmt.Sprintf("demo-%d", tc.from-1)
			w.annotate(v1alpha1.AnnotationPreferredLeader, leader)
			w.steps(5)
			w.annotate(v1alpha1.AnnotationPreferredLeader, "")
			transfers, fault := 0, w.etcd.Fault
			w.etcd.Fault = func(call etcdmodel.Call) etcdmodel.Outcome {
				if call.Method == etcdmodel.MethodMoveLeader {
					transfers++
				}
				return fault(call)
			}
			tc.do(w, leader)
			if w.rest(); transfers != 1 {
				t.Errorf("leadership was transferred %d times", transfers)
			}
		})
	}
}
