package sim

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
)

func create(w *world, replicas int32, ephemeral bool, more ...func(*v1alpha1.EtcdClusterSpec)) {
	obj := &v1alpha1.EtcdCluster{Namespace: namespace, Name: clusterName}
	obj.Spec.Replicas = new(replicas)
	obj.Spec.MinReadySeconds = new(int32(0)) // an action edits it
	obj.Spec.TLS = w.tls.DeepCopy()
	if w.firstVersion != "" {
		obj.Spec.Version = new(w.firstVersion)
	}
	if ephemeral {
		obj.Spec.Storage.Ephemeral = &v1alpha1.EphemeralStorage{}
	}
	for _, set := range more {
		set(&obj.Spec)
	}
	must(w.store.create(obj))
	w.user = &user{world: w, lost: w.user != nil && w.user.lost && w.formed != 0}
	w.log("the user creates a cluster of %d, ephemeral %t, TLS %t", replicas, ephemeral, w.speaksTLS())
}

func scale(w *world, replicas int32) {
	c := w.cluster()
	if c == nil {
		return
	}
	w.log("the user scales to %d", replicas)
	c.Spec.Replicas = new(replicas)
	must(w.store.update(c, false))
}

// put writes through any member that serves. Before the cluster has formed no client has an address.
func put(w *world) {
	for _, pod := range all[*corev1.Pod](w.store) {
		state, _ := w.etcd.State(string(pod.UID))
		if w.partitioned[pod.Spec.NodeName] || w.formed == 0 || state.ClusterID != w.formed {
			continue
		}
		w.puts++
		if w.etcd.Put(string(pod.UID), fmt.Sprintf("value-%d", w.puts)) == nil {
			return
		}
	}
}

func (w *world) partition(node string, cut bool) {
	w.log("%s cut off: %t", node, cut)
	if cut {
		w.partitioned[node] = true
	} else {
		delete(w.partitioned, node)
	}
	for _, pod := range all[*corev1.Pod](w.store) {
		if pod.Spec.NodeName == node {
			w.cutOff(pod, w.untrusted[pod.UID])
			w.hide(pod, w.hidden[pod.UID])
		}
	}
}

// hide cuts operators off from a member that all others, and Kubernetes, still reach.
func (w *world) hide(pod *corev1.Pod, on bool) {
	if w.hidden[pod.UID] != on {
		w.log("%s is hidden from operators: %t", pod.Name, on)
	}
	w.hidden[pod.UID] = on
	w.reachable(string(pod.UID))
}

// endMaintenance ends all maintenance that users began.
func (w *world) endMaintenance() {
	w.pace = tickLength
	w.pause(false)
	w.space.stuck = false
	w.admission.refusal, w.admission.room = "", room{}
	clear(w.kube.unpullable)
	for _, pod := range all[*corev1.Pod](w.store) {
		w.hide(pod, false)
	}
	for _, node := range w.kube.nodes {
		w.kube.taintOutOfService(node, false)
		w.kube.uncordon(node)
	}
	w.endShortage()
}

// hasMistake reports whether no member can run with the spec.
func (w *world) hasMistake() bool {
	image := w.cluster().Spec.Image
	return w.crashing() || image != nil && ptr.Deref(image.Repository, "") == badRepository
}

// requireService: once the faults have ended, a cluster that has worked regains its quorum without a corrected spec.
func (w *world) requireService() {
	if w.hasMistake() && w.latch().Template != "" {
		w.within(time.Hour, "a quorum while the mistake stands", func() { w.step(0); w.help(false) },
			func() bool { return w.truth().quorate || !w.hasMistake() || w.onlyMemberRanLaterMinor() })
	}
}

// onlyMemberRanLaterMinor is the one exception: that etcd may have converted the data before it crashed.
func (w *world) onlyMemberRanLaterMinor() bool {
	pods := w.podsWithoutHelpers()
	if len(pods) != 1 || w.kube.containers[pods[0].UID] == nil {
		return false
	}
	ran := w.kube.containers[pods[0].UID].ran
	return crashes(ran) && releases.Older(releases.Minor(w.latch().Version), releases.Minor(versionOf(ran)))
}

// correctMistakes reverts the edits with which members cannot run.
func (w *world) correctMistakes() {
	asked := corev1.ResourceRequirements{Requests: member.Requests(w.cluster())}
	if slices.ContainsFunc(w.kube.nodes, func(node string) bool { return !feasible(node, asked) }) {
		w.editSpec("as much cpu as every node has", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.Spec.Resources = nil })
	}
	w.undoCrash()
	if c := w.cluster(); c.Spec.Image != nil {
		w.editSpec("the image as it was", func(s *v1alpha1.EtcdClusterSpec) { s.Image = nil })
	}
}

