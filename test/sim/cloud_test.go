package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// cloudActions are ordinary operations on a platform where nodes and disks take minutes.
func cloudActions(w *world) []action {
	// Certificates with short lifetimes would ask for actions of their own in that much time.
	const ordinary = durable | withoutTLS | notTakingOver
	return []action{
		{"a node is upgraded", 3, ordinary, atRest(w, upgradeNode)},
		{"new members wait for their nodes and disks", 1, ordinary, atRest(w, growSlowly)},
		{"a resize is retried", 1, ordinary, atRest(w, retryResize)},
		{"a backup is restored onto a slow disk", 1, ordinary | noRestores, atRest(w, restoreSlowly)},
		// It has no weight, because it needs one member on each node.
		{"a node is down for 20 minutes", 0, ordinary, atRest(w, loseNodeForAWhile)},
		// It has no weight, because it needs a takeover that nothing has disturbed.
		{"the source is taken over onto a slow disk", 0, takingOver, func(r *draws) { takeOverSlowly(r, w) }},
	}
}

func minutes(r *draws, name string, least, most int) time.Duration {
	return time.Duration(number(r, name, least, most)) * time.Minute
}

// slowDisks take as long as Kubernetes and the providers do on a bad day.
func slowDisks(r *draws) cloud {
	return cloud{attach: minutes(r, "attach", 1, 7), detach: minutes(r, "detach", 1, 7)}
}

// maintenance lets time pass. Invariant: ordinary maintenance replaces no member and asks for no action.
type maintenance struct {
	*world
	members []voter
	// known are the waits from before, such as warnings about the spec.
	known []v1alpha1.Wait
}

func (w *world) beginMaintenance() maintenance {
	return maintenance{world: w, members: w.truth().members, known: w.cluster().Status.Waits}
}

// until runs for at most that long, and reports whether done became true.
func (m maintenance) until(limit time.Duration, done func() bool) bool {
	defer func() { m.pace = tickLength }()
	m.pace = 15 * time.Second
	for end := m.now.Add(limit); !m.failed() && m.now.Before(end); {
		m.step(0)
		if m.checkUndisturbed(); done() {
			return true
		}
	}
	return false
}

func (m maintenance) wait(d time.Duration) { m.until(d, func() bool { return false }) }

func (m maintenance) await(what string, done func() bool) {
	if !m.until(time.Hour, done) && !m.failed() {
		m.fail("maintenance never ends: %s: %s", what, describeStatus(m.cluster()))
	}
}

func (m maintenance) awaitVoters() {
	m.await("not all voters are healthy", func() bool {
		voters, healthy := standing(m.truth().members)
		return healthy == voters && voters == int(*m.cluster().Spec.Replicas)
	})
}

func (m maintenance) checkUndisturbed() {
	for _, wait := range m.cluster().Status.Waits {
		if reasons.Due(wait) && !slices.ContainsFunc(m.known, func(k v1alpha1.Wait) bool { return k.Reason == wait.Reason }) {
			m.fail("ordinary maintenance asks for an action: %s", describeStatus(m.cluster()))
		}
	}
	now := m.truth()
	for _, member := range m.members {
		if now.quorate && !now.lists(member.ID) {
			m.fail("ordinary maintenance replaces member %x", member.ID)
		}
	}
}

// The ways in which platforms upgrade a node after they have drained it.
const (
	reboot     = "it reboots, and has a local disk"
	replaced   = "it is deleted, and another arrives in its zone"
	surgeAfter = "it stays off, and another arrives in its zone"
)

func upgradeNode(r *draws, w *world) {
	k, pods := w.kube, w.podsWithoutHelpers()
	node := pickPod(r, pods).Spec.NodeName
	how, away := pick(r, "how", []string{reboot, replaced, surgeAfter}), minutes(r, "minutes", 6, 25)
	disks := slowDisks(r)
	if 2*len(k.podsOf(node)) >= len(pods) {
		return // the quorum needs that node
	}
	m := w.beginMaintenance()
	k.enterCloud(disks, how != reboot)
	defer k.leaveCloud()
	k.drain(node)
	m.await("the drain is stuck", func() bool { return len(k.podsOf(node)) == 0 })
	m.wait(time.Minute)
	k.powerOff(node)
	if m.wait(time.Minute); how == replaced {
		k.deleteNode(node)
	}
	if m.wait(away - time.Minute); how == reboot {
		k.powerOn(node)
		m.wait(time.Minute)
	} else {
		w.joinNode()
		k.putInZone(k.nodes[len(k.nodes)-1], "zone-of-"+node)
	}
	if how != surgeAfter {
		k.uncordon(node)
	}
	m.awaitVoters()
	if how == surgeAfter {
		k.deleteNode(node)
		k.uncordon(node)
	}
}

