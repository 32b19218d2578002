package observe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// addHelperPod records a Pod that inspects, fills or holds a volume, and reports whether the Pod is a helper Pod.
func addHelperPod(c *state.Cluster, pod *corev1.Pod, found *podsAndVolumes) bool {
	component := pod.Labels[metadata.ComponentLabel]
	if component == jobs.ComponentArchiveKeeper {
		return true // a restore test has the labels of a restore, but belongs to its EtcdArchive
	}
	helpers := []string{metadata.ComponentInspection, metadata.ComponentSalvage, metadata.ComponentHolder}
	if !slices.Contains(helpers, component) {
		return false
	}
	switch owner := controllerOf(pod); {
	case owner != "" && owner != c.Object.UID: // a Pod without an owner is inherited, like the volumes
		addForeignObject(c, "Pod", pod.Name, nil)
	case component == metadata.ComponentHolder:
		c.Holder = new(jobs.ParseHolder(pod))
	case component == metadata.ComponentInspection:
		i := jobs.ParseInspection(pod)
		i.Orphaned = owner == ""
		c.Inspections = append(c.Inspections, i)
		slices.SortFunc(c.Inspections, func(a, b state.Inspection) int { return cmp.Compare(a.Pod, b.Pod) })
	default:
		if found.seedPods == nil {
			found.seedPods = map[string]state.SeedPod{}
		}
		found.seedPods[pod.Name] = jobs.ParseSeedPod(pod)
	}
	return true
}

// readRecoveryRecords reads the ConfigMaps that record restores, recoveries and takeovers.
func readRecoveryRecords(ctx context.Context, reader client.Reader, c *state.Cluster, in []client.ListOption) error {
	var configMaps corev1.ConfigMapList
	in = append(slices.Clone(in), client.MatchingLabels{
		metadata.LabelCluster: c.Object.Name, metadata.ComponentLabel: metadata.ComponentRecovery,
	})
	if err := reader.List(ctx, &configMaps, in...); err != nil {
		return fmt.Errorf("list the recovery ConfigMaps: %w", err)
	}
	for i := range configMaps.Items {
		cm := &configMaps.Items[i]
		r, err := records.ParseReseed(c.Object.Name, cm)
		owner := controllerOf(cm)
		switch {
		case err != nil:
			addForeignObject(c, "ConfigMap", cm.Name, err)
		case owner != "" && owner != c.Object.UID, cm.DeletionTimestamp != nil:
			addForeignObject(c, "ConfigMap", cm.Name, nil)
		default:
			c.Reseeds = append(c.Reseeds, r)
		}
	}
	slices.SortFunc(c.Reseeds, func(a, b *state.Reseed) int { return cmp.Compare(a.Object, b.Object) })
	return nil
}

// assignObjectsToRecoveries moves Pods and PVCs from o to the restore, recovery or takeover that they belong to, and
// returns the rest. Before the switch to the new cluster, that is the new cluster's volume. After the switch, it is the
// old cluster's volumes and the Pods on them.
func assignObjectsToRecoveries(c *state.Cluster, o podsAndVolumes) podsAndVolumes {
	if c.Latch == nil {
		return o // without the latch, the current lineage is unknown
	}
	for _, r := range c.Reseeds {
		name := jobs.SeedPodName(c.Object.Name, r.ID())
		if s, found := o.seedPods[name]; found {
			r.SeedPod = &s
			delete(o.seedPods, name)
		}
		rest := podsAndVolumes{seedPods: o.seedPods}
		for _, p := range o.pods {
			if p.Volume != "" && r.HasReplacedOldCluster(c.Latch) && state.BaseToken(p.Token) == state.BaseToken(r.From) {
				r.Strays = append(r.Strays, p)
			} else {
				rest.pods = append(rest.pods, p)
			}
		}
		for _, v := range o.volumes {
			switch lineage := state.BaseToken(v.Token); {
			case lineage == state.BaseToken(c.Latch.Token):
				rest.volumes = append(rest.volumes, v)
			case lineage == state.BaseToken(r.To) && !r.Finished:
				r.Volume = &v
			case lineage == state.BaseToken(r.From) && !v.Retired:
				r.Former = append(r.Former, v)
			default:
				rest.volumes = append(rest.volumes, v)
			}
		}
		o = rest
	}
	for _, name := range slices.Sorted(maps.Keys(o.seedPods)) {
		c.OrphanedSeedPods = append(c.OrphanedSeedPods, o.seedPods[name])
	}
	return o
}

func controllerOf(obj client.Object) types.UID {
	if ref := metav1.GetControllerOf(obj); ref != nil {
		return ref.UID
	}
	return ""
}
