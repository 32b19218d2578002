package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// situation is a cluster, and what happens to it. With each of its autoscalers, it is one row of the table of outcomes.
type situation struct {
	name     string
	hardware hardware
	replicas int32
	spec     specEdit
	events   timeline
	under    []autoscaler
}

// timeline is what happens, by the minute.
type timeline map[int]func(*nodePool)

var (
	fixedSize    = autoscaler{name: "none"}
	atMinimum    = autoscaler{name: "at its minimum", growth: 9}
	aboveMinimum = autoscaler{name: "above its minimum", growth: 9, shrinks: true}
	packing      = autoscaler{name: "packs, stops nodes in 30s", growth: 9, shrinks: true, packs: true, stopTime: 30 * time.Second}

	withAndWithout = []autoscaler{fixedSize, atMinimum}
	everyPoolSize  = []autoscaler{fixedSize, atMinimum, aboveMinimum}
)

func only(a ...autoscaler) []autoscaler { return a }
func zonal(zones string) hardware       { return hardware{zones: zones, zonalDisks: true} }
func localIn(zones string) hardware     { return hardware{zones: zones} }

func situations() []situation {
	return slices.Concat(nodeFailures(), zoneFailures(), secondFailures(), refusedReplacements(),
		maintenanceWork(), addedSeparation(), refusedSeparation(), sizeChanges(), singleMembers(), priorities(),
		packingEvents(), movesNextToRules(), obstructedMoves(),
		unnoticedFailures(), quickConsolidations(), unaskedRestarts())
}

func nodeFailures() []situation {
	hangs := timeline{0: nodeHangs}
	deletesAt := func(name string, after time.Duration) autoscaler {
		return autoscaler{name: "deletes it at " + name, growth: 9, shrinks: true, deletesAfter: after}
	}
	return []situation{
		{"a node hangs; default placement", zonal("abc"), 3, defaultPlacement, hangs, withAndWithout},
		{"a node hangs; default placement, full nodes", hardware{zones: "abc", zonalDisks: true, full: true}, 3, defaultPlacement, hangs, withAndWithout},
		{"a node hangs; required zones", zonal("abc"), 3, requireZones, hangs, append(slices.Clone(everyPoolSize),
			deletesAt("29", 29*time.Minute), deletesAt("30", 30*time.Minute))},
		{"a node hangs; required zones, a spare node", zonal("abca"), 3, requireZones, hangs, only(fixedSize)},
		{"a node hangs; required zones, repair.after 8m", zonal("abc"), 3, repairAfter(8, requireZones), hangs, only(atMinimum)},
		{"a node hangs; required zones, repair.after 30m", zonal("abc"), 3, repairAfter(30, requireZones), hangs, only(atMinimum)},
		{"a node hangs; required nodes", zonal("abc"), 3, requireNodes, hangs, only(atMinimum)},
		{"a node hangs; required nodes, local disks", localIn("abc"), 3, requireNodes, hangs, only(atMinimum, aboveMinimum)},
		{"a node hangs; required nodes, local disks, a spare node", localIn("abca"), 3, requireNodes, hangs, only(fixedSize)},
		{"a node is tainted at 10; required zones", zonal("abc"), 3, requireZones, timeline{0: nodeHangs, 10: nodeIsTainted}, withAndWithout},
		{"a node is deleted; required zones", zonal("abc"), 3, requireZones, timeline{0: nodeIsDeleted}, withAndWithout},
		{"a node reboots for 3; default placement", zonal("abc"), 3, defaultPlacement, timeline{0: nodeHangs, 3: nodeBoots}, only(atMinimum)},
		{"a node is off for 20; required nodes", zonal("abc"), 3, requireNodes, timeline{0: nodeHangs, 20: nodeBoots}, withAndWithout},
		{"a node is off for 50; required nodes", zonal("abc"), 3, requireNodes, timeline{0: nodeHangs, 50: nodeBoots}, only(fixedSize)},
		{"a node is off for 50; required nodes, local disks", localIn("abc"), 3, requireNodes, timeline{0: nodeHangs, 50: nodeBoots}, only(fixedSize)},
	}
}

