package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func slowActions(w *world) []action {
	return []action{{"members become slow in a cluster at rest", 1, always, atRest(w, slowDown)}}
}

// slowDown plays a few changes of speed, mixed with what else decides who leads and who is needed. Once all members are
// fast again, none may stay avoided.
func slowDown(r *draws, w *world) {
	w.slow = newSlowness()
	defer func() { w.slow = nil }()
	for range number(r, "changes", 1, 6) {
		if pods := w.voterPods(); len(pods) > 0 && !w.failed() {
			w.slow.transfers = nil
			changeSpeed(r, w, pickPod(r, pods))
			w.clientsWrite(time.Duration(pick(r, "seconds", []int{15, 60, 60, 120})) * time.Second)
		}
	}
	clear(w.slow.disks)
	clear(w.slow.links)
	w.slow.transfers = nil
	for end := w.now.Add(45 * time.Minute); w.now.Before(end) && !w.failed(); {
		// A member is also kept out of the Services while it is restarted and defragmented.
		if w.clientsWrite(time.Minute); !w.reportsSlow() && !w.reportsWork() {
			break
		}
	}
	if len(w.avoided()) > 0 {
		w.fail("%v are still avoided, although all members are fast\n%s", w.avoided(), describeStatus(w.cluster()))
	}
}

func changeSpeed(r *draws, w *world, pod *corev1.Pod) {
	const (
		disk, onlyDisk, link, heal         = "slow disk", "the only slow disk", "slow link", "all recover"
		preferred, cordoned, cut, restart  = "preferred", "cordoned", "cut off", "the operator restarts"
		rollout, scaling, drained, blocked = "rollout", "scaling", "drained", "no metrics"
	)
	switch node := pod.Spec.NodeName; pick(r, "what", []string{
		disk, onlyDisk, link, heal, preferred, cordoned, cut, restart, rollout, scaling, drained, blocked,
	}) {
	case onlyDisk:
		clear(w.slow.disks)
		fallthrough
	case disk:
		w.slow.disks[w.idIn(pod)] = slowTime
	case link:
		w.slow.links[node] = slowTime
	case heal:
		clear(w.slow.disks)
		clear(w.slow.links)
		w.clientsWrite(6 * time.Minute)
	case blocked:
		w.slow.blocked = true
	case rollout:
		w.editSpec("a restart", func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new(w.now.String()) })
	case scaling:
		scale(w, pick(r, "replicas", []int32{1, 3, 5}))
	case drained:
		if len(w.voterPods()) > 1 && node != "" {
			w.kube.drain(node)
			w.clientsWrite(time.Minute)
			w.kube.uncordon(node)
		}
	case preferred:
		w.annotate(v1alpha1.AnnotationPreferredLeader, pod.Name)
	case cordoned:
		if len(w.voterPods()) > 1 && node != "" { // the only member would be relocated
			w.kube.cordon(node, true)
			w.clientsWrite(30 * time.Second)
			w.kube.uncordon(node)
		}
	case cut:
		w.partition(node, true)
		w.clientsWrite(time.Minute)
		w.partition(node, false)
	case restart:
		w.restart(0)
	}
	w.slow.transfers = nil
}

// clientsWrite lets time pass while clients write.
func (w *world) clientsWrite(d time.Duration) {
	w.pace = 5 * time.Second
	defer func() { w.pace = tickLength }()
	for end := w.now.Add(d); w.now.Before(end) && !w.failed(); {
		put(w)
		w.step(0)
	}
}

func slowMutants() []mutant {
	return []mutant{
		{
			name: "avoid every slow member", breaks: "at most a minority is avoided", themes: "slow",
			edits: []mutation{
				{planDir + "facts/traffic/slow.go", "len(slow) > most {", "len(slow) > most && !MUTANT {"},
				{planDir + "rules/objects/services.go", "marked && len(labeled) >=", "MUTANT || marked && len(labeled) >="},
			},
		},
		{
			name: "restart a slow member at every relapse", breaks: "one restart an hour for being slow", themes: "slow",
			edits: []mutation{{planDir + "rules/slow/slow.go", "return m.Volume != nil &&", "return !MUTANT && m.Volume != nil &&"}},
		},
		{
			name: "prefer a slow leader", breaks: "the leadership does not flap", themes: "slow",
			edits: []mutation{{
				planDir + "rules/leader/leader.go", "\tcase traffic.TooSlowToLead(c, m):\n", `	case MUTANT:
return ""
case traffic.TooSlowToLead(c, m):
`,
			}, {planDir + "plan.go", "if movesLeaderForever(*c, d) {", "if !MUTANT && movesLeaderForever(*c, d) {"}},
		},
	}
}

// measured is a cluster at rest whose metrics are modeled, and whose clients write.
func measured(t *testing.T, replicas int32, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, replicas, edits...)
	w.slow, w.platform = newSlowness(), func() { put(w.world) }
	w.clientsWrite(30 * time.Second)
	return w
}

func (w *advised) leader() string { return ptr.Deref(w.cluster().Status.Leader, "") }

func (w *advised) slowDisk(name string) { w.slow.disks[w.idIn(w.pod(name))] = slowTime }

// placement is what a response to a slow member would change.
func (w *advised) placement() string {
	text := fmt.Sprint(w.leader(), w.avoided())
	for _, pod := range w.voterPods() {
		text += " " + string(pod.UID)
	}
	return text
}

func (w *world) reportsSlow() bool {
	return slices.ContainsFunc(w.cluster().Status.Waits, func(wait v1alpha1.Wait) bool {
		return wait.Reason == v1alpha1.ReasonMemberSlow
	})
}

