package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	stallAndEvent = "a change stalls, and something else happens"
	outageAndEdit = "no member can run as it did, and the user edits the spec"
)

func overlapActions(w *world) []action {
	const needs = noRestores | notTakingOver | sameUsers
	return []action{
		{stallAndEvent, 4, needs, atRest(w, playOverlap)},
		{outageAndEdit, 1, needs | durable, atRest(w, endOutageByEdit)},
	}
}

// overlap is a world in which a mistake stays in the spec.
type overlap struct {
	*world
	stall    string
	mistaken podTest
	// voters is how many the cluster has during the stall.
	voters int
	// rescues means that a member cannot run with any template, and so may get the spec's, too.
	rescues bool
}

// playOverlap stalls a change and adds a second event. Without a correction of the spec, the cluster must serve again,
// deal with the event, and keep asking for the correction.
func playOverlap(r *draws, w *world) {
	s := pickNamed(r, "stall", stalls(w.ephemeral()), func(s stall) string { return s.name })
	before := w.cluster().Spec.DeepCopy()
	e := pickNamed(r, "event", survivable(int(*before.Replicas), w.ephemeral()), func(e event) string { return e.name })
	o := &overlap{world: w, stall: s.name, mistaken: s.begin(w)}
	asks := func() bool {
		return meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
	}
	o.work(20)
	if !o.require("the stall is reported, and etcd serves", func() bool { return asks() && w.truth().quorate }) {
		return
	}
	put(w)
	o.voters, _ = standing(w.truth().members)
	handled := e.happen(o, o.servingPod())
	o.work(5)
	o.require("the cluster is through with "+e.name, func() bool { return handled() && o.serves() })
	o.require("the stall is still reported", func() bool { return asks() && o.serves() })
	w.editSpec("the correction", func(s *v1alpha1.EtcdClusterSpec) {
		s.Version, s.Image, s.Etcd, s.PodTemplate = before.Version, before.Image, before.Etcd, before.PodTemplate
		s.Replicas, s.Storage.StorageClassName = before.Replicas, before.Storage.StorageClassName
	})
	w.obstacles.scheduler = nil // a replacement may still need a node
}

func survivable(replicas int, ephemeral bool) []event {
	return slices.DeleteFunc(secondEvents(), func(e event) bool { return e.needsVolumes && ephemeral || e.needsPeers && replicas == 1 })
}

// serves reports whether the cluster has a quorum, all of its voters, and at most one of them down.
func (o *overlap) serves() bool {
	t := o.truth()
	voters, healthy := standing(t.members)
	return t.quorate && voters == o.voters && healthy >= voters-1
}

// work lets the operator reconcile, and checks how far the mistake has spread.
func (o *overlap) work(times int) {
	for range times {
		o.step(0)
		have := slices.DeleteFunc(all[*corev1.Pod](o.store), func(p *corev1.Pod) bool { return !o.mistaken(p) })
		if !o.failed() && (len(have) > 1 && !o.rescues || slices.ContainsFunc(have, isHelper)) {
			o.fail("the mistake has reached more than one member: %d Pods, up to %s", len(have), have[len(have)-1].Name)
		}
	}
}

func (o *overlap) require(what string, reached func() bool) bool {
	return o.within(30*time.Minute, "while "+o.stall+", "+what, func() { o.work(1) }, reached)
}

// within takes steps until something is reached, or fails. Time passes faster while the operator is idle.
func (w *world) within(limit time.Duration, what string, step func(), reached func() bool) bool {
	defer func() { w.pace = tickLength }()
	for end, idle := w.now.Add(limit), 0; !w.failed() && !reached(); idle++ {
		if w.now.After(end) {
			w.fail("not reached in time: %s: %s", what, describeStatus(w.cluster()))
		}
		w.pace = time.Duration(min(max(1, 4*(idle-4)), 30)) * time.Second
		writes := w.writes
		if step(); w.writes > writes+1 || w.writes > writes && idle > 8 { // a flickering status is no progress
			idle = 0
		}
	}
	return !w.failed()
}

// endOutageByEdit makes the proven template fail for all members. The edit that helps must reach them all.
func endOutageByEdit(r *draws, w *world) {
	former := func(p *corev1.Pod) bool { return p.Spec.Containers[0].Resources.Limits.Memory().Value() != 4<<30 }
	switch how := pick(r, "how", outages()); how {
	case "out of memory":
		w.crashIf(former, oomKill)
	case "unschedulable":
		w.unschedulableIf(former)
	default:
		w.refuseIf(former, how)
	}
	for _, pod := range w.podsWithoutHelpers() {
		deleteNamed(w, "Pod", pod.Name)
	}
	w.steps(15)
	if flip(r, "second edit") {
		w.editSpec("too little more memory", limitedTo("1Gi"))
		minutesPass(w, 3)
	}
	before := w.cluster().Spec.PodTemplate
	w.editSpec("more memory", limitedTo("4Gi"))
	w.within(2*time.Minute, "the edit ends the outage", func() { w.step(0) }, func() bool {
		voters, healthy := standing(w.truth().members)
		return voters > 0 && healthy == voters
	})
	w.obstacles = obstacles{}
	w.editSpec("the memory of before", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = before })
}

func outages() []string { return []string{"out of memory", "unschedulable", overQuota, againstRule} }

// TestOverlaps plays every pair of a stall and a second event. Without -sim.gate, it plays a sample.
func TestOverlaps(t *testing.T) {
	n := 0
	for _, c := range []struct {
		replicas  int
		ephemeral bool
	}{{3, false}, {1, false}, {5, false}, {3, true}, {1, true}} {
		creation := fmt.Sprintf("%s: version=; replicas=%d; ephemeral=%t", createEmpty, c.replicas, c.ephemeral)
		for _, s := range stalls(c.ephemeral) {
			for _, e := range survivable(c.replicas, c.ephemeral) {
				if n++; *gateFlag || n%17 == 0 {
					name := fmt.Sprintf("%d,ephemeral=%t/%s/%s", c.replicas, c.ephemeral, s.name, e.name)
					playLines(t, name, creation, fmt.Sprintf("%s: stall=%s; event=%s", stallAndEvent, s.name, e.name))
				}
			}
		}
	}
}

func TestOutage_EndedByEdit(t *testing.T) {
	for _, how := range outages() {
		for _, second := range []bool{false, true} {
			arguments := fmt.Sprintf("how=%s; second edit=%t", how, second)
			playLines(t, arguments, createEmpty+": version=; replicas=3; ephemeral=false", outageAndEdit+": "+arguments)
		}
	}
}

func playLines(t *testing.T, name string, lines ...string) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		var s schedule
		for _, line := range lines {
			e, err := parseEntry(line)
			must(err)
			s.entries = append(s.entries, e)
		}
		if p := replay(t, s); p.failed() {
			t.Errorf("%s\n%s", p.failures[0], strings.Join(p.trace[max(0, len(p.trace)-60):], "\n"))
		} else if misfits := p.misfits(); len(misfits) > 0 {
			t.Error(misfits)
		}
	})
}
