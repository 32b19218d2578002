package quorumloss

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
)

// SpareVolumesNeeded describes the statically provisioned PersistentVolumes without which the recovered cluster cannot
// serve, and reports whether they are missing. The description is empty if volumes are provisioned dynamically. One Pod
// copies from the old volume to the new one, so a single node must reach both.
func SpareVolumesNeeded(c *state.Cluster, loss state.QuorumLoss) (need string, missing bool) {
	c = member.ClusterFor(c, state.NewCluster)
	class, size := c.NewVolumeClass(), member.StorageSize(c.Object)
	if !c.Supplies[class].Static {
		return "", false
	}
	if larger := sizing.RecoveryVolumeSize(c, loss.ChosenSource()); larger > 0 {
		size = *resource.NewQuantity(larger, resource.BinarySI)
	}
	count, where := 1, ""
	var nodes []string
	if loss.Source == state.EmptySource {
		count = c.Replicas()
	} else if s := loss.ChosenSource(); s != nil && s.Volume != nil {
		if v := c.VolumeByUID(s.Volume.VolumeUID); v != nil && v.PV != nil && len(v.PV.Hosts) == 1 {
			nodes, where = v.PV.Hosts, " on node "+v.PV.Hosts[0]
		}
	}
	certain := c.Object.Spec.Storage.StorageClassName != nil // the default class may have a provisioner by now
	return fmt.Sprintf("%s of StorageClass %s with at least %s%s", state.Count(count, "spare PersistentVolume"), class,
		&size, where), certain && c.Supplies[class].CountFittingVolumes(size.Value(), nodes...) < count
}

// describeSpareVolumes is the part of a recovery's plan that is about statically provisioned PersistentVolumes.
func describeSpareVolumes(c *state.Cluster, loss state.QuorumLoss) []string {
	const others = " Each member that joins later needs a free PersistentVolume, too."
	switch need, missing := SpareVolumesNeeded(c, loss); {
	case need == "", c.ActiveReseed().Kind() == state.KindQuorumLoss:
		return nil
	case missing:
		return []string{"The recovery waits until you provide " + need + "." + others}
	default:
		return []string{"The recovery uses " + need + "." + others}
	}
}