func zoneFailures() []situation {
	downFor := func(minutes int) timeline { return timeline{0: zoneFails("a"), minutes: zoneReturns} }
	return []situation{
		{"a zone of one node is down for 20; required zones", zonal("abc"), 3, requireZones, downFor(20), only(atMinimum)},
		{"a zone of one node is down for 50; required zones", zonal("abc"), 3, requireZones, downFor(50), only(atMinimum, aboveMinimum)},
		{"a zone is down for 50; required zones", zonal("abcA"), 3, requireZones, downFor(50), everyPoolSize},
		{"a zone is down for 70, without Nodes from 20; required zones", zonal("abcA"), 3, requireZones,
			timeline{0: zoneFails("a"), 20: zoneIsDeleted, 70: zoneReturns}, only(atMinimum)},
		{"a zone stays down, without Nodes from 5; a spread without minDomains", zonal("abc"), 3, spreadOverExistingZones,
			timeline{0: zoneFails("a"), 5: zoneIsDeleted}, only(atMinimum)},
		{"a zone stays down, and a fourth is added at 20; required zones", zonal("abcA"), 3, requireZones,
			timeline{0: zoneFails("a"), 20: func(p *nodePool) { p.kube.addNodeIn("d") }}, only(fixedSize)},
		{"a zone stays down; required nodes", zonal("abcA"), 3, requireNodes, timeline{0: zoneFails("a")}, only(atMinimum)},
		{"a node is deleted, its zone is sold out; required nodes", zonal("abc"), 3, requireNodes, timeline{0: zoneIsDeleted}, only(atMinimum)},
		{"zone a is down, c from 45; five, required zones", zonal("abcab"), 5, requireZones,
			timeline{0: zoneFails("a"), 45: zoneFails("c")}, only(atMinimum)},
		{"zone a is down until 50, b from 45; five, required zones", zonal("abcab"), 5, requireZones,
			timeline{0: zoneFails("a"), 45: zoneFails("b"), 50: zoneReturns}, only(atMinimum)},
		{"a zone is down for 50; five, required nodes", zonal("abcab"), 5, requireNodes, downFor(50), withAndWithout},
	}
}

// secondFailures are cases in which the first member's volume is needed again, or its node does not stay.
func secondFailures() []situation {
	off := func(node string) func(*nodePool) { return func(p *nodePool) { p.kube.powerOff(node) } }
	on := func(node string) func(*nodePool) { return func(p *nodePool) { p.kube.powerOn(node) } }
	flaps := timeline{80: nodeHangs}
	for minute := 0; minute < 80; minute += 20 {
		flaps[minute], flaps[minute+18] = nodeHangs, nodeBoots
	}
	return []situation{
		{"a node is off for 10, another from 8 to 40; required nodes, repair.after 5m", zonal("aaa"), 3, repairAfter(5, requireNodes),
			timeline{0: off("node-0"), 8: off("node-1"), 10: on("node-0"), 40: on("node-1")}, only(fixedSize)},
		{"a node is off for 50, another from 45; required nodes", zonal("aaa"), 3, requireNodes,
			timeline{0: off("node-0"), 45: off("node-1"), 50: on("node-0")}, only(fixedSize)},
		{"a node is off for 50, another from 45; required nodes, a spare node under pressure", zonal("aaa"), 3, requireNodes,
			timeline{0: inTurn(nodeIsAdded, newNodeIsUnderPressure, off("node-0")), 45: off("node-1"), 50: on("node-0")}, only(fixedSize)},
		{"a node returns for 2 of every 20; required nodes", zonal("aaa"), 3, requireNodes, flaps, withAndWithout},
		{"a node hangs, another member is evicted at 25; five, required nodes", hardware{zones: "aaaaa", zonalDisks: true, full: true}, 5,
			requireNodes, timeline{0: off("node-0"), 25: func(p *nodePool) { p.kube.evict(p.kube.podsOf("node-1")[0]) }, 50: on("node-0")}, only(fixedSize)},
		{"zone a is down, c from 45; five, required nodes", zonal("abcab"), 5, requireNodes,
			timeline{0: zoneFails("a"), 45: zoneFails("c")}, only(fixedSize)},
	}
}

