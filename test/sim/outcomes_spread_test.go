package sim

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The cases in this file leave a majority on one node, unless the operator prevents or ends that.

var (
	rebootOf8 = timeline{0: nodeHangs, 8: nodeBoots}
	drainOf10 = timeline{0: nodeIsDrained, 10: nodeIsUncordoned}
)

func packingEvents() []situation {
	inPlace, surge, drains := timeline{}, timeline{}, timeline{}
	for i := range 3 {
		node := fmt.Sprint("node-", i)
		inPlace[10*i] = func(p *nodePool) { p.kube.drain(node) }
		inPlace[10*i+3] = func(p *nodePool) { p.kube.powerOff(node) }
		inPlace[10*i+6] = func(p *nodePool) { p.kube.powerOn(node) }
		inPlace[10*i+7] = func(p *nodePool) { p.kube.uncordon(node) }
		surge[10*i] = func(p *nodePool) { nodeIsAdded(p); p.kube.drain(node) }
		surge[10*i+4] = func(p *nodePool) { p.kube.destroyNode(node) }
	}
	for minute := 0; minute <= 60; minute += 15 {
		drains[minute], drains[minute+2] = nodeIsDrained, nodeIsUncordoned
	}
	scalesTo := func(replicas int32) func(*nodePool) { return func(p *nodePool) { scale(p.world, replicas) } }
	fixed, inCloud := only(fixedSize), autoscaler{name: "none, in a cloud", inCloud: true}
	return []situation{
		{"a node reboots for 8; default placement", zonal("aaa"), 3, defaultPlacement, rebootOf8, fixed},
		{"a node reboots for 8; local disks", localIn("aaa"), 3, defaultPlacement, rebootOf8, fixed},
		{"a node reboots for 8; three zones", zonal("abc"), 3, defaultPlacement, rebootOf8, only(fixedSize, packing)},
		{"a node reboots for 8; ephemeral", zonal("aaa"), 3, inMemory, rebootOf8, fixed},
		{"a node is drained for 10; five on three nodes", zonal("aaa"), 5, defaultPlacement, drainOf10, fixed},
		{"a node is drained every 15", zonal("aaa"), 3, defaultPlacement, drains, fixed},
		{"all nodes are upgraded in place", zonal("aaa"), 3, defaultPlacement, inPlace, withAndWithout},
		{"all nodes are upgraded in place; local disks", localIn("aaa"), 3, defaultPlacement, inPlace, fixed},
		{"all nodes are replaced by new ones", zonal("aaa"), 3, defaultPlacement, surge, fixed},
		{"a Pod is deleted; on one node", zonal("a"), 3, defaultPlacement, timeline{0: podIsDeleted}, only(fixedSize, inCloud, atMinimum)},
		{"a Pod is deleted, and its node fills", zonal("aaa"), 3, defaultPlacement, timeline{0: inTurn(nodeIsFilled, podIsDeleted)}, withAndWithout},
		{"nodes are underused; five on three nodes", zonal("aaa"), 5, defaultPlacement, nil, only(packing)},
		{"nodes are underused; five on five nodes", zonal("aaaaa"), 5, defaultPlacement, nil, only(packing)},
		{"three become five, and three at 15; local disks", localIn("aaa"), 3, defaultPlacement, timeline{0: scalesTo(5), 15: scalesTo(3)}, fixed},
		{"the operator is upgraded, and a node is added; on two nodes", zonal("aa"), 3, defaultPlacement,
			timeline{0: inTurn(operatorIsUpgraded, nodeIsAdded)}, fixed},
	}
}

// movesNextToRules have placement rules from the spec or from a policy.
func movesNextToRules() []situation {
	fixed := only(fixedSize)
	return []situation{
		{"a node reboots for 8; a preferred anti-affinity, local disks", localIn("aaa"), 3, preferNodes, rebootOf8, fixed},
		{"a node is drained for 10; a preferred anti-affinity", zonal("aaa"), 3, preferNodes, drainOf10, fixed},
		{"a node reboots for 8; an anti-affinity that selects no member", localIn("aaa"), 3, avoidOtherPods, rebootOf8, fixed},
		{"a node is drained for 10; two required zones", zonal("aab"), 3, spreadOverExistingZones, drainOf10, fixed},
		{"a node reboots for 8; two required zones, local disks", localIn("aab"), 3, spreadOverExistingZones, rebootOf8, fixed},
		{"a node is added to the other zone; two required zones", zonal("ab"), 3, spreadOverExistingZones,
			timeline{0: func(p *nodePool) { p.kube.addNodeIn("b") }}, fixed},
		{"a node is drained for 10; a ScheduleAnyway spread", zonal("aaa"), 3, optOutOfSpread, drainOf10, fixed},
		{"a node is drained for 10; manual repair", zonal("aaa"), 3, manualRepair, drainOf10, fixed},
		{"a node hangs; a policy adds a spread over nodes", zonal("aaaa"), 3, defaultPlacement, timeline{0: inTurn(policyAddsSpread, nodeHangs)}, fixed},
		{"a Pod is deleted; a policy adds a spread over nodes", zonal("aaa"), 3, defaultPlacement, timeline{0: inTurn(policyAddsSpread, podIsDeleted)}, fixed},
	}
}

