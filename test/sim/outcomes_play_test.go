package sim

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	// caseLength is how long a case is played at most.
	caseLength = 90 * time.Minute
	// calmTime is how long a cluster must stay Ready after the last event to end its case early.
	calmTime = 20 * time.Minute
	// neverReady is the minute of a cluster that is not Ready at the end.
	neverReady = math.MaxInt16
	// staysPacked is the time with a majority on one node, if that lasts until the end.
	staysPacked = math.MaxInt16
)

// outcome is what users see of a case. Times are in minutes, rounded up.
type outcome struct {
	// ready is the minute from which the cluster stays Ready with all its members.
	ready int
	// short is the time with fewer serving voters than both the old and the new spec ask for.
	short, noQuorum int
	// packed is the time in which one node runs a majority of three or more voters.
	packed int
	// removed counts the original members that etcd no longer lists.
	removed int
	// newPods counts the Pods that were created for members, by restarts and replacements.
	newPods int
	// nodes is the number of nodes on which members serve in the end.
	nodes int
	// asked is the first reason of ActionRequired, at the minute askedAt.
	asked   string
	askedAt int
}

// referee measures an outcome from etcd's side, and takes only Ready and ActionRequired from the status.
type referee struct {
	*nodePool

	began, troubled time.Time
	members         []voter
	short, noQuorum time.Duration
	packed          time.Duration
	removed         map[uint64]bool
	// pods are the members' Pods that were seen, of which firstPods existed when the case began.
	pods      map[types.UID]bool
	firstPods int
	result    outcome
}

func newReferee(p *nodePool) *referee {
	r := &referee{
		nodePool: p, began: p.now, troubled: p.now, members: p.truth().members,
		removed: map[uint64]bool{}, pods: map[types.UID]bool{},
	}
	r.notePods()
	r.firstPods = len(r.pods)
	return r
}

func (r *referee) notePods() {
	for _, pod := range view[*corev1.Pod](r.store) {
		if pod.Labels[metadata.LabelMember] != "" && !isPlaceholder(pod) {
			r.pods[pod.UID] = true
		}
	}
}

func (s situation) play(t *testing.T, a autoscaler) outcome {
	t.Helper()
	_, result := s.playIn(t, a)
	return result
}

// playIn also returns the world, in which a test can continue.
func (s situation) playIn(t *testing.T, a autoscaler) (*nodePool, outcome) {
	t.Helper()
	p := newNodePool(t, s.hardware)
	p.apply(s.replicas, s.spec, func(spec *v1alpha1.EtcdClusterSpec) { spec.MinReadySeconds = nil })
	p.rest()
	p.wait(6 * time.Minute) // a node that has just become ready restarts the wait for the others
	p.kube.startAutoscaler(a)
	r := newReferee(p)
	for _, minute := range slices.Sorted(maps.Keys(s.events)) {
		r.watchUntil(time.Duration(minute)*time.Minute, func() bool { return false })
		s.events[minute](p)
	}
	lastEvent := p.now
	r.watchUntil(caseLength, func() bool { return min(p.now.Sub(lastEvent), p.now.Sub(r.troubled)) >= calmTime })
	return p, r.summarize()
}

// watchUntil lets the operator work. Time passes faster while no object changes.
func (r *referee) watchUntil(end time.Duration, done func() bool) {
	r.pace = tickLength
	for r.now.Sub(r.began) < end && !r.failed() && !done() {
		r.pace = min(r.pace, end-r.now.Sub(r.began))
		version := r.store.version
		r.step(0)
		r.platform()
		if r.measure(); r.store.version != version {
			r.pace = tickLength
		} else {
			r.pace = min(3*r.pace, 30*time.Second)
		}
	}
}

func (r *referee) measure() {
	now, c, pods := r.truth(), r.cluster(), r.servingPods()
	serving := len(pods)
	r.notePods()
	if isPacked(now, pods) {
		r.packed += r.pace
	}
	if serving < min(len(r.members), int(*c.Spec.Replicas)) {
		r.short += r.pace
	}
	if !now.quorate {
		r.noQuorum += r.pace
	}
	for _, m := range r.members {
		if now.quorate && !now.lists(m.ID) {
			r.removed[m.ID] = true
		}
	}
	ready := meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
	if !ready || serving != int(*c.Spec.Replicas) {
		r.troubled = r.now
	}
	action := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionActionRequired)
	if r.result.asked == "" && action.Status == "True" {
		r.result.asked, r.result.askedAt = action.Reason, wholeMinutes(r.now.Sub(r.began))
	}
}

func isPacked(t truth, serving []*corev1.Pod) bool {
	voters, _ := standing(t.members)
	onNode, most := map[string]int{}, 0
	for _, pod := range serving {
		onNode[pod.Spec.NodeName]++
		most = max(most, onNode[pod.Spec.NodeName])
	}
	return voters >= 3 && 2*most > voters
}

func (r *referee) summarize() outcome {
	o, nodes := r.result, map[string]bool{}
	for _, pod := range r.servingPods() {
		nodes[pod.Spec.NodeName] = true
	}
	o.short, o.noQuorum = wholeMinutes(r.short), wholeMinutes(r.noQuorum)
	o.packed = wholeMinutes(r.packed)
	if isPacked(r.truth(), r.servingPods()) {
		o.packed = staysPacked
	}
	o.removed, o.newPods, o.nodes = len(r.removed), len(r.pods)-r.firstPods, len(nodes)
	o.ready = wholeMinutes(r.troubled.Sub(r.began))
	if r.troubled.Equal(r.now) {
		o.ready = neverReady
	}
	return o
}

func wholeMinutes(d time.Duration) int { return int(math.Ceil(d.Minutes())) }
