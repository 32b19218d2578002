package agreement

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckKeptCorruptVolumes reports volumes whose data is corrupt or made etcd crash. Only an administrator deletes them.
func CheckKeptCorruptVolumes(c *state.Cluster, report planner.Reporter) {
	for _, v := range c.Leftovers.Volumes {
		if v.Diverged && v.Retired {
			report(reasons.WritesOnKeptVolume.About(v.Name))
		} else if v.Evidence && v.Retired {
			report(reasons.Note(v1alpha1.ReasonAlarm,
				"the PVC "+v.Name+" of a removed member is kept because its data is corrupt or made etcd crash").
				About(reasons.Corruption).Suggest(reasons.DeleteCorruptPVC).AtRest())
		}
	}
}
