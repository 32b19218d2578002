package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/advice"
)

func TestSingleMember_WaitsForItsNode(t *testing.T) {
	for name, edit := range map[string]specEdit{"on a local volume": defaultPlacement, "ephemeral": inMemory} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 1, edit)
			pod := w.pod("demo-0")
			w.kube.powerOff(pod.Spec.NodeName)
			w.wait(time.Hour)
			w.shows("ActionRequired=True")
			t.Log(describeStatus(w.cluster()))
			w.kube.powerOn(pod.Spec.NodeName)
			w.rest()
			if w.pod("demo-0").UID != pod.UID {
				t.Error("the Pod was evicted")
			}
		})
	}
}

func TestSingleMember_TolerationsFollowTheVoters(t *testing.T) {
	w := atRestWith(t, 1)
	before := w.pod("demo-0")
	w.cannotSchedule("Insufficient cpu", func(p *corev1.Pod) bool { return p.Name != "demo-0" })
	scale(w.world, 3)
	w.wait(2 * time.Minute)
	if !waitsForNode(w.pod("demo-0")) {
		t.Error("the Pod does not wait for its node, although no other voter has the data")
	}
	w.clearObstacles("")
	w.rest()
	if got, want := w.pod("demo-0").Spec.Tolerations, w.pod("demo-1").Spec.Tolerations; !equal(got, want) {
		t.Errorf("with three voters, the tolerations are %v, want %v", got, want)
	}
	scale(w.world, 1)
	w.rest()
	if pod := w.pod("demo-0"); !waitsForNode(pod) || pod.UID != before.UID {
		t.Errorf("alone again, the Pod %s has the tolerations %v", pod.UID, pod.Spec.Tolerations)
	}
	w.replace("demo-0")
	w.rest()
	if !waitsForNode(w.pod("demo-0")) {
		t.Error("the relocated member does not wait for its node")
	}
}

func TestSingleMember_KeepsItsTolerations(t *testing.T) {
	t.Run("on a network disk", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.kube.enterCloud(cloud{}, true)
		scale(w.world, 1)
		w.rest()
		if waitsForNode(w.pod("demo-0")) {
			t.Error("the Pod waits for its node")
		}
	})
	t.Run("that the user has set", func(t *testing.T) {
		w := atRestWith(t, 1, inPod(func(p *v1alpha1.PodSpec) {
			p.Tolerations = []corev1.Toleration{{
				Key: corev1.TaintNodeUnreachable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
				TolerationSeconds: new(int64(300)),
			}}
		}))
		if waitsForNode(w.pod("demo-0")) {
			t.Error("the Pod waits for its node")
		}
	})
}

func TestAdvice_TolerationsRefused(t *testing.T) {
	w := emptyWorld(t, 3)
	requests := 0
	w.obstacles.podUpdate = func(pod *corev1.Pod) error {
		if !waitsForNode(pod) {
			return nil
		}
		requests++
		return refusePod(againstRule, pod)
	}
	w.apply(1)
	w.rest()
	w.follow(advice.Follows(t, reasons.TolerationsRefused.Action), func(string) {
		requests = 0
		w.wait(20 * time.Minute)
		w.checkNotice(reasons.TolerationsRefused, "Pod demo-0")
		if got := w.pod("demo-0").Annotations; got[member.AnnotationDoNotDisrupt] != "true" || requests > 4 {
			t.Errorf("the Pod has the annotations %v after %d requests, want do-not-disrupt, and one every 5 minutes", got, requests)
		}
		w.clearObstacles("")
	})
	if !waitsForNode(w.pod("demo-0")) {
		t.Error("without the policy, the Pod does not wait for its node")
	}
}
