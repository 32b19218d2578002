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

// takeHelper records an inspection, seed or holder Pod, and reports whether the Pod is a helper Pod.
func takeHelper(c *state.Cluster, pod *corev1.Pod, found *objects) bool {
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
		addForeign(c, "Pod", pod.Name, nil)
	case component == metadata.ComponentHolder:
		c.Holder = new(jobs.ParseHolder(pod))
	case component == metadata.ComponentInspection:
		i := jobs.ParseInspection(pod)
		i.Orphaned = owner == ""
		c.Inspections = append(c.Inspections, i)
		slices.SortFunc(c.Inspections, func(a, b state.Inspection) int { return cmp.Compare(a.Pod, b.Pod) })
	default:
		if found.salvages == nil {
			found.salvages = map[string]state.SeedPod{}
		}
		found.salvages[pod.Name] = jobs.ParseSeedPod(pod)
	}
	return true
}

// readRecoveries reads the records of recoveries that an administrator approved.
func readRecoveries(ctx context.Context, reader client.Reader, c *state.Cluster, in []client.ListOption) error {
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
			addForeign(c, "ConfigMap", cm.Name, err)
		case owner != "" && owner != c.Object.UID, cm.DeletionTimestamp != nil:
			addForeign(c, "ConfigMap", cm.Name, nil)
		default:
			c.Reseeds = append(c.Reseeds, r)
		}
	}
	slices.SortFunc(c.Reseeds, func(a, b *state.Reseed) int { return cmp.Compare(a.Object, b.Object) })
	return nil
}

// assignToReseeds moves objects from the cluster to the recovery that they belong to. Before the new cluster takes the
// lost one's place, that is the volume of the new one. After that, it is the volumes of the lost one, and Pods on them.
func assignToReseeds(c *state.Cluster, o objects) objects {
	if c.Latch == nil {
		return o // without the latch, the current lineage is unknown
	}
	for _, r := range c.Reseeds {
		name := jobs.SeedPodName(c.Object.Name, r.ID())
		if s, found := o.salvages[name]; found {
			r.SeedPod = &s
			delete(o.salvages, name)
		}
		rest := objects{salvages: o.salvages}
		for _, p := range o.pods {
			if p.Volume != "" && r.Switched(c.Latch) && state.BaseToken(p.Token) == state.BaseToken(r.From) {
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
	for _, name := range slices.Sorted(maps.Keys(o.salvages)) {
		c.OrphanedSeedPods = append(c.OrphanedSeedPods, o.salvages[name])
	}
	return o
}

func controllerOf(obj client.Object) types.UID {
	if ref := metav1.GetControllerOf(obj); ref != nil {
		return ref.UID
	}
	return ""
}
