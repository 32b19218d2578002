package sim

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
)

// failDoNotDisrupt fails each creation and update of a Pod that has the annotation, and counts those requests.
func (w *advised) failDoNotDisrupt(how string) (requests *int) {
	requests = new(int)
	w.obstacles.podUpdate = func(pod *corev1.Pod) error {
		if pod.Annotations[member.AnnotationDoNotDisrupt] != "true" {
			return nil
		}
		*requests++
		return refusePod(how, pod)
	}
	w.obstacles.admission = func(obj client.Object) error {
		if pod, is := obj.(*corev1.Pod); is {
			return w.obstacles.podUpdate(pod)
		}
		return nil
	}
	return requests
}

func TestAdvice_DoNotDisruptRefused(t *testing.T) {
	for name, edit := range map[string]specEdit{"on a local volume": defaultPlacement, "ephemeral": inMemory} {
		t.Run(name, func(t *testing.T) {
			w := emptyWorld(t, 3)
			requests := w.failDoNotDisrupt(againstRule)
			w.apply(1, edit)
			w.rest()
			if !waitsForNode(w.pod("demo-0")) {
				t.Error("the refusal has held up the tolerations")
			}
			w.follow(advice.Follows(t, reasons.DoNotDisruptRefused.Action), func(string) {
				*requests = 0
				w.wait(20 * time.Minute)
				w.checkNotice(reasons.DoNotDisruptRefused, "Pod demo-0")
				w.shows(`webhook "policy.example" denied`)
				if record := w.pod("demo-0").Annotations[metadata.AnnotationKeepsNode]; record == "true" || *requests > 4 {
					t.Errorf("the Pod has the record %q after %d requests, want none, and a request every 5 minutes", record, *requests)
				}
				w.clearObstacles("")
			})
			if got := w.pod("demo-0").Annotations; got[member.AnnotationDoNotDisrupt] != "true" {
				t.Errorf("without the policy, the Pod has the annotations %v", got)
			}
		})
	}
}

// The refused patch would also have removed safe-to-evict, with which the Cluster Autoscaler evicts the only copy.
func TestDoNotDisrupt_RefusalHoldsUpNoOtherAnnotation(t *testing.T) {
	w := atRestWith(t, 3)
	w.failDoNotDisrupt(againstRule)
	scale(w.world, 1)
	w.rest()
	w.checkNotice(reasons.DoNotDisruptRefused, "Pod demo-0")
	if value, has := w.pod("demo-0").Annotations[member.AnnotationSafeToEvict]; has {
		t.Errorf("the single member has safe-to-evict=%s", value)
	}
	scale(w.world, 3)
	if w.rest(); len(w.cluster().Status.Waits) > 0 {
		t.Errorf("the notice has outlived the need for the annotation:\n%s", describeStatus(w.cluster()))
	}
}

func TestDoNotDisrupt_OtherFailuresStillBlock(t *testing.T) {
	for name, how := range map[string]string{"a timeout": silence, "a webhook that is down": webhookDown} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.failDoNotDisrupt(how)
			scale(w.world, 1)
			w.wait(10 * time.Minute)
			w.shows("Ready=False ActionFailed")
		})
	}
	t.Run("a refused label on the same Pod", func(t *testing.T) {
		w := emptyWorld(t, 3)
		w.failDoNotDisrupt(againstRule)
		w.apply(1, func(s *v1alpha1.EtcdClusterSpec) {
			s.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"team": "a"}}
		})
		w.rest()
		modify(w, "demo-0", func(pod *corev1.Pod) { delete(pod.Labels, "team") })
		w.obstacles.podUpdate = func(pod *corev1.Pod) error { return refusePod(againstRule, pod) }
		w.wait(10 * time.Minute)
		w.shows("Ready=False ActionFailed")
		w.shows("ActionRequired=True PolicyViolated")
	})
}

func TestDoNotDisrupt_RefusalFailsNoRestore(t *testing.T) {
	w := restoringNew(t, 1, noConsent)
	requests := w.failDoNotDisrupt(againstRule)
	noticed := false
	w.always(func() {
		status := describeStatus(w.cluster())
		noticed = noticed || (strings.Contains(status, "waits for DoNotDisruptRefused") && strings.Contains(status, "Ready=False Restoring"))
		if strings.Contains(status, v1alpha1.ReasonActionFailed) {
			t.Fatalf("the restore reports a failure:\n%s", status)
		}
	})
	if w.rest(); *requests == 0 || !noticed {
		t.Errorf("after %d refusals, the notice was shown during the restore: %t", *requests, noticed)
	}
}
