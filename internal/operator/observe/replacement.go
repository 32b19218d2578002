package observe

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readReplacementRoom finds out whether a new member could be scheduled, while a voter lacks its node. It cannot see
// other applications' Pods, so it may find room where there is none.
func (o *Observer) readReplacementRoom(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if !c.Etcd.Listed || !slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Health == state.Unhealthy && m.Volume != nil && m.NodeName() != "" && !c.Nodes[m.NodeName()].Ready
	}) {
		return nil
	}
	room, err := o.hasRoom(ctx, reader, c)
	if err == nil && !room && member.Unproven(c) {
		room, err = o.hasRoom(ctx, reader, member.AsProven(c))
	}
	c.NoRoom = !room
	return err
}

func (o *Observer) hasRoom(ctx context.Context, reader client.Reader, c *state.Cluster) (bool, error) {
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return false, err
	}
	open, err := admitting(ctx, reader, c, &state.Member{}, nodes)
	if err != nil {
		return false, err
	}
	var names []string
	for _, n := range keepingSpread(c, nodes, open) {
		names = append(names, n.Name)
	}
	local := func(m state.Member) bool {
		return m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Searched && !m.Volume.PV.Zonal
	}
	if len(names) == 0 || !slices.ContainsFunc(c.Members, local) {
		return len(names) > 0, nil
	}
	supply, err := o.readSupply(ctx, reader, c, c.NewVolumeClass())
	if apierrors.IsForbidden(err) { // the role of an earlier release has no StorageClasses
		return true, nil
	}
	return !supply.Static || supply.Fitting(0, names...) > 0, err
}

// keepingSpread returns the open nodes on which one more member would meet the required anti-affinity and spread
// constraints (kube-scheduler, plugins interpodaffinity and podtopologyspread).
func keepingSpread(c *state.Cluster, nodes, open []corev1.Node) []corev1.Node {
	spec := member.PodTemplateSpec(c.Object)
	if a := spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			if selectsMembers(c, term.LabelSelector) {
				counts := membersByDomain(c, nodes, term.TopologyKey)
				open = slices.DeleteFunc(open, func(n corev1.Node) bool { return counts[n.Labels[term.TopologyKey]] > 0 })
			}
		}
	}
	for _, s := range spec.TopologySpreadConstraints {
		if s.WhenUnsatisfiable != corev1.DoNotSchedule || s.LabelSelector != nil && !selectsMembers(c, s.LabelSelector) {
			continue
		}
		counts, least := membersByDomain(c, countedBy(c, s, nodes), s.TopologyKey), int32(0)
		if len(counts) >= max(1, int(ptr.Deref(s.MinDomains, 1))) {
			least = slices.Min(slices.Collect(maps.Values(counts)))
		}
		open = slices.DeleteFunc(open, func(n corev1.Node) bool {
			count, labeled := counts[n.Labels[s.TopologyKey]]
			return !labeled || count+1-least > s.MaxSkew
		})
	}
	return open
}

func selectsMembers(c *state.Cluster, s *metav1.LabelSelector) bool {
	selector, err := metav1.LabelSelectorAsSelector(s)
	own := metadata.ObjectLabels(c.Object.Name, metadata.ComponentMember)
	return err == nil && selector.Matches(labels.Merge(member.UserMetadata(c.Object).Labels, own))
}

// countedBy returns the nodes whose domains a constraint compares. By default, that includes nodes that are down.
func countedBy(c *state.Cluster, s corev1.TopologySpreadConstraint, nodes []corev1.Node) []corev1.Node {
	spec := member.PodTemplateSpec(c.Object)
	required := nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity)
	return slices.DeleteFunc(slices.Clone(nodes), func(n corev1.Node) bool {
		fits, _ := required.Match(&n)
		is := c.Nodes[n.Name]
		return !fits && ptr.Deref(s.NodeAffinityPolicy, "") != corev1.NodeInclusionPolicyIgnore ||
			(!is.Ready || is.Unschedulable || is.Repels) && ptr.Deref(s.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor
	})
}

// membersByDomain counts the voters on ready nodes for each value of a node label.
func membersByDomain(c *state.Cluster, nodes []corev1.Node, key string) map[string]int32 {
	onNode, counts := map[string]int32{}, map[string]int32{}
	for _, m := range c.Voters() {
		if c.Nodes[m.NodeName()].Ready {
			onNode[m.NodeName()]++
		}
	}
	for i := range nodes {
		if domain := nodes[i].Labels[key]; domain != "" {
			counts[domain] += onNode[nodes[i].Name]
		}
	}
	return counts
}
