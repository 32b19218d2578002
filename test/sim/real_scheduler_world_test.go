//go:build integration

package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
)

// leavingVoter is the member that a case restarts or replaces.
const leavingVoter = "demo-2"

// caseWorld is a simulated world that has reached a schedulingCase. No time passes in it.
type caseWorld struct {
	*advised
	schedulingCase

	// sent are the Pods as their creators sent them to the API server, by name.
	sent map[string]*corev1.Pod
	// closed are the nodes that are down, cordoned or about to be removed.
	closed []string
}

// newCaseWorld lets the operator form the cluster, and then changes the nodes, the applications and the spec.
func newCaseWorld(t *testing.T, c schedulingCase) *caseWorld {
	t.Helper()
	w := &caseWorld{advised: &advised{world: newWorld(len(c.zones)), t: t, platform: func() {}}, schedulingCase: c, sent: map[string]*corev1.Pod{}}
	t.Cleanup(w.endOperations)
	w.tls = plainText()
	w.obstacles.admission = func(obj client.Object) error {
		if pod, isPod := obj.(*corev1.Pod); isPod {
			w.sent[pod.Name] = pod.DeepCopy()
		}
		return nil
	}
	w.kube.install(hardware{zones: c.zones, zonalDisks: c.next != onLocalDisk, sameSize: true})
	create(w.world, 3, c.next == inSurgeSlot, c.before.apply)
	w.rest()
	for i, n := range c.nodes {
		if i >= len(c.zones) {
			w.kube.addNodeIn(n.zone)
		}
		w.setUpNode(w.kube.nodes[i], n)
		w.startApplications(w.kube.nodes[i], n.applications)
	}
	if w.admission.deletedClass = "deleted"; c.laterDefault {
		w.admission.defaultClass = "default"
	}
	w.edit(c.after.apply)
	return w
}

func (w *caseWorld) setUpNode(name string, drawn drawnNode) {
	node := w.kube.node(name)
	node.Labels["pool"] = drawn.pool
	if key, effect, isTaint := strings.Cut(drawn.condition, ":"); isTaint {
		node.Spec.Taints = []corev1.Taint{{Key: key, Effect: corev1.TaintEffect(effect)}}
	}
	node.Spec.Unschedulable = drawn.condition == nodeCordoned
	w.store.put(node)
	stays := func(pod *corev1.Pod) bool { return pod.Name != leavingVoter }
	if drawn.condition == nodeDown && !slices.ContainsFunc(w.kube.podsOf(name), stays) { // the quorum must last
		w.kube.powerOff(name)
		delete(w.kube.lastHeard, name) // Kubernetes has noticed
	}
	w.kube.reportNode(node)
	if w.kube.down[name] || node.Spec.Unschedulable || drawn.condition == nodeRemoved {
		w.closed = append(w.closed, name)
	}
}

func (w *caseWorld) startApplications(node string, classes []string) {
	free := 100 - w.before.cpuPercent*int64(len(w.kube.podsOf(node)))
	for i, class := range classes {
		pod := applicationPod(fmt.Sprintf("application-%d-on-%s", i, node), node, class, free/int64(len(classes)))
		must(w.admit(pod))
		must(w.store.create(pod))
	}
}

// stopLeavingVoter deletes what is gone by the time that the next Pod is created.
func (w *caseWorld) stopLeavingVoter() {
	pod := existing[*corev1.Pod](w.advised, leavingVoter)
	if w.next != inSurgeSlot {
		w.store.drop(refOf(pod))
	}
	if w.next == onNewDisk {
		w.store.drop(ref{"PersistentVolumeClaim", namespace, pvcOf(pod)})
	}
}

// realNodes returns the nodes with the taints that the node controller would add.
func (w *caseWorld) realNodes() []*corev1.Node {
	nodes := all[*corev1.Node](w.store)
	for _, node := range nodes {
		node.ObjectMeta = metav1.ObjectMeta{Name: node.Name, Labels: node.Labels}
		node.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("110")
		if w.kube.down[node.Name] {
			node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule})
		}
		if node.Spec.Unschedulable {
			node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
		}
	}
	return nodes
}