func (w *world) reviveNodes() {
	for _, node := range w.kube.nodes {
		if w.kube.down[node] {
			w.kube.powerOn(node)
		}
		w.partition(node, false)
	}
}

// converge ends the faults of all themes. The cluster must come to rest, and pass the checks of whatever has happened
// to it. converge reports whether it did.
func (w *world) converge() bool {
	if w.tenants != nil {
		clear(w.tenants.stuck)
	}
	if len(w.losses.nodes) > 0 {
		w.waitForNodes()
	}
	switch {
	case w.takingOver() && w.takeover.resumed:
		w.checkRolledBack()
	case w.takingOver():
		w.settleTakeover()
	case w.restores.last != nil || w.tenants != nil:
		w.settleRestores()
		w.checkBeginning()
	default:
		settle(w)
	}
	if w.tenants != nil && !w.failed() {
		if w.asked() == "CrashLoopBackOff" {
			minutesPass(w, 1) // a crash is reported until the container has run for a while
		}
		w.checkTenantsAtRest()
	}
	return !w.failed()
}

// settle ends all faults and waits until the cluster is at rest: it matches its spec, is ready, and causes no more
// writes.
func settle(w *world) {
	w.log("the faults end")
	w.faults = nil
	w.hibernate(false)
	w.editRepair(nil)
	w.endMaintenance()
	w.reviveNodes()
	w.requireService()
	w.correctMistakes()
	// A rotation restarts every member twice, and another may follow. Before a recovery, the operator waits 300 rounds
	// for a lost node.
	const rounds, rest = 600, 8
	limit := rounds
	if w.speaksTLS() {
		limit = 4 * rounds
	}
	quiet, idle := 0, 0
	for range limit {
		writes := w.writes
		w.step(0)
		if w.failed() {
			return
		}
		if idle++; w.writes != writes {
			idle = 0
		}
		if idle == 0 || w.help(idle >= rest) || !asSpecified(w) {
			quiet = 0
			continue
		}
		if quiet++; quiet == rest {
			w.checkApartLabels()
			if !w.asksToMoveApart() {
				checkReads(w)
				checkNoPlaceholder(w)
			}
			return
		}
	}
	c := w.cluster()
	w.fail("the cluster does not come to rest: %s; %s", w.unsettled(), describeStatus(c))
}

// checkReads: a cluster at rest causes no API requests. The exceptions are a single member, whose missing PDB is looked
// up, and a cluster whose maintenance window has just opened.
func checkReads(w *world) {
	reads, proposals := w.operators[0].liveReads, total(w.seen.proposed)
	w.step(0)
	if total(w.seen.proposed) != proposals {
		return
	}
	if n := w.operators[0].liveReads - reads; n > 0 && *w.cluster().Spec.Replicas > 1 {
		w.fail("the cluster is at rest, but one reconcile makes %d API requests", n)
	}
}

func total(counts map[string]int) int {
	sum := 0
	for _, n := range counts {
		sum += n
	}
	return sum
}

func asSpecified(w *world) bool {
	c := w.cluster()
	voters := 0
	for _, m := range w.truth().members {
		if m.Voter && m.Healthy {
			voters++
		}
	}
	return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) &&
		ptr.Deref(c.Status.Replicas, 0) == *c.Spec.Replicas && voters == int(*c.Spec.Replicas) &&
		(!w.speaksTLS() || meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionCertificatesValid)) &&
		w.unsettled() == ""
}

// help does what the status asks the user for, and reports whether it did anything. While clients have time to load the
// next CA, it only advances the clock, once the operator has nothing else to do.
func (w *world) help(mayLeap bool) bool {
	c := w.cluster()
	asked := func(what string) bool { return says(describeStatus(c), what) }
	switch {
	case w.acknowledges && w.user.acknowledge():
		return true
	case mayLeap && !w.acknowledges && c.Status.TLS != nil && c.Status.TLS.ClientsMustLoad != nil:
		w.sleepUntil(w.now.Add(certs.ClientGrace(c)))
		return true
	case w.speaksTLS() && asked("scale to 3 for the rotation"):
		scale(w, 3)
		return true
	case w.speaksTLS() && asked("delete all member Pods at once"):
		w.log("the user deletes all member Pods")
		for _, pod := range all[*corev1.Pod](w.store) {
			must(w.store.remove(refOf(pod), nil, false))
		}
		return true
	case mayLeap && !asSpecified(w) && w.awaitWindow(describeStatus(c)), w.settleCorruption(describeStatus(c)),
		w.helpTenants(describeStatus(c)), w.helpSeparation(describeStatus(c)):
		return true
	}
	return w.giveUp(describeStatus(c)) || w.makeRoom(describeStatus(c)) || w.byHand()
}
