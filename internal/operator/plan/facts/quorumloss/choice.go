package quorumloss

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// rankSources checks the data sources of a recovery (volumes and archives) against each other, and returns them best
// first. Starting empty comes last.
func rankSources(c *state.Cluster, found []sourceCandidate) []state.DataSource {
	for i, f := range found { // a slot can have the volumes of two members
		if slices.ContainsFunc(found[:i], func(other sourceCandidate) bool { return other.Name == f.Name }) {
			found[i].Name = f.Volume.Volume
		}
	}
	markConflictingSources(found)
	markReplacedClusters(c, found)
	var sources []state.DataSource
	ranked := sortSourcesBestFirst(c, found)
	for _, f := range ranked {
		f.Rival = findOtherSideOfFork(f, ranked)
		if why, _ := WhySourceDoesNotFit(c, &f.DataSource); why != "" {
			f.Reason = reasons.Join("it "+why, f.Reason)
		}
		switch {
		case f.EndedBy != "":
			f.Reason = reasons.Join("it holds the data from before "+f.EndedBy, f.Reason)
		case f.Revision > 0 && f.ClusterID != c.Latch.ClusterID && (c.Formed() || spanSeveralEtcdClusters(found)):
			f.Reason = reasons.Join(fmt.Sprintf("it holds the data of another etcd cluster (%x)", f.ClusterID), f.Reason)
		}
		sources = append(sources, f.DataSource)
	}
	return append(sources, state.DataSource{Name: state.EmptySource, State: v1alpha1.SourceEmpty})
}

func spanSeveralEtcdClusters(found []sourceCandidate) bool {
	clusters := map[uint64]bool{}
	for _, f := range found {
		if f.Revision > 0 && f.EndedBy == "" {
			clusters[f.ClusterID] = true
		}
	}
	return len(clusters) > 1
}

// markConflictingSources compares the sources that have the same etcd cluster ID, and marks each source that the others
// contradict or dispute.
func markConflictingSources(found []sourceCandidate) {
	histories := map[uint64]map[string]podresult.DataReport{}
	for _, f := range found {
		if histories[f.ClusterID] == nil {
			histories[f.ClusterID] = map[string]podresult.DataReport{}
		}
		histories[f.ClusterID][f.Name] = f.report
	}
	checks := map[string]podresult.DataCheck{}
	for _, reports := range histories {
		maps.Copy(checks, podresult.CrossCheckSources(reports))
	}
	for i := range found {
		f := &found[i]
		check, compared := checks[f.Name]
		switch {
		case !compared:
			continue
		case len(check.ContradictedBy) > 0:
			f.State = v1alpha1.SourceContradicted
		case len(check.DisputedBy) > 0:
			f.State = v1alpha1.SourceDisputed
		}
		f.Checked, f.check = check.String(), check
	}
}

// sortSourcesBestFirst orders volumes as raft orders logs, because a deposed leader can have more revisions but fewer
// acknowledged writes. An archive goes before the first volume that it is ahead of: a volume wins a tie, for its leases
// and users.
func sortSourcesBestFirst(c *state.Cluster, found []sourceCandidate) []sourceCandidate {
	var volumes, archives []sourceCandidate
	for _, f := range found {
		if f.Volume != nil {
			volumes = append(volumes, f)
		} else {
			archives = append(archives, f)
		}
	}
	slices.SortStableFunc(volumes, func(b, a sourceCandidate) int {
		return cmp.Or(compareIgnoringRevisions(c, a, b), compareRaftLogs(a.report, b.report),
			state.OneIf(a.check.Verified)-state.OneIf(b.check.Verified),
			state.OneIf(b.Volume.Unstartable)-state.OneIf(a.Volume.Unstartable),
			state.OneIf(isVoterInOwnLog(a.report))-state.OneIf(isVoterInOwnLog(b.report)))
	})
	all := volumes
	for _, a := range archives {
		at := 0
		for at < len(all) && cmp.Or(compareIgnoringRevisions(c, a, all[at]), cmp.Compare(a.Revision, all[at].Revision)) <= 0 {
			at++
		}
		all = slices.Insert(all, at, a)
	}
	return all
}

// compareIgnoringRevisions orders two recovery sources by what matters more than their revisions, such as whether they
// are usable and which etcd cluster they come from. It is positive if a is better. Sources with the same cluster ID
// stay together.
func compareIgnoringRevisions(c *state.Cluster, a, b sourceCandidate) int {
	return cmp.Or(
		state.OneIf(a.Choosable())-state.OneIf(b.Choosable()),
		state.OneIf(b.State == v1alpha1.SourceContradicted)-state.OneIf(a.State == v1alpha1.SourceContradicted),
		state.OneIf(a.ClusterID == c.Latch.ClusterID)-state.OneIf(b.ClusterID == c.Latch.ClusterID),
		cmp.Compare(b.successors, a.successors),
		a.began.Compare(b.began), // the data that linked them may be lost
		cmp.Compare(a.ClusterID, b.ClusterID),
	)
}

