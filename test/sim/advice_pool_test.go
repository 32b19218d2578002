package sim

import (
	"regexp"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func poolAtRest(t *testing.T, h hardware, replicas int32, spec specEdit) *nodePool {
	t.Helper()
	p := newNodePool(t, h)
	p.apply(replicas, spec)
	p.rest()
	return p
}

func TestAdvice_TwoOfFiveAreKept(t *testing.T) {
	p := poolAtRest(t, zonal("abcab"), 5, requireZones)
	zoneFails("a")(p)
	p.follow(advice.Follows(t, reasons.MakeRoomOrShrink), func(text string) {
		p.replaceAs(text)
		p.wait(2 * time.Minute)
		p.replaceAs(describeStatus(p.cluster()))
		p.wait(2 * time.Minute)
		if q := p.cluster().Status.Quorum; *q.Voters != 3 || *q.FailureTolerance != 1 {
			t.Errorf("the other three do not tolerate a failure:\n%s", describeStatus(p.cluster()))
		}
		zoneReturns(p)
	})
}

func TestAdvice_SeparationGetsNoNode(t *testing.T) {
	for name, fix := range map[string]func(*nodePool){
		"a node is added":     nodeIsAdded,
		"the rule is removed": func(p *nodePool) { p.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = nil }) },
		"an autoscaler gets another attempt": func(p *nodePool) {
			p.kube.startAutoscaler(atMinimum)
			p.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("2026-01-01T01:00:00Z") })
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
			p.edit(requireNodes)
			p.wait(5 * time.Minute)
			p.shows("needs a new node")
			p.follow(advice.Follows(t, reasons.AddNodeOrRetry), func(string) { fix(p) })
		})
	}
}

func TestAdvice_AutoscalerPacksMembers(t *testing.T) {
	p := poolAtRest(t, zonal("aaa"), 3, defaultPlacement)
	p.kube.startAutoscaler(autoscaler{growth: 9, shrinks: true, packs: true, stopTime: 30 * time.Second})
	p.wait(30 * time.Minute)
	p.follow(advice.Follows(t, reasons.RequireSeparateNodes), p.editing(spreadOver("kubernetes.io/hostname")))
	if p.wait(30 * time.Minute); len(p.kube.nodes) != 3 || p.cluster().Status.Quorum.MajorityNode != nil {
		t.Errorf("the autoscaler packed the members again, on %v", p.kube.nodes)
	}
}

func TestAdvice_VolumeStaysAttached(t *testing.T) {
	p := poolAtRest(t, zonal("aaa"), 3, defaultPlacement)
	p.kube.cloud.forcedDetach = time.Hour
	nodeIsDeleted(p)
	nodeIsAdded(p)
	p.wait(2 * time.Minute)
	p.shows("still attached to its previous node")
	p.follow(advice.Follows(t, reasons.AwaitDetach), func(string) {
		for _, a := range p.kube.cloud.attachments {
			if !a.detached.IsZero() {
				a.detached = p.now // the storage driver works again
			}
		}
	})
}

func TestSeparation_HeldByEarlierRelease(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	p.edit(requireNodes)
	p.await("the edit is recorded", func() bool { return existing[*corev1.ConfigMap](p.advised, "demo-latch").Data["canaries"] != "" })
	modify(p.advised, "demo-latch", func(latch *corev1.ConfigMap) {
		latch.Data["canaries"] = regexp.MustCompile(`"awaitsNode":true,|"members":\[.*?\],`).ReplaceAllString(latch.Data["canaries"], "")
	})
	before := p.servingPods()
	p.wait(5 * time.Minute)
	for _, pod := range before {
		if p.pod(pod.Name).UID != pod.UID {
			t.Errorf("%s was restarted", pod.Name)
		}
	}
	p.shows("10 minutes to add one")
}

func TestSeparation_UnrelatedEditsGetNoAttempt(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	p.edit(requireNodes)
	p.wait(15 * time.Minute)
	p.restart(0)
	for _, value := range []string{"1", "2"} {
		p.edit(func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate.Spec.Tolerations = []corev1.Toleration{{Key: "example.com/other", Value: value}}
		})
		p.wait(5 * time.Minute)
		if serving := len(p.servingPods()); serving != 3 {
			t.Fatalf("%d members serve after edit %s, want 3", serving, value)
		}
		p.shows("10 minutes to add one")
	}
	p.kube.startAutoscaler(atMinimum)
	p.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = nil }, spreadOver(corev1.LabelHostname))
	p.rest() // another rule gets its own attempt
}

func TestSeparation_MembersRestartWhileItIsHeld(t *testing.T) {
	p := poolAtRest(t, localIn("ab"), 3, defaultPlacement)
	p.edit(requireNodes)
	p.wait(time.Minute)
	before := p.servingPods()
	p.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("2026-01-01T01:00:00Z") })
	p.await("all members have restarted", func() bool {
		serving := p.servingPods()
		isOld := func(pod *corev1.Pod) bool {
			return slices.ContainsFunc(before, func(old *corev1.Pod) bool { return old.UID == pod.UID })
		}
		return len(serving) == 3 && !slices.ContainsFunc(serving, isOld)
	})
}