// loseNodeForAWhile fails a node in a way that makes it better to wait than to replace its member.
func loseNodeForAWhile(r *draws, w *world) {
	k, members := w.kube, w.truth().members
	down := []string{pickPod(r, w.podsWithoutHelpers()).Spec.NodeName}
	if pick(r, "with", []string{"its zone", "no room elsewhere"}) == "its zone" {
		w.joinNode()
		down = append(down, k.nodes[len(k.nodes)-1])
	}
	for _, name := range k.nodes {
		if node := k.node(name); slices.Contains(down, name) {
			node.Labels[corev1.LabelTopologyZone] = "down"
			w.store.put(node)
			k.powerOff(name)
		} else {
			k.cordon(name, len(down) == 1)
		}
	}
	w.pace = 15 * time.Second
	for end := w.now.Add(20 * time.Minute); !w.failed() && w.now.Before(end); {
		w.step(0)
	}
	if w.pace = tickLength; slices.ContainsFunc(members, func(m voter) bool { return !w.truth().lists(m.ID) }) {
		w.fail("a member was removed although its volume was about to return")
	}
	for _, name := range k.nodes {
		if k.cordon(name, false); slices.Contains(down, name) {
			k.powerOn(name)
		}
	}
}

func growSlowly(r *draws, w *world) {
	k, disks, arrival := w.kube, slowDisks(r), minutes(r, "minutes", 3, 14)
	replicas := *w.cluster().Spec.Replicas
	if replicas >= 5 {
		return
	}
	m := w.beginMaintenance()
	k.enterCloud(disks, false)
	defer k.leaveCloud()
	empty := slices.DeleteFunc(slices.Clone(k.nodes), func(node string) bool { return len(k.podsOf(node)) > 0 })
	for _, node := range empty {
		k.cordon(node, true)
	}
	k.pool.full = true
	k.startAutoscaler(autoscaler{name: "slow", growth: 2, arrival: arrival})
	scale(w, replicas+2)
	m.awaitVoters()
	k.pool = pool{}
	for _, node := range empty {
		k.uncordon(node)
	}
}

func retryResize(r *draws, w *world) {
	largest, failing := int64(0), minutes(r, "minutes", 1, 14)
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		largest = max(largest, pvc.Spec.Resources.Requests.Storage().Value())
	}
	m := w.beginMaintenance()
	w.space.expandable, w.space.stuck = true, true
	w.editStorage(largest/gib+4, 0)
	m.wait(failing)
	w.space.stuck = false
	m.wait(time.Minute)
}

// checkStaysAttached runs until the new cluster serves. Invariant: from the moment that filling is true, its first
// volume is never detached.
func (w *world) checkStaysAttached(filling, serves func() bool) {
	k := w.kube
	defer func() { w.pace = tickLength }()
	for n := 0; !serves() && !w.failed(); n++ {
		if n == 500 {
			w.fail("the new cluster never serves: %s", describeStatus(w.cluster()))
		}
		if w.pace = tickLength; !filling() {
			w.pace = 15 * time.Second
			clear(k.cloud.detaches)
		}
		if w.takingOver() {
			w.followStatus()
		}
		w.step(0)
		for _, pod := range view[*corev1.Pod](w.store) {
			if (isRestorer(pod) || isCopier(pod)) && filling() && k.cloud.detaches[k.volumeOf(pod)] > 0 {
				w.fail("the new volume is detached between the copy and the first member")
			}
		}
	}
	for _, pod := range w.servingPods() {
		if k.cloud.detaches[k.volumeOf(pod)] > 0 {
			w.fail("the volume of %s was detached before it served", pod.Name)
		}
	}
}

func restoreSlowly(r *draws, w *world) {
	w.kube.enterCloud(slowDisks(r), false)
	defer w.kube.leaveCloud()
	old := w.formed
	w.askRestore(newestRevision, withConsent)
	w.checkStaysAttached(func() bool {
		record := w.restoring()
		return w.formed != old || record != nil && w.dataRestored(record)
	}, func() bool { return w.formed != old && len(w.servingPods()) > 0 })
}

// takeOverSlowly also checks that the first member's start overlaps the source's stop.
func takeOverSlowly(r *draws, w *world) {
	w.kube.enterCloud(slowDisks(r), false)
	defer w.kube.leaveCloud()
	source, overlapped := w.takeover.current(), false
	w.checkStaysAttached(source.fenced, func() bool {
		for _, c := range w.kube.containers {
			overlapped = overlapped || c.locked && source.serving() != nil
		}
		return len(w.servingPods()) > 0
	})
	if !overlapped && !w.failed() {
		w.fail("the first member's container starts only after the source has stopped")
	}
}
