package procedures

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RemoveDataOwnerReferences removes the owner reference from the volumes and the records if reclaimPolicy is Retain. It
// is always harmless and must not be skipped: until it is done, deleting the EtcdCluster deletes the data.
func RemoveDataOwnerReferences(w *planner.Planner) {
	if volumes.ClusterOwnsData(w.Cluster) || !volumes.OwnersViolateReclaimPolicy(w.Cluster) {
		return
	}
	w.Ensure(steps.ApplyOwners{Owned: false})
	w.Report(reasons.Wait(v1alpha1.ReasonWaiting, "reclaimPolicy Retain is not in effect yet").
		Then("Do not delete the EtcdCluster now: that would delete its volumes"))
}
