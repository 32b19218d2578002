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

func TestAdvice_PlaceholderGetsNoNode(t *testing.T) {
	for name, fix := range map[string]func(*nodePool, string){
		"the node returns":                 func(p *nodePool, _ string) { nodeBoots(p) },
		"the autoscaler's limit is raised": func(p *nodePool, _ string) { p.kube.startAutoscaler(atMinimum) },
		"the member is replaced anyway": func(p *nodePool, text string) {
			p.replaceAs(text)
			if p.wait(3 * time.Minute); slices.ContainsFunc(view[*corev1.Pod](p.store), isPlaceholder) {
				p.t.Error("the placeholder competes with the new member")
			}
			nodeIsAdded(p)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal("aaa"), 3, requireNodes)
			nodeHangs(p)
			p.wait(22 * time.Minute)
			p.shows("-placeholder asks for a node, but the Pod cannot be scheduled")
			p.follow(advice.Follows(t, reasons.AddNodeForPlaceholder), func(text string) { fix(p, text) })
		})
	}
}

func TestAdvice_ReplacementIsRefused(t *testing.T) {
	forbidMembers := func(p *nodePool) { p.refusePods(againstRule, "") }
	for name, row := range map[string]struct {
		spec  specEdit
		cause func(*nodePool)
		named string
	}{
		"a quota refuses the placeholder": {requireNodes, inTurn(limitPods, zoneIsDeleted), "pods=3 of ResourceQuota team"},
		"a quota refuses the PVC":         {defaultPlacement, inTurn(limitPVCs, nodeHangs), "persistentvolumeclaims=3 of ResourceQuota team"},
		"a policy refuses the Pod":        {defaultPlacement, inTurn(forbidMembers, nodeHangs), "no such Pods here"},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal("abc"), 3, row.spec)
			p.kube.startAutoscaler(atMinimum)
			row.cause(p)
			p.follow(advice.Follows(t, reasons.AllowOrReplace), func(string) {
				p.shows(row.named)
				if voters, _ := standing(p.truth().members); voters != 3 {
					t.Errorf("etcd has %d voters, want the member kept", voters)
				}
				p.obstacles.admission, p.admission.refusal = nil, ""
			})
		})
	}
}

func TestPlaceholder_EvictsNothingInVain(t *testing.T) {
	separates := func(p *nodePool) { p.edit(requireNodes) }
	for name, row := range map[string]struct {
		zones string
		spec  specEdit
		cause func(*nodePool)
		named string
	}{
		"a quota refuses the new member's PVC": {"abc", requireZones, inTurn(limitPVCs, nodeHangs), "ActionRequired=True MemberLost"},
		"another voter has no node either":     {"a", defaultPlacement, separates, "ActionRequired=True RollingOut"},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal(row.zones), 3, withPriority(row.spec))
			row.cause(p)
			p.wait(3 * time.Minute)
			inTurn(nodeIsAdded, newNodeIsFilled)(p)
			p.always(func() {
				if pods := p.kube.podsOf(p.kube.pool.filled); len(pods) > 0 {
					t.Fatalf("%s has evicted an application", pods[0].Name)
				}
			})
			p.wait(12 * time.Minute)
			p.shows(row.named)
		})
	}
}

func TestAdvice_SeparationGetsNoNode(t *testing.T) {
	for name, fix := range map[string]func(*nodePool){
		"a node is added":                  nodeIsAdded,
		"the rule is removed":              func(p *nodePool) { p.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = nil }) },
		"the autoscaler's limit is raised": func(p *nodePool) { p.kube.startAutoscaler(atMinimum) },
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
			p.edit(requireNodes)
			p.wait(5 * time.Minute)
			p.shows("Ready=False RollingOut")
			p.shows("needs a new node")
			p.follow(advice.Follows(t, reasons.AddNodeToSeparate), func(string) { fix(p) })
		})
	}
}

func TestAdvice_AttemptGetsNoNode(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	limitPods(p)
	p.edit(requireNodes)
	p.wait(3 * time.Minute)
	p.restart(0)
	p.wait(3 * time.Minute)
	p.shows("Its own Pod asks for one")
	p.wait(7 * time.Minute)
	if len(p.servingPods()) != 3 {
		t.Errorf("the voter has not returned:\n%s", describeStatus(p.cluster()))
	}
	p.shows("pods=3 of ResourceQuota team")
	p.kube.startAutoscaler(atMinimum)
	p.follow(advice.Follows(t, reasons.AddNodeToSeparate), p.clearObstacles)
}

func TestAdvice_AutoscalerPacksMembers(t *testing.T) {
	p := poolAtRest(t, zonal("aaa"), 3, optOutOfSpread)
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
	p.kube.startAutoscaler(atMinimum)
	p.wait(5 * time.Minute)
	for _, pod := range before {
		if p.pod(pod.Name).UID != pod.UID {
			t.Errorf("%s was restarted", pod.Name)
		}
	}
	p.follow(advice.Follows(t, reasons.AddNodeOrRetry), func(string) { p.restartAll() })
}

// 30f3af31 left such a canary pending on purpose, so an upgrade can find one.
func TestSeparation_CanaryWithoutANodeReturns(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	inTurn(nodeIsAdded, newNodeIsFilled)(p)
	p.edit(requireNodes)
	p.await("a canary is pending", func() bool {
		return slices.ContainsFunc(view[*corev1.Pod](p.store), func(pod *corev1.Pod) bool {
			return pod.Spec.NodeName == "" && len(pod.Status.Conditions) > 0
		})
	})
	p.kube.destroyNode(p.kube.pool.filled)
	if p.wait(3 * time.Minute); len(p.servingPods()) != 3 {
		t.Errorf("the canary has not returned:\n%s", describeStatus(p.cluster()))
	}
}

func TestSeparation_FullNodeStopsNoVoter(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	p.edit(requireNodes)
	p.wait(time.Minute)
	inTurn(nodeIsAdded, newNodeIsFilled)(p)
	p.always(func() {
		if len(p.servingPods()) != 3 {
			t.Fatalf("a voter was stopped:\n%s", describeStatus(p.cluster()))
		}
	})
	p.wait(5 * time.Minute)
}

func TestSeparation_ReplacementWithoutANodeUsesTheProvenTemplate(t *testing.T) {
	p := poolAtRest(t, zonal("a"), 3, defaultPlacement)
	p.edit(requireZones)
	p.wait(time.Minute)
	p.replace("demo-2")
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
