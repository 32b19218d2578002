package upgrade

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// etcd downgrades by one minor version in two phases. Once the downgrade is enabled, the cluster version is lowered and
// every member converts its data. Then the members get the older binary, one at a time. No member can join while it is
// enabled, so it is canceled before one is added.

// ManageDowngrade enables and cancels etcd's downgrade. Invariant: the downgrade is enabled only while every member is
// healthy and none needs to be added, and is canceled before a member is added.
func ManageDowngrade(w *planner.Planner) {
	c := w.Cluster
	if !c.Formed() || !c.Etcd.Listed {
		return
	}
	clearRaftSnapshotRecord(w)
	if forceRaftSnapshots(w) ||
		(c.DowngradeTarget() != "" && c.SnapshotTask().Downgrading && !health.LacksFormerVoter(c)) {
		return
	}
	switch enabled := c.DowngradeTarget(); {
	case enabled != "" && enabled != releases.Minor(c.Version()):
		cancelDowngrade(w, "it is no longer requested")
	case enabled != "" && whyNewMemberIsNeeded(c) != "":
		cancelDowngrade(w, whyNewMemberIsNeeded(c))
	case enabled == "" && mayDowngrade(c) && !templates.RolloutHeld(c):
		w.Propose(planner.Membership, steps.EnableDowngrade{Target: releases.Minor(c.Version())}, v1alpha1.ReasonDowngrading,
			"the spec asks for etcd "+c.Version())
	}
}

func cancelDowngrade(w *planner.Planner, why string) {
	w.Propose(planner.Membership, steps.CancelDowngrade{Target: w.Cluster.DowngradeTarget()},
		v1alpha1.ReasonDowngrading, why)
	w.Report(reasons.Wait(v1alpha1.ReasonDowngrading,
		"etcd's downgrade to "+w.Cluster.DowngradeTarget()+" is being canceled because "+why).Blocking(planner.Membership))
	w.WakeAfter(planner.PollInterval)
}

// mayDowngrade reports whether the spec asks for one minor version below the cluster version, and nothing blocks that.
func mayDowngrade(c *state.Cluster) bool {
	return c.Object.Spec.Version != nil && c.Etcd.ClusterVersion != "" &&
		releases.NextMinor(c.Version()) == c.Etcd.ClusterVersion && versions.DowngradeRefusal(c) == nil &&
		whyNewMemberIsNeeded(c) == ""
}

// whyNewMemberIsNeeded says why a member must be added or is being added; empty if none is.
func whyNewMemberIsNeeded(c *state.Cluster) string {
	if l := c.Learner(); l != nil {
		return l.Name + " is a learner"
	}
	for _, m := range c.Voters() {
		if why := health.WhyLost(c, m); why != "" {
			return m.Name + " is lost: " + why
		}
	}
	if n := c.VoterCount(); n < drift.TargetVoterCount(c) {
		return fmt.Sprintf("%d voters are needed, and etcd has %d", drift.TargetVoterCount(c), n)
	}
	return ""
}

// forceRaftSnapshots makes all members save a raft snapshot before an upgrade to a version that cannot read the log
// entries of etcd 3.5. Enabling a downgrade is what makes etcd save one. It reports whether that is in progress.
func forceRaftSnapshots(w *planner.Planner) bool {
	c := w.Cluster
	name := versions.MemberWithIncompatibleWAL(c)
	if name == "" {
		return false
	}
	below := c.DowngradeTarget()
	switch {
	case below == "" && c.Etcd.ClusterVersion == versions.SnapshotMinor && versions.WhyMinorChangeMustWait(c) == "" &&
		allAtClusterVersion(c) && whyNewMemberIsNeeded(c) == "":
		w.Propose(planner.Membership, steps.EnableDowngrade{Target: "3.5", Save: true}, v1alpha1.ReasonUpgrading, fmt.Sprintf(
			"the log of %s may contain entries from etcd 3.5, which etcd %s cannot read", name, c.Version()))
		return true
	case below == "" || whyNewMemberIsNeeded(c) != "" || !versions.UpgradeSnapshotsBegun(c):
		return false
	case allAtStorageVersion(c, below):
		w.Ensure(steps.RecordSnapshots{Members: memberIDs(c)})
	}
	w.Report(reasons.Wait(v1alpha1.ReasonUpgrading,
		"the members are saving snapshots because etcd "+c.Version()+" cannot read what etcd 3.5 wrote to their logs"))
	w.WakeAfter(planner.PollInterval)
	return true
}

// clearRaftSnapshotRecord clears the record that the members have saved raft snapshots, if the spec asks for etcd 3.5
// again. That version writes new log entries that a later upgrade cannot read.
func clearRaftSnapshotRecord(w *planner.Planner) {
	if releases.Older(w.Cluster.Version(), versions.SnapshotMinor) && versions.UpgradeSnapshotsBegun(w.Cluster) {
		w.Ensure(steps.RecordSnapshots{})
	}
}

// allAtClusterVersion reports whether all members have the cluster version's minor.
func allAtClusterVersion(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return releases.Minor(versions.OfMember(m)) != c.Etcd.ClusterVersion
	})
}

// allAtStorageVersion reports whether every member reports that its data has the storage version minor. etcd saves a
// snapshot at the end of the same apply that lowers the storage version (server/etcdserver/server.go,
// forceDiskSnapshot). So whatever relies on the snapshot must wait until every member shows a later entry, such as the
// end of the downgrade.
func allAtStorageVersion(c *state.Cluster, minor string) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return !c.RespondsAsItself(m) || releases.Minor(m.Probe.StorageVersion) != minor
	})
}

func memberIDs(c *state.Cluster) []uint64 {
	var ids []uint64
	for _, m := range c.Members {
		ids = append(ids, m.ID)
	}
	return ids
}
