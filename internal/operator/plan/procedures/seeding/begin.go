package seeding

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ReportIfSourceDoesNotFit reports a limit in the spec that keeps the plan's source from being used, and whether there
// is one.
func ReportIfSourceDoesNotFit(w *planner.Planner, loss state.QuorumLoss) bool {
	why, do := quorumloss.WhySourceDoesNotFit(w.Cluster, loss.ChosenSource())
	if why != "" {
		w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost, "the recovery cannot begin: "+loss.Source+" "+why).Do(do).Within(0))
	}
	return why != ""
}

// BeginRecovery proposes to record the recovery plan that the user has approved, unless the spec or a lack of volumes
// prevents the recovery.
func BeginRecovery(w *planner.Planner, loss state.QuorumLoss, confirmed []string) {
	c := w.Cluster
	if ReportIfSourceDoesNotFit(w, loss) {
		return
	}
	// Until the spare volumes exist, the members keep running, because they still serve stale reads.
	if need, missing := quorumloss.SpareVolumesNeeded(c, loss); missing && loss.InsteadOf == "" {
		p := reasons.NoFreeVolume.With("the recovery needs " + need).Do(reasons.NoFreeVolume.Action).Within(0)
		w.Report(p.ShownAs(v1alpha1.ReasonQuorumLost, p.Message))
		return
	}
	version, size := versions.ForNewCluster(c), 1
	switch s := loss.ChosenSource(); {
	case s == nil:
		size = c.Replicas()
	case s.Volume != nil:
		version = s.Volume.Version
	default:
		version = versions.ForBackup(c, s.Minor)
	}
	// In spec.recovery.confirmMissing, the user confirms that members have stopped for good. That counts only for members
	// whose data is lost, because the Pod of any other member may still run.
	confirmed = slices.DeleteFunc(slices.Clone(confirmed), func(name string) bool {
		return !slices.ContainsFunc(loss.Missing, func(m state.MissingVoter) bool { return m.Name == name })
	})
	slices.Sort(confirmed)
	loss.DropLeasedKeys = c.Object.Spec.Recovery.DropsLeasedKeys()
	w.Propose(planner.Creation, steps.BeginRecovery{Loss: loss, Confirmed: confirmed, Size: size, Version: version},
		v1alpha1.ReasonRecovering, state.KindQuorumLoss.Properties().Words.Asked)
}

// PlanRestoreOrRecoveryStep plans a step of a restore or recovery. While a restore still fetches its data and the old
// cluster keeps running, that happens in the background. Otherwise no later rule acts.
func PlanRestoreOrRecoveryStep(w *planner.Planner, plan func(*planner.Planner)) {
	if restores.Pending(w.Cluster) {
		w.InBackground(plan)
		return
	}
	plan(w)
	w.End()
}
