package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// VolumeSupply is where the new PVCs of a StorageClass get their volumes. The zero value means from a provisioner, or
// that it was not read.
type VolumeSupply struct {
	// Static reports whether the class has no provisioner, so that only existing PersistentVolumes can be bound.
	Static bool
	// Classless means that the cluster's default StorageClass is not known, and that the listed PersistentVolumes have no
	// class. A PVC can bind them only if there is no default class.
	Classless bool
	// Available are the volumes that can be bound now. Released are those that were last used by a cluster of this name,
	// and still hold its data.
	Available, Released []UnboundPV
}

// UnboundPV is a PersistentVolume without a PVC.
type UnboundPV struct {
	Name     string
	Capacity int64
	PV
}

// CountFittingVolumes counts the available volumes of at least this size. If nodes are given, one of them must be able
// to attach the volume.
func (s VolumeSupply) CountFittingVolumes(size int64, nodes ...string) int {
	count := 0
	for _, pv := range s.Available {
		usable := func(node string) bool { return slices.Contains(pv.Hosts, node) }
		if pv.Capacity >= size && (len(nodes) == 0 || slices.ContainsFunc(nodes, usable)) {
			count++
		}
	}
	return count
}

// NewVolumeClass is the StorageClass that a new PVC is expected to get; empty if that is not known.
func (c *Cluster) NewVolumeClass() string {
	class := ptr.Deref(c.Object.Spec.Storage.StorageClassName, "")
	for _, m := range c.Members {
		if m.Volume != nil {
			class = cmp.Or(class, m.Volume.ActualStorageClass)
		}
	}
	return class
}

// MayReuseVolumes reports whether a new PVC may be bound to a volume that was used before.
func (c *Cluster) MayReuseVolumes() bool {
	for _, s := range c.Supplies {
		if s.Static || len(s.Available) > 0 {
			return true
		}
	}
	return false
}

// describeLocation names a PersistentVolume, and says where its files are if it is local.
func (d *PV) describeLocation(name string) string {
	if d == nil || d.Path == "" || len(d.Hosts) != 1 {
		return "PersistentVolume " + name
	}
	return fmt.Sprintf("PersistentVolume %s (%s on node %s)", name, d.Path, d.Hosts[0])
}

// adviseOnFreeingVolume adds advice to p on how to free one of the cluster's former volumes for the PVC v. The advice
// is given only while healthy voters have all data, because otherwise that volume may hold the last good copy.
func (c *Cluster) adviseOnFreeingVolume(p reasons.Problem, v *Volume) reasons.Problem {
	released := slices.DeleteFunc(slices.Clone(c.Supplies[v.ActualStorageClass].Released), func(pv UnboundPV) bool {
		return pv.Capacity < v.Request || !c.CanAttachElsewhere(&Volume{PV: &pv.PV}, "")
	})
	if len(released) > 0 {
		p.Message += ", and PersistentVolume " + released[0].Name + " is Released"
	}
	switch removed, kept := c.FormerVolumes(v.ActualStorageClass); {
	case !c.Etcd.Serving || !c.AllVotersHealthy() || len(c.Etcd.Alarms) > 0:
		return p
	case len(released) > 0:
		pv := released[0]
		return p.Do(reasons.ReuseReleasedVolume.With(pv.describeLocation(pv.Name), pv.Name)).Within(0)
	case len(removed) > 0:
		return p.Do(reasons.FreeFormerVolumes.With(strings.Join(removed, ", "))).Within(0)
	case len(kept) > 0:
		return p.Do(reasons.FreeKeptVolume.With(kept[0])).Within(0)
	default:
		return p
	}
}

// FormerVolumes names the PVCs of former members that occupy a volume of the class: those that the operator would
// delete once the cluster is complete, and those that it keeps for their data.
func (c *Cluster) FormerVolumes(class string) (removed, kept []string) {
	for i, v := range slices.Concat(c.Leftovers.Volumes, c.Retained) {
		switch {
		case !v.Retired || v.Terminating || v.PersistentVolume == "" || v.ActualStorageClass != class:
		case slices.Contains(removed, v.Name), slices.Contains(kept, v.Name):
		case v.Evidence || v.IsReboundToOtherPV() || i >= len(c.Leftovers.Volumes): // or from before a restore or recovery
			kept = append(kept, v.Name)
		default:
			removed = append(removed, v.Name)
		}
	}
	return removed, kept
}
