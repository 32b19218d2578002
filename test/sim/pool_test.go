package sim

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// nodePool is a world with nodes in zones, disks that take time to move, and a scheduler that obeys required separation.
// It shares no code with the operator's predictions.
type nodePool struct {
	*advised
	hardware

	// foreign are the nodes of other pools, whose taint keeps members away.
	foreign map[string]bool
	// soldOut are the zones in which no new node can start.
	soldOut map[string]bool
	// victim is the node that a case's events are about, once one has chosen it.
	victim string
}

// hardware is what a pool begins with.
type hardware struct {
	// zones has a letter for each node, which is its zone. A capital letter is a node of another pool.
	zones string
	// localDisks ties each volume to its node, instead of its zone.
	localDisks bool
	// full leaves each node room for only one member, which the operator cannot see.
	full bool
}

func newNodePool(t *testing.T, h hardware) *nodePool {
	t.Helper()
	p := &nodePool{advised: emptyWorld(t, len(h.zones)), hardware: h, foreign: map[string]bool{}, soldOut: map[string]bool{}}
	disks := cloud{attach: 10 * time.Second, detach: 15 * time.Second, forcedDetach: 6 * time.Minute}
	if h.localDisks {
		disks = cloud{}
	}
	p.kube.enterCloud(disks, false)
	for i, name := range p.kube.nodes {
		zone := h.zones[i : i+1]
		p.foreign[name] = zone != strings.ToLower(zone)
		p.labelNode(name, strings.ToLower(zone))
	}
	p.obstacles.placement = p.placePod
	if !h.localDisks {
		p.tieDisksToZones()
	}
	return p
}

func (p *nodePool) labelNode(name, zone string) {
	p.kube.putInZone(name, zone)
	node := p.kube.node(name)
	node.Labels[corev1.LabelTopologyZone] = zone
	if p.foreign[name] {
		node.Spec.Taints = []corev1.Taint{{Key: "example.com/other-pool", Effect: corev1.TaintEffectNoSchedule}}
	}
	p.store.put(node)
}

func (p *nodePool) addNodeIn(zone string) {
	p.joinNode()
	name := p.kube.nodes[len(p.kube.nodes)-1]
	p.log("%s joins in zone %s", name, zone)
	p.labelNode(name, zone)
}

// destroyNode deletes a machine. Only a local disk is lost with it.
func (p *nodePool) destroyNode(name string) {
	if p.localDisks {
		p.kube.removeNode(name)
	} else {
		p.kube.deleteNode(name)
	}
	p.kube.uncordon(name)
}

func (p *nodePool) tieDisksToZones() {
	known := 0
	p.always(func() {
		if len(p.kube.disks) != known {
			known = len(p.kube.disks)
			p.kube.setAffinities(func(d *disk) *corev1.NodeSelector { return onLabel(zoneLabel, p.zoneOf(d.node)) })
		}
	})
}

func (p *nodePool) zoneOf(node string) string { return p.kube.cloud.zones[node] }

func (p *nodePool) nodesIn(zone string) []string {
	return slices.DeleteFunc(slices.Clone(p.kube.nodes), func(n string) bool { return p.zoneOf(n) != zone })
}

// placePod returns the node for the Pod, or "". A zonal disk follows the Pod.
func (p *nodePool) placePod(pod *corev1.Pod) string {
	node := p.bestNode(pod)
	if d := p.kube.diskOf(pod); d != nil && node != "" {
		d.node = node
	}
	return node
}

// bestNode prefers a node without members, and then a zone without members, as the default affinity asks.
func (p *nodePool) bestNode(pod *corev1.Pod) string {
	open := slices.DeleteFunc(slices.Clone(p.kube.nodes), func(n string) bool {
		return !p.kube.schedulable(n) || p.foreign[n] || n == pod.Spec.NodeName || !p.admits(pod, n, p.zoneOf(n))
	})
	if len(open) == 0 {
		return ""
	}
	onNode, inZone := p.countMembers(pod, corev1.LabelHostname), p.countMembers(pod, corev1.LabelTopologyZone)
	return slices.MinFunc(open, func(a, b string) int {
		return cmp.Or(onNode[a]-onNode[b], inZone[p.zoneOf(a)]-inZone[p.zoneOf(b)])
	})
}

// admits reports whether the node, which need not exist yet, passes the scheduler's filters.
func (p *nodePool) admits(pod *corev1.Pod, node, zone string) bool {
	if d := p.kube.diskOf(pod); d != nil && (p.zoneOf(d.node) != zone || (p.localDisks && d.node != node)) {
		return false
	}
	repels := func(other *corev1.Pod) bool {
		return other.UID != pod.UID && (p.full || requiresOwnNode(pod) || requiresOwnNode(other))
	}
	breaks := func(s corev1.TopologySpreadConstraint) bool { return p.exceedsSkew(pod, s, node, zone) }
	return pinnedTo(pod, node) && !slices.ContainsFunc(p.kube.podsOf(node), repels) &&
		!slices.ContainsFunc(pod.Spec.TopologySpreadConstraints, breaks)
}

func requiresOwnNode(pod *corev1.Pod) bool {
	a := pod.Spec.Affinity
	return a != nil && a.PodAntiAffinity != nil && len(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
}

// exceedsSkew follows kube-scheduler's podtopologyspread with its default policies, under which tainted and unready
// nodes count as domains.
func (p *nodePool) exceedsSkew(pod *corev1.Pod, s corev1.TopologySpreadConstraint, node, zone string) bool {
	counts, domain := p.countMembers(pod, s.TopologyKey), zone
	if s.TopologyKey == corev1.LabelHostname {
		domain = node
	}
	counts[domain] += 0
	fewest := 0
	if s.MinDomains == nil || len(counts) >= int(*s.MinDomains) {
		fewest = slices.Min(slices.Collect(maps.Values(counts)))
	}
	return counts[domain]+1-fewest > int(s.MaxSkew)
}

// countMembers counts the other Pods that are not terminating, for each value of the nodes' label.
func (p *nodePool) countMembers(besides *corev1.Pod, label string) map[string]int {
	counts, domainOf := map[string]int{}, map[string]string{}
	for _, node := range view[*corev1.Node](p.store) {
		domainOf[node.Name] = node.Labels[label]
		counts[node.Labels[label]] = 0
	}
	for _, pod := range view[*corev1.Pod](p.store) {
		if domain := domainOf[pod.Spec.NodeName]; domain != "" && pod.UID != besides.UID && pod.DeletionTimestamp == nil {
			counts[domain]++
		}
	}
	return counts
}