// compareRaftLogs is raft's own order of logs. It is positive if a is newer.
func compareRaftLogs(a, b podresult.DataReport) int {
	return cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.LastIndex, b.LastIndex))
}

// isVoterInOwnLog reports whether the member votes at the end of its own log: else it is a learner, or was removed.
func isVoterInOwnLog(r podresult.DataReport) bool { return slices.Contains(r.Voters, r.MemberID) }

// proposedSource is the name of the best source; empty if the user must choose.
// Invariant: no source is proposed that another source contradicts or disputes, that may be of the wrong cluster, or
// that a rollback has discarded. Invariant: starting empty is proposed only if every source was read completely, and is
// empty.
func proposedSource(c *state.Cluster, loss state.QuorumLoss) string {
	if len(loss.SourceNames(v1alpha1.SourceEmpty)) == len(loss.Sources) {
		return state.EmptySource
	}
	best := loss.Sources[slices.IndexFunc(loss.Sources, state.DataSource.Choosable)]
	rival := func(s state.DataSource) bool {
		return s.Revision > 0 && s.ClusterID != best.ClusterID && s.EndedBy == ""
	}
	own := best.ClusterID == loss.ClusterID || (best.Continued && !laterClusterMayExist(loss, best)) ||
		(!c.Formed() && best.EndedBy == "" && !slices.ContainsFunc(loss.Sources, rival))
	if best.State == v1alpha1.SourceGood && own {
		return best.Name
	}
	return ""
}

// laterClusterMayExist reports whether a source that cannot be used now may be of a later cluster than the best source.
func laterClusterMayExist(loss state.QuorumLoss, best state.DataSource) bool {
	return slices.ContainsFunc(loss.Sources, func(s state.DataSource) bool {
		return s.State != v1alpha1.SourceGood && s.State != v1alpha1.SourceEmpty && s.ClusterID != best.ClusterID &&
			s.EndedBy == ""
	})
}

// ApprovedPlan returns the plan whose ID is in spec.recovery, and whether there is one.
func ApprovedPlan(c *state.Cluster, loss state.QuorumLoss) (state.QuorumLoss, bool) {
	id := ptr.Deref(c.Object.Spec.Recovery, v1alpha1.RecoverySpec{}).QuorumLossID
	for _, s := range loss.Sources {
		if chosen := records.WithSource(loss, s.Name); s.Choosable() && chosen.ID == id {
			return chosen, true
		}
	}
	return loss, loss.Uninspected && loss.ID == id
}

// SourceFailure says why a recovery cannot use its source: its Pod has given up, or the chosen volume is lost. It is
// empty for a restore or a takeover.
func SourceFailure(c *state.Cluster, r *state.Reseed) string {
	switch {
	case SourceLost(c, r):
		return "its PVC " + r.Loss.ChosenSource().Volume.Volume + " or its PersistentVolume was deleted"
	case r.Kind() == state.KindQuorumLoss && !r.HasDataOnNewVolume() && r.SeedPod != nil && r.SeedPod.Refused:
		return state.Truncate(r.SeedPod.Failure, state.MaxMessage)
	default:
		return ""
	}
}

// SourceLost reports whether the volume that a recovery was to copy is gone.
func SourceLost(c *state.Cluster, r *state.Reseed) bool {
	s := r.Loss.ChosenSource()
	if r.HasDataOnNewVolume() || len(r.Loss.Sources) == 0 || s == nil || s.Volume == nil {
		return false
	}
	v := c.VolumeByUID(s.Volume.VolumeUID)
	return v == nil || v.WhyUnusable() != ""
}

// CurrentPlan returns the plan of a recovery that has begun. If its source has failed for good, the result is a new
// plan that proposes the next best source.
func CurrentPlan(c *state.Cluster, r *state.Reseed) state.QuorumLoss {
	loss := r.Loss
	if SourceFailure(c, r) == "" || len(loss.Sources) == 0 {
		return loss
	}
	loss.Sources = slices.Clone(loss.Sources)
	failed := loss.ChosenSource()
	failed.State, failed.Reason = v1alpha1.SourceFailed, SourceFailure(c, r)
	return records.WithSource(loss, proposedSource(c, loss))
}
