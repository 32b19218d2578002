package sim

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// movedApartKey is the latch's record of the last move away from a majority: a time, a member, its Pod and a method.
const movedApartKey = "moved-apart"

// moves are the operator's moves of a member away from a majority.
type moves struct {
	// roomProven is when a placeholder last got a node.
	roomProven time.Time
	// last is the time of the last move, and inARow counts those that came before it within six hours of each other.
	last   time.Time
	inARow int
}

// checkMove: a move follows a placeholder that got a node, and moves in a row are 5, 20, 80 and 320 minutes apart.
func (w *world) checkMove(before, after *corev1.ConfigMap) {
	if strings.HasPrefix(before.Data[movedApartKey], after.Data[movedApartKey]) {
		return // the record is unchanged, or has only lost its member
	}
	if w.now.Sub(w.moves.roomProven) > 20*time.Minute {
		w.fail("a member is moved, although no placeholder has proved that there is room")
	}
	rest := []time.Duration{5, 20, 80, 320}[min(w.moves.inARow, 3)] * time.Minute
	switch since := w.now.Sub(w.moves.last); {
	case before.Data[movedApartKey] == "", since > 6*time.Hour:
		w.moves.inARow = 0
	case since < rest-time.Second: // the record has whole seconds
		w.fail("a member is moved again after only %s", since)
	default:
		w.moves.inARow++
	}
	w.moves.last = w.now
}

// movesApart reports whether the Pod is deleted for a recorded move, from a node that runs a majority. An upgrade of
// the operator restarts no member, so a Pod on that node must have the default spread constraint.
func (w *world) movesApart(pod *corev1.Pod, t truth) bool {
	latch, exists := get[*corev1.ConfigMap](w.store, namespace, metadata.LatchName(clusterName))
	if !exists || !strings.Contains(latch.Data[movedApartKey], " "+string(pod.UID)+" ") {
		return false
	}
	voters, _ := standing(t.members)
	crowd := slices.DeleteFunc(w.kube.podsOf(pod.Spec.NodeName), isHelper)
	return 2*len(crowd) > voters && slices.ContainsFunc(crowd, hasDefaultSpread)
}

func hasDefaultSpread(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.TopologySpreadConstraints, isDefaultSpread)
}

// checkApartLabels: at rest, the default spread constraint counts as many members on each node as are no majority.
// With fewer, an autoscaler could pack them. With more, it would bar a member from the node of its volume.
func (w *world) checkApartLabels() {
	pods := w.voterPods()
	if len(pods) < 3 || !slices.ContainsFunc(pods, hasDefaultSpread) {
		return
	}
	running, counted := map[string]int{}, map[string]int{}
	for _, pod := range pods {
		running[pod.Spec.NodeName]++
		if pod.Labels[apartLabel] != "" {
			counted[pod.Spec.NodeName]++
		}
	}
	for _, node := range w.kube.nodes {
		if want := min(running[node], len(pods)/2); counted[node] != want {
			w.fail("%d members on %s have the label %s, want %d", counted[node], node, apartLabel, want)
		}
	}
}

// asksToMoveApart reports whether a recent placeholder asks for a node, because one node runs a majority.
func (w *world) asksToMoveApart() bool {
	isRecent := func(pod *corev1.Pod) bool {
		return isPlaceholder(pod) && w.now.Sub(pod.CreationTimestamp.Time) <= 11*time.Minute
	}
	voters := w.voterPods()
	isCrowded := func(node string) bool {
		elsewhere := func(pod *corev1.Pod) bool { return pod.Spec.NodeName != node }
		return 2*len(slices.DeleteFunc(slices.Clone(voters), elsewhere)) > len(voters)
	}
	return slices.ContainsFunc(view[*corev1.Pod](w.store), isRecent) && slices.ContainsFunc(w.kube.nodes, isCrowded)
}