// obstructedMoves are cases in which a move must not begin, or misses.
func obstructedMoves() []situation {
	fixed, fills := only(fixedSize), atTheMove(nodeIsFilled)
	fillsHigh := atTheMove(func(p *nodePool) { p.kube.pool.filled, p.kube.pool.filledHigh = p.victimNode(), true })
	return []situation{
		{"a node reboots for 8; local disks, a quota of three PVCs from 10", localIn("aaa"), 3, defaultPlacement,
			timeline{0: nodeHangs, 8: nodeBoots, 10: limitPVCs}, fixed},
		{"a node is added; on two nodes, hand-made volumes without a class", localIn("aa"), 3,
			func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil }, timeline{0: inTurn(volumesAreClassless, nodeIsAdded)}, fixed},
		{"a node is drained for 10, and fills as the move begins", zonal("aaa"), 3, defaultPlacement,
			timeline{0: nodeIsDrained, 10: inTurn(nodeIsUncordoned, fills)}, fixed},
		{"a node reboots for 8, and fills as the move begins; local disks", localIn("aaa"), 3, defaultPlacement,
			timeline{0: nodeHangs, 8: inTurn(nodeBoots, fills)}, fixed},
		{"a node reboots for 8, and hangs at 14; local disks", localIn("aaa"), 3, defaultPlacement,
			timeline{0: nodeHangs, 8: nodeBoots, 14: nodeHangs}, fixed},
		{"a node is drained for 10; a later default class", zonal("aaa"), 3, defaultPlacement,
			timeline{0: inTurn(defaultClassIsAdded, nodeIsDrained), 10: nodeIsUncordoned}, fixed},
		{"a node is drained for 10, and fills as the move begins; a default class from 12", zonal("aaa"), 3, defaultPlacement,
			timeline{0: nodeIsDrained, 10: inTurn(nodeIsUncordoned, fillsHigh), 12: defaultClassIsAdded}, fixed},
	}
}

func nodeIsFilled(p *nodePool) { p.kube.pool.filled = p.victimNode() }
func podIsDeleted(p *nodePool) { p.deletePods(p.kube.podsOf(p.victimNode())[0].Name) }

// atTheMove holds the event back until the operator has recorded a move.
func atTheMove(event func(*nodePool)) func(*nodePool) {
	return func(p *nodePool) {
		p.always(func() {
			if existing[*corev1.ConfigMap](p.advised, "demo-latch").Data[movedApartKey] != "" {
				event(p)
			}
		})
	}
}

// operatorIsUpgraded turns the Pods into those of a55654a3.
func operatorIsUpgraded(p *nodePool) {
	for _, pod := range all[*corev1.Pod](p.store) {
		pod.Spec.TopologySpreadConstraints = slices.DeleteFunc(pod.Spec.TopologySpreadConstraints, isDefaultSpread)
		delete(pod.Labels, apartLabel)
		p.store.put(pod)
	}
	p.restart(0)
}

func policyAddsSpread(p *nodePool) {
	p.obstacles.admission = func(obj client.Object) error {
		if pod, isPod := obj.(*corev1.Pod); isPod {
			addPolicySpread(pod)
		}
		return nil
	}
}

func addPolicySpread(pod *corev1.Pod) {
	pod.Spec.TopologySpreadConstraints = append(pod.Spec.TopologySpreadConstraints, corev1.TopologySpreadConstraint{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
		LabelSelector: withLabel("quorate.dev/cluster", clusterName),
	})
}

func withLabel(key, value string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{key: value}}
}

var optOutOfSpread = inPod(func(p *v1alpha1.PodSpec) {
	p.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
		{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway},
	}
})

var preferNodes = inPod(func(p *v1alpha1.PodSpec) {
	p.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname, LabelSelector: withLabel("quorate.dev/cluster", clusterName),
		}}},
	}}
})

// avoidOtherPods is a rule that was copied from another chart.
var avoidOtherPods = inPod(func(p *v1alpha1.PodSpec) {
	p.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
			{TopologyKey: corev1.LabelHostname, LabelSelector: withLabel("app", "etcd")},
		},
	}}
})