// refusedReplacements are cases in which a new member lacks more than a node.
func refusedReplacements() []situation {
	offFor50 := func(obstacle func(*nodePool)) timeline {
		return timeline{0: inTurn(obstacle, nodeHangs), 50: nodeBoots}
	}
	withoutClass := func(s *v1alpha1.EtcdClusterSpec) {
		requireNodes(s)
		s.Storage.StorageClassName = nil
	}
	filled := timeline{0: nodeHangs, 25: inTurn(nodeIsAdded, newNodeIsFilled), 50: nodeBoots}
	return []situation{
		{"a node is off for 50; required nodes, a quota of three PVCs", zonal("aaa"), 3, requireNodes, offFor50(limitPVCs), withAndWithout},
		{"a node is off for 50; default placement, a quota of three PVCs", zonal("aaa"), 3, defaultPlacement, offFor50(limitPVCs), only(fixedSize)},
		{"a node is off for 50; required nodes, hand-made volumes without a class", zonal("aaa"), 3, withoutClass,
			offFor50(volumesAreClassless), withAndWithout},
		{"a node is off for 50, and a full one is added at 25; required nodes", zonal("aaa"), 3, requireNodes, filled, only(fixedSize)},
		{"a node hangs, and a full one is added at 3; required zones, a PriorityClass", zonal("abc"), 3, withPriority(requireZones),
			timeline{0: nodeHangs, 3: inTurn(nodeIsAdded, newNodeIsFilled)}, only(fixedSize)},
		{"a node hangs; default placement, a quota of three Pods", zonal("abc"), 3, defaultPlacement,
			timeline{0: inTurn(limitPods, nodeHangs)}, only(fixedSize)},
		{"a node hangs; required nodes, a quota of three Pods", zonal("abc"), 3, requireNodes,
			timeline{0: inTurn(limitPods, nodeHangs)}, only(atMinimum)},
		{"a node is deleted, its zone is sold out; required nodes, a quota of three Pods", zonal("abc"), 3, requireNodes,
			timeline{0: inTurn(limitPods, zoneIsDeleted)}, only(atMinimum)},
	}
}

func maintenanceWork() []situation {
	drain := timeline{0: nodeIsDrained, 10: nodeIsUncordoned}
	rebootsUntil := func(minute int) timeline {
		return timeline{0: nodeIsDrained, 2: nodeHangs, minute: nodeBoots, minute + 1: nodeIsUncordoned}
	}
	swap := timeline{0: nodeIsDrained, 2: nodeIsDeleted, 15: nodeIsAdded}
	return []situation{
		{"a node is drained for 10; default placement", zonal("aaa"), 3, defaultPlacement, drain, only(fixedSize)},
		{"a node is drained for 10; required zones", zonal("abc"), 3, requireZones, drain, withAndWithout},
		{"a node is drained for 10; required zones, a spare node", zonal("abca"), 3, requireZones, drain, only(fixedSize)},
		{"a node upgrade takes 20; required nodes, local disks", localIn("abc"), 3, requireNodes, rebootsUntil(20), withAndWithout},
		{"a node upgrade takes 40; required zones", zonal("abc"), 3, requireZones, rebootsUntil(40), only(fixedSize)},
		{"a node is swapped within 15; required zones", zonal("abc"), 3, requireZones, swap, withAndWithout},
	}
}

