package plan

import (
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// FreeQuotaAdvice is the advice for a ResourceQuota that rejects the PVC of a new member while PVCs of removed members
// use it up; empty if there are none. The operator deletes those only after the new member has joined. Healthy voters
// have all of their data, unless an alarm leaves it unclear whose data is correct.
func FreeQuotaAdvice(c *state.Cluster) reasons.Action {
	if !c.Etcd.Listed || !c.Formed() || !c.AllVotersHealthy() || len(c.Etcd.Alarms) > 0 {
		return reasons.NoAction
	}
	var names []string
	for _, v := range c.Leftovers.Volumes {
		if v.Retired && !v.Rebound() && !v.Terminating && state.Lineage(v.Token) == state.Lineage(c.Latch.Token) {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return reasons.NoAction
	}
	return reasons.FreeQuota.With(c.Object.Namespace, strings.Join(names, " "))
}