// sceneIn describes the world for the real scheduler. The simulated admission has changed none of its Pods.
func (w *caseWorld) sceneIn(namespace string) scene {
	s := scene{namespace: namespace, nodes: w.realNodes(), laterDefault: w.laterDefault}
	running := all[*corev1.Pod](w.store)
	slices.SortStableFunc(running, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, stored := range running {
		pod := w.withRealClaim(w.sent[stored.Name])
		pod.Labels, pod.Spec.NodeName = stored.Labels, stored.Spec.NodeName
		s.pods = append(s.pods, pod)
	}
	return s
}

// withRealClaim returns the Pod with the controlPlane's PVC that the same nodes can attach.
func (w *caseWorld) withRealClaim(pod *corev1.Pod) *corev1.Pod {
	claim := anyNode
	if pv, bound := get[*corev1.PersistentVolume](w.store, "", w.kube.volumeOf(pod)); bound {
		claim = pv.Spec.NodeAffinity.Required.NodeSelectorTerms[0].MatchExpressions[0].Values[0]
	}
	pod = pod.DeepCopy()
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			v.PersistentVolumeClaim.ClaimName = claim
		}
	}
	return pod
}

// simulate returns the answer of the simulation's admission and scheduler, and changes nothing.
func (w *caseWorld) simulate(pod *corev1.Pod) schedulerAnswer {
	pod = pod.DeepCopy()
	if err := w.admit(pod); err != nil {
		return schedulerAnswer{admission: admissionOf(pod, err), message: err.Error()}
	}
	a := schedulerAnswer{admission: admissionOf(pod, nil), victims: map[string][]string{}}
	for _, node := range w.kube.possibleNodes(pod) {
		a.possible = append(a.possible, node.Name)
	}
	if slices.Sort(a.possible); len(a.possible) > 0 {
		return a
	}
	for _, node := range w.kube.nodes {
		for _, victim := range w.kube.victimsOn(pod, node) {
			a.victims[node] = append(a.victims[node], victim.Name)
		}
		slices.Sort(a.victims[node])
	}
	a.nominated = w.kube.cheapestToPreempt(pod)
	return a
}

// observe returns what the operator makes of the cluster on these nodes.
func (w *caseWorld) observe(cluster *v1alpha1.EtcdCluster, nodes []*corev1.Node) *state.Cluster {
	w.t.Helper()
	objects := reader(maps.Clone(w.store.objects))
	for _, node := range nodes {
		objects[refOf(node)] = node
	}
	observer := w.operators[0].reconciler.Observer
	observer.Cache, w.now = objects, w.now.Add(time.Second)
	c, err := observer.Observe(w.t.Context(), objects, cluster)
	noError(w.t, err)
	observer.AddRoomWithoutPreemption(w.t.Context(), c)
	return c
}

// predict returns the nodes on which the operator expects room for the next Pod. An observation only says whether there
// is such a node, and only while the class changes. So it is made for each node, with no CPU on the others.
func (w *caseWorld) predict() (possible []string) {
	w.t.Helper()
	cluster := w.cluster()
	inPriorityClass("another")(&cluster.Spec)
	for _, candidate := range w.realNodes() {
		nodes := w.realNodes()
		for _, other := range nodes {
			if other.Name != candidate.Name {
				delete(other.Status.Allocatable, corev1.ResourceCPU)
			}
		}
		if member.HasRoomWithoutPreemption(w.observe(cluster, nodes), leavingVoter) {
			possible = append(possible, candidate.Name)
		}
	}
	return possible
}

// nextPod builds the member's Pod with the spec's class, or with the held one.
func (w *caseWorld) nextPod(c *state.Cluster, heldClass *string) *corev1.Pod {
	in := launch.Incarnation(c, c.Members[2])
	if w.next == inSurgeSlot {
		in.Slot, in.Surge = 3, true
	}
	return member.Pod(c.Object, in, state.Start{Voter: w.next == onZonalDisk || w.next == onLocalDisk, HeldClass: heldClass})
}

// placeholderPod builds the Pod that asks for the leaving voter's next node.
func (w *caseWorld) placeholderPod() *corev1.Pod {
	request := state.PlaceholderRequest{Member: leavingVoter, Leaving: []string{leavingVoter}, Preempts: w.placeholderPreempts}
	if w.next == onZonalDisk {
		pv, _ := get[*corev1.PersistentVolume](w.store, "", w.kube.volumeOf(w.sent[leavingVoter]))
		request.Nodes = scheduling.VolumeAffinity(pv)
	}
	return jobs.PlaceholderPod(w.observe(w.cluster(), w.realNodes()), request)
}