func addedSeparation() []situation {
	adds := func(edit specEdit) timeline { return timeline{0: func(p *nodePool) { p.edit(edit) }} }
	later := adds(requireNodes)
	later[30] = nodeIsAdded
	whileCordoned := timeline{0: inTurn(nodeIsCordoned, adds(spreadOver(corev1.LabelHostname))[0]), 60: nodeIsUncordoned}
	advised := adds(requireZones)
	advised[2], advised[15] = colocatedMemberIsReplaced, colocatedMemberIsReplaced
	tainted := adds(requireZones)
	tainted[5] = func(p *nodePool) { p.kube.taint("node-0", true) }
	tainted[20] = func(p *nodePool) { p.kube.taint("node-0", false) }
	return []situation{
		{"separate nodes are required later; on two nodes", zonal("aa"), 3, defaultPlacement, adds(requireNodes), withAndWithout},
		{"separate nodes are required later; on one node", zonal("a"), 3, defaultPlacement, adds(requireNodes),
			only(atMinimum, autoscaler{name: "adds only one node", growth: 1})},
		{"separate nodes are required later; a node is added at 30", zonal("aa"), 3, defaultPlacement, later, only(fixedSize)},
		{"separate nodes are required later; a full node is added at 30, a PriorityClass", zonal("aa"), 3, withPriority(defaultPlacement),
			timeline{0: adds(requireNodes)[0], 30: inTurn(nodeIsAdded, newNodeIsFilled)}, only(fixedSize)},
		{"separate nodes are required later; local disks", localIn("ab"), 3, defaultPlacement, adds(requireNodes), withAndWithout},
		{"separate nodes are required later; five on two nodes", zonal("aa"), 5, defaultPlacement, adds(requireNodes), only(atMinimum)},
		{"separate nodes are required later; five, required zones, a node affinity", zonal("abc"), 5, withNodeAffinity(requireZones),
			adds(withNodeAffinity(requireNodes)), only(atMinimum)},
		{"separate nodes are required later; five, required zones", zonal("abc"), 5, requireZones, adds(requireNodes), only(atMinimum)},
		{"a spread over nodes is required later; on one node", zonal("a"), 3, defaultPlacement, adds(spreadOver(corev1.LabelHostname)), only(atMinimum)},
		{"a spread over nodes is required later; five, local disks, a tainted node", localIn("abcA"), 5, defaultPlacement,
			adds(spreadOver(corev1.LabelHostname)), only(fixedSize)},
		{"a spread is added while a node is cordoned for 60; required nodes", zonal("aaa"), 3, requireNodes, whileCordoned, withAndWithout},
		{"zones are required later; in one zone, whose node is tainted from 5 to 20", zonal("a"), 3, defaultPlacement, tainted, only(fixedSize)},
		{"zones are required later; in one zone, and members are replaced as advised", zonal("a"), 3, defaultPlacement, advised, only(atMinimum)},
		{"a node hangs, and separate nodes are required at 10; required zones", zonal("abc"), 3, requireZones,
			timeline{0: nodeHangs, 10: adds(requireNodes)[0]}, only(atMinimum)},
		{"zones are required later; in two zones", zonal("aab"), 3, defaultPlacement, adds(requireZones), only(atMinimum)},
	}
}

// priorities has cases in which a pending Pod could outrank a voter.
func priorities() []situation {
	high, scaled := inPriorityClass("high"), only(atMinimum)
	return []situation{
		{"a class and zones are added; in one zone, and members are replaced as advised", zonal("a"), 3, defaultPlacement,
			asAdvisedAfter(userEdits(high, requireZones)), scaled},
		{"a class and separate nodes are added; a full node is added at 30", zonal("aa"), 3, defaultPlacement,
			timeline{0: userEdits(high, requireNodes), 30: inTurn(nodeIsAdded, newNodeIsFilled)}, only(fixedSize)},
		{"a class and separate nodes are added; a quota of three Pods", zonal("aa"), 3, defaultPlacement,
			timeline{0: inTurn(limitPods, userEdits(high, requireNodes))}, withAndWithout},
		{"a node hangs; required zones, a negative class", zonal("abc"), 3, together(inPriorityClass("negative"), requireZones),
			timeline{0: nodeHangs}, scaled},
		{"a node hangs; required zones, a later default class", zonal("abc"), 3, requireZones,
			timeline{0: inTurn(defaultClassIsAdded, nodeHangs)}, scaled},
	}
}

// refusedSeparation has cases in which a quota has no room for the placeholders.
func refusedSeparation() []situation {
	edits := func(edit specEdit) func(*nodePool) { return func(p *nodePool) { p.edit(edit) } }
	separates := inTurn(limitPods, edits(requireNodes))
	unrelated := edits(inPod(func(p *v1alpha1.PodSpec) { p.Env = []corev1.EnvVar{{Name: "GOGC", Value: "50"}} }))
	whileCordoned := timeline{0: inTurn(limitPods, nodeIsCordoned, edits(spreadOver(corev1.LabelHostname))), 60: nodeIsUncordoned}
	return []situation{
		{"separate nodes are required later; a quota of three Pods", zonal("aa"), 3, defaultPlacement, timeline{0: separates}, withAndWithout},
		{"separate nodes are required later; a quota of three Pods, an edit at 30", zonal("aa"), 3, defaultPlacement,
			timeline{0: separates, 30: unrelated}, only(fixedSize)},
		{"separate nodes are required later; on one node, a quota of four Pods", zonal("a"), 3, defaultPlacement,
			timeline{0: inTurn(limitPodsTo(4), edits(requireNodes))}, only(atMinimum)},
		{"a spread is added while a node is cordoned for 60; a quota of three Pods", zonal("aaa"), 3, requireNodes, whileCordoned, only(fixedSize)},
	}
}