func (w *world) reportsWork() bool {
	p := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionProgressing)
	return p != nil && (p.Status == metav1.ConditionTrue || p.Reason == v1alpha1.ReasonDefragmenting)
}

func TestSlowDisk_AvoidedUntilItRecovers(t *testing.T) {
	w := measured(t, 3)
	slow := w.leader()
	before := w.pod(slow).UID
	w.slowDisk(slow)
	w.clientsWrite(2 * time.Minute)
	if w.leader() == slow || !slices.Equal(w.avoided(), []string{slow}) || w.selects("demo-client", w.pod(slow)) ||
		w.pod(slow).UID == before {
		t.Fatalf("%s is not avoided and restarted: %s\n%s", slow, w.placement(), describeStatus(w.cluster()))
	}
	if d := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded); d.Reason != v1alpha1.ReasonMemberSlow {
		t.Errorf("Degraded is %+v", d)
	}

	placement, writes := w.placement(), w.writes
	w.restart(0)
	w.platform = func() {}
	if w.wait(10 * time.Minute); w.placement() != placement || w.writes != writes {
		t.Fatalf("a new operator and idle clients caused %d writes, and changed %s to %s\n%s", w.writes-writes, placement,
			w.placement(), describeStatus(w.cluster()))
	}

	clear(w.slow.disks)
	if w.wait(4 * time.Minute); len(w.avoided()) == 0 {
		t.Fatal("it returned after less than five minutes")
	}
	if w.wait(2 * time.Minute); len(w.avoided()) > 0 || w.reportsSlow() || !w.selects("demo-client", w.pod(slow)) {
		t.Fatalf("it did not return: %s\n%s", w.placement(), describeStatus(w.cluster()))
	}
}

func TestSlowDisk_OnlyReported(t *testing.T) {
	report := func(s *v1alpha1.EtcdClusterSpec) {
		s.Repair = &v1alpha1.RepairSpec{SlowMembers: new(v1alpha1.SlowMembersReport)}
	}
	for name, row := range map[string]struct {
		replicas int32
		edit     specEdit
		slow     int
	}{
		"all disks are slow":     {3, func(*v1alpha1.EtcdClusterSpec) {}, 3},
		"a majority is slow":     {3, func(*v1alpha1.EtcdClusterSpec) {}, 2},
		"there is one member":    {1, func(*v1alpha1.EtcdClusterSpec) {}, 1},
		"slowMembers is Report":  {3, report, 1},
		"the repairs are manual": {3, manualRepair, 1},
		"the cluster is paused":  {3, func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := measured(t, row.replicas)
			w.edit(row.edit)
			placement := w.placement()
			w.slowDisk(w.leader())
			for _, pod := range w.voterPods() {
				if len(w.slow.disks) < row.slow {
					w.slowDisk(pod.Name)
				}
			}
			if w.clientsWrite(3 * time.Minute); w.placement() != placement || !w.reportsSlow() {
				t.Errorf("%s became %s\n%s", placement, w.placement(), describeStatus(w.cluster()))
			}
		})
	}
}

// replaceWithPlugin does what the advised kubectl quorate replace does.
func (w *advised) replaceWithPlugin(text string) {
	pod := w.pod(w.named(text, "kubectl quorate replace "+clusterName+" "))
	w.annotate(v1alpha1.AnnotationReplaceMember, fmt.Sprintf("%x", w.idIn(pod)))
}

func TestAdvice_OneSlowDisk(t *testing.T) {
	w := measured(t, 3)
	w.slowDisk("demo-1")
	w.follow(advice.Follows(t, reasons.CheckSlowDisk), w.replaceWithPlugin)
}

func TestAdvice_AllDisksSlow(t *testing.T) {
	w := measured(t, 3)
	w.slow.class = defaultClass
	w.addClass("fast")
	w.follow(advice.Follows(t, reasons.MemberSlow.Action), w.editing(inClass("fast")))
}

func TestAdvice_ReadsTimeOut(t *testing.T) {
	w := measured(t, 3)
	w.slow.overloaded = true
	w.follow(advice.Follows(t, reasons.ReadsTimeOut.Action), func(string) {
		if status := describeStatus(w.cluster()); strings.Contains(status, "cannot reach") {
			t.Errorf("the status blames the network: %s", status)
		}
		w.slow.overloaded = false
	})
}

func TestAdvice_OneSlowLink(t *testing.T) {
	w := measured(t, 3)
	w.slow.links[w.pod("demo-1").Spec.NodeName] = slowTime
	w.follow(advice.Follows(t, reasons.CheckSlowNetwork), func(text string) {
		w.kube.cordon(w.named(text, "CPU load of node "), true)
		w.replaceWithPlugin(text)
	})
}

func TestAdvice_AllLinksSlow(t *testing.T) {
	w := measured(t, 3)
	for _, node := range w.kube.nodes {
		w.slow.links[node] = slowTime
	}
	w.follow(advice.Follows(t, reasons.RaiseHeartbeat), w.editing(inEtcd(func(e *v1alpha1.EtcdOptions) {
		e.HeartbeatInterval, e.ElectionTimeout = &metav1.Duration{Duration: 250 * time.Millisecond},
			&metav1.Duration{Duration: 2500 * time.Millisecond}
	})))
}

func TestAdvice_Throttled(t *testing.T) {
	limit := func(cpu string) specEdit {
		return inPod(func(p *v1alpha1.PodSpec) {
			p.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}}
		})
	}
	w := measured(t, 3, limit("100m"))
	w.slow.millicores = 200
	placement := w.placement()
	w.follow(advice.Follows(t, reasons.ReduceLoad), func(string) {
		if w.placement() != placement {
			t.Errorf("equal limits changed %s to %s", placement, w.placement())
		}
		w.edit(limit("500m"))
	})
}
