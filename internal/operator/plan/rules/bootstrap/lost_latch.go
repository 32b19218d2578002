package bootstrap

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// recreateBootstrapRecord recreates the lost ConfigMap with the cluster's identity (the latch) from what the members'
// PVCs and Pods record, so that existing data is resumed and never bootstrapped over. Any member that ran, or joined
// later, proves that the cluster had formed.
func recreateBootstrapRecord(w *planner.Planner) {
	c := w.Cluster
	origins := map[health.BootstrapOrigin]bool{}
	// etcd never raises its cluster version above the lowest version that a member runs.
	formed, version := false, cmp.Or(versions.LowestRunning(c), c.Version())
	for _, m := range c.Members {
		o := health.BootstrapOriginOf(m)
		origins[o] = true
		latch := bootstrapRecordFor(c, o, version)
		formed = formed || m.IsRecordedAsStarted() || !slices.ContainsFunc(
			records.LatchMembers(withOriginalNamespace(c), latch),
			func(in state.Incarnation) bool { return in.MemberID == m.ID })
	}
	if len(origins) > 1 {
		w.Report(reasons.Wait(v1alpha1.ReasonWrongClusterID,
			"found data from several clusters: "+remedy.DescribeVolumesByBootstrap(c)).
			Do(reasons.ChooseOneCluster.With(metadata.LatchName(c.Object.Name), remedy.RemoveClusterLabel)).
			Blocking(planner.Everything))
		return
	}
	for o := range origins {
		latch := bootstrapRecordFor(c, o, version)
		latch.Formed, latch.LogSince = formed, "" // nothing records with which version it began
		for _, in := range records.LatchMembers(withOriginalNamespace(c), latch) {
			latch.Launched = append(latch.Launched, in.MemberID)
		}
		for _, m := range c.Members {
			if !slices.Contains(latch.Launched, m.ID) {
				latch.Launched = append(latch.Launched, m.ID)
			}
		}
		w.Propose(planner.Creation, steps.RestoreLatch{Latch: latch}, v1alpha1.ReasonResuming,
			"this cluster has existing data")
	}
}

func bootstrapRecordFor(c *state.Cluster, o health.BootstrapOrigin, version string) state.Latch {
	return records.NewLatchWith(withOriginalNamespace(c), o.Generation, o.Token, o.Size, version,
		bootstrappedWithTLS(c, o))
}

// withOriginalNamespace returns a copy of the EtcdCluster with the namespace in which it was first bootstrapped. etcd
// derived the IDs in the data from that namespace.
func withOriginalNamespace(c *state.Cluster) *v1alpha1.EtcdCluster {
	obj := c.Object.DeepCopy()
	obj.Namespace = cmp.Or(c.CopiedFrom(), obj.Namespace)
	return obj
}

// bootstrappedWithTLS reports whether the first members had https peer URLs, which is needed to recreate a lost
// bootstrap ConfigMap. The members' URLs may have changed since then, but the cluster ID that was derived from them has
// not.
func bootstrappedWithTLS(c *state.Cluster, o health.BootstrapOrigin) bool {
	plainID := records.NewLatchWith(c.Object, o.Generation, o.Token, o.Size, c.Version(), false).ClusterID
	return metadata.WantsTLS(c.Object) && !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return health.BootstrapOriginOf(m) == o && (slices.ContainsFunc(trust.RecordedPeerURLs(m), metadata.PlainURL) ||
			(m.Volume != nil && m.Volume.ClusterID == plainID) || (m.Pod != nil && m.Pod.ClusterID == plainID))
	})
}

// missingPVCsAdvice is the advice for when Pods or volumes exist, but neither the bootstrap ConfigMap nor a usable PVC
// does.
func missingPVCsAdvice(c *state.Cluster) reasons.Action {
	return reasons.RelabelOrRecreate.With(metadata.LabelCluster, c.Object.Name)
}

// allDataMissingAdvice is the advice for when nothing remains of a cluster that has run before.
func allDataMissingAdvice(c *state.Cluster) reasons.Action {
	outcome := "start empty"
	if c.Object.Spec.Restore != nil {
		outcome = "run spec.restore"
	}
	if c.Object.Spec.Adopt != nil {
		outcome = "run spec.adopt again"
	}
	return reasons.RestorePVCsOrRecreate.With(metadata.LabelCluster, c.Object.Name, outcome)
}