func sizeChanges() []situation {
	scalesTo := func(replicas int32) timeline { return timeline{0: func(p *nodePool) { scale(p.world, replicas) }} }
	skewedBefore := func(edit func(*nodePool)) timeline {
		return timeline{0: zoneFails("a"), 2: scalesTo(3)[0], 10: edit, 40: zoneReturns}
	}
	upgrades := func(p *nodePool) { p.edit(release("3.7.3")) }
	onOlderMinor := func(s *v1alpha1.EtcdClusterSpec) {
		requireZones(s)
		release("3.6.14")(s)
	}
	abrupt := autoscaler{name: "packs, stops nodes at once", growth: 9, shrinks: true, packs: true}
	return []situation{
		{"three become five; required nodes", zonal("abc"), 3, requireNodes, scalesTo(5), withAndWithout},
		{"five become three; required zones", zonal("abcab"), 5, requireZones, scalesTo(3), only(atMinimum)},
		{"five become three while a zone is down for 40, and restart; required zones", zonal("abcab"), 5, requireZones,
			skewedBefore(func(p *nodePool) { p.restartAll() }), only(fixedSize)},
		{"five become three while a zone is down for 40, and lose a Pod; required zones", zonal("abcab"), 5, requireZones,
			skewedBefore(func(p *nodePool) { p.deletePods("demo-4") }), only(fixedSize)},
		{"five become three while a zone is down for 40, and upgrade; required zones", zonal("abcab"), 5, onOlderMinor,
			skewedBefore(upgrades), only(fixedSize)},
		{"nodes are underused; default placement", zonal("aaa"), 3, defaultPlacement, nil, only(packing, abrupt)},
		{"nodes are underused; required nodes", zonal("aaa"), 3, requireNodes, nil, only(packing)},
	}
}

func singleMembers() []situation {
	return []situation{
		{"a node is off for 40; one member", zonal("aa"), 1, defaultPlacement, timeline{0: nodeHangs, 40: nodeBoots}, only(fixedSize)},
		{"a node hangs; one member", zonal("aa"), 1, defaultPlacement, timeline{0: nodeHangs}, only(aboveMinimum)},
		{"a node is deleted; one member", zonal("a"), 1, defaultPlacement, timeline{0: nodeIsDeleted}, only(atMinimum)},
		{"a node is drained for 10; one member", zonal("a"), 1, defaultPlacement, timeline{0: nodeIsDrained, 10: nodeIsUncordoned}, withAndWithout},
	}
}

func defaultPlacement(*v1alpha1.EtcdClusterSpec) {}

func repairAfter(minutes time.Duration, placement specEdit) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		placement(s)
		s.Repair = &v1alpha1.RepairSpec{After: &metav1.Duration{Duration: minutes * time.Minute}}
	}
}

func withPriority(placement specEdit) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		placement(s)
		inPod(func(p *v1alpha1.PodSpec) { p.PriorityClassName = new("high") })(s)
	}
}

// withNodeAffinity stands for a dedicated node pool. It excludes no node.
func withNodeAffinity(placement specEdit) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		placement(s)
		pod := s.PodTemplate.Spec
		if pod.Affinity == nil {
			pod.Affinity = &corev1.Affinity{}
		}
		pod.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
				{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: []string{"a", "b", "c"}},
			}}},
		}}
	}
}

// requireZones is the placement of the production sample.
var requireZones = spreadOver(corev1.LabelTopologyZone)

func spreadOverExistingZones(s *v1alpha1.EtcdClusterSpec) {
	requireZones(s)
	s.PodTemplate.Spec.TopologySpreadConstraints[0].MinDomains = nil
}

func spreadOver(key string) specEdit {
	return inPod(func(p *v1alpha1.PodSpec) {
		p.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{TopologyKey: key, MaxSkew: 1, MinDomains: new(int32(3)), WhenUnsatisfiable: corev1.DoNotSchedule},
		}
	})
}

var requireNodes = inPod(func(p *v1alpha1.PodSpec) {
	p.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
			TopologyKey:   corev1.LabelHostname,
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"quorate.dev/cluster": clusterName}},
		}},
	}}
})
