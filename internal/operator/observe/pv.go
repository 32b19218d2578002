package observe

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
)

// readPVs reads the PersistentVolumes of the members and of a recovery. It also finds the nodes to which a volume can
// be attached, if its member is not healthy, its node is gone, or the spec limits the nodes.
func (o *Observer) readPVs(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if r := c.Underway(); r != nil && r.Volume != nil && r.Volume.PersistentVolume != "" {
		if _, err := o.readPV(ctx, reader, r.Volume); err != nil {
			return err
		}
	}
	var nodes []corev1.Node
	for i := range c.Members {
		m := &c.Members[i]
		if m.Volume == nil || m.Volume.PersistentVolume == "" {
			continue
		}
		pv, err := o.readPV(ctx, reader, m.Volume)
		if err != nil {
			return err
		}
		if pv == nil || m.Health == state.Healthy && !onMissingNode(c, m) && !limitsNodes(c.Object) {
			continue
		}
		if nodes == nil {
			if nodes, err = o.listNodes(ctx, reader, c); err != nil {
				return err
			}
		}
		if err := findHosts(pv, nodes, m.Volume.PV); err != nil {
			return fmt.Errorf("PersistentVolume %s of PVC %s: %w", pv.Name, m.Volume.Name, err)
		}
		m.Volume.PV.Path = pathOf(pv)
		m.Volume.PV.Zonal = zonal(pv, m.Volume.Node)
		m.Volume.PV.Excluded = excluded(c.Object, nodes, m.Volume.PV.Hosts)
	}
	return nil
}

func onMissingNode(c *state.Cluster, m *state.Member) bool {
	if m.Pod == nil || m.Pod.Node == "" {
		return false
	}
	_, exists := c.Nodes[m.Pod.Node]
	return !exists
}

// readPV reads a PersistentVolume; nil if it was deleted or replaced by another of the same name. One that appears to
// be missing is read again live, because the cache may show a bound PVC before it shows the PersistentVolume.
func (o *Observer) readPV(
	ctx context.Context, reader client.Reader, v *state.Volume,
) (*corev1.PersistentVolume, error) {
	pv, err := boundPV(ctx, reader, v)
	if err == nil && pv == nil {
		pv, err = boundPV(ctx, o.Live, v)
	}
	if err != nil {
		return nil, err
	}
	v.PV = &state.PV{Gone: pv == nil, Terminating: pv != nil && pv.DeletionTimestamp != nil}
	return pv, nil
}

// boundPV returns the PVC's PersistentVolume; nil if there is none.
func boundPV(ctx context.Context, reader client.Reader, v *state.Volume) (*corev1.PersistentVolume, error) {
	var pv corev1.PersistentVolume
	err := reader.Get(ctx, client.ObjectKey{Name: v.PersistentVolume}, &pv)
	switch ref := pv.Spec.ClaimRef; {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read PersistentVolume %s: %w", v.PersistentVolume, err)
	case ref != nil && ref.UID != "" && ref.UID != v.UID:
		return nil, nil
	}
	return &pv, nil
}

// nodePage is how many nodes are read live at once. Each comes with a long list of images.
const nodePage = 250

// listNodes lists all nodes that can run etcd, and adds them to those that are known. It keeps the time at which a node
// was first seen not ready.
func (o *Observer) listNodes(ctx context.Context, reader client.Reader, c *state.Cluster) ([]corev1.Node, error) {
	var nodes []corev1.Node
	tolerated := tolerations(c)
	opts := client.ListOptions{}
	live := reader == o.Live // a cache returns everything at once, without pagination
	if live {
		opts.Limit = nodePage
	}
	for {
		var list corev1.NodeList
		if err := reader.List(ctx, &list, &opts); err != nil {
			return nil, fmt.Errorf("list the nodes: %w", err)
		}
		for i := range list.Items {
			node := SlimNode(&list.Items[i])
			if !runsLinux(node) {
				continue
			}
			n := nodeFor(node, tolerated)
			if seen := c.Nodes[node.Name].NotReadySince; !n.Ready && !seen.IsZero() {
				n.NotReadySince = seen
			}
			c.Nodes[node.Name] = n
			nodes = append(nodes, *node)
		}
		if opts.Continue = list.Continue; !live || opts.Continue == "" {
			return nodes, nil
		}
	}
}

// zonal reports whether the volume's affinity names no single host. A storage driver may do that with a label of its
// own, whose value is the name of the volume's last node.
func zonal(pv *corev1.PersistentVolume, node string) bool {
	if pv.Spec.NodeAffinity == nil || pv.Spec.NodeAffinity.Required == nil {
		return true
	}
	return !slices.ContainsFunc(pv.Spec.NodeAffinity.Required.NodeSelectorTerms, func(t corev1.NodeSelectorTerm) bool {
		return len(t.MatchFields) > 0 || slices.ContainsFunc(t.MatchExpressions, func(r corev1.NodeSelectorRequirement) bool {
			return r.Key == corev1.LabelHostname || slices.Contains(r.Values, node)
		})
	})
}

// findHosts finds the nodes that the volume's affinity admits, as the scheduler does.
func findHosts(pv *corev1.PersistentVolume, nodes []corev1.Node, into *state.PV) error {
	into.Searched = true
	var selector *nodeaffinity.LazyErrorNodeSelector
	if affinity := pv.Spec.NodeAffinity; affinity != nil && affinity.Required != nil {
		selector = nodeaffinity.NewLazyErrorNodeSelector(affinity.Required)
	}
	for i := range nodes {
		if selector != nil {
			matches, err := selector.Match(&nodes[i])
			if err != nil {
				return fmt.Errorf("its node affinity: %w", err)
			}
			if !matches {
				continue
			}
		}
		into.Hosts = append(into.Hosts, nodes[i].Name)
	}
	slices.Sort(into.Hosts)
	return nil
}
