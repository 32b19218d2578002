package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// etcd downgrades by one minor version in two phases. Once the downgrade is enabled, the cluster version is lowered and
// every member converts its data. Then the members get the older binary, one at a time. No member can join while it is
// enabled, so it is canceled before one is added.

// downgrade enables and cancels etcd's downgrade. Invariant: it is enabled only while every member is healthy and none
// needs to be added, and is canceled before one is.
func downgrade(w *planner) {
	c := w.c
	if !c.Formed() || !c.Etcd.Listed {
		return
	}
	w.forgetSnapshots()
	if w.forceSnapshots() || c.DowngradeTarget() != "" && c.SnapshotTask().Downgrading && !repairing(c) {
		return
	}
	switch enabled := c.DowngradeTarget(); {
	case enabled != "" && enabled != state.Minor(c.Version()):
		w.cancelDowngrade("it is no longer requested")
	case enabled != "" && joining(c) != "":
		w.cancelDowngrade(joining(c))
	case enabled == "" && mayDowngrade(c) && !rolloutHeld(c):
		w.propose(membership, steps.EnableDowngrade{Target: state.Minor(c.Version())}, v1alpha1.ReasonDowngrading,
			"the spec asks for etcd "+c.Version())
	}
}

func (w *planner) cancelDowngrade(why string) {
	w.propose(membership, steps.CancelDowngrade{Target: w.c.DowngradeTarget()}, v1alpha1.ReasonDowngrading, why)
	w.report(reasons.Wait(v1alpha1.ReasonDowngrading,
		"etcd's downgrade to "+w.c.DowngradeTarget()+" is being canceled because "+why).Blocking(membership))
	w.wakeAfter(learnerPoll)
}

// mayDowngrade reports whether the spec asks for one minor version below the cluster version, and nothing blocks that.
func mayDowngrade(c *state.Cluster) bool {
	return c.Object.Spec.Version != nil && c.Etcd.ClusterVersion != "" &&
		nextMinor(c.Version()) == c.Etcd.ClusterVersion && refuseDowngrade(c) == nil && joining(c) == ""
}

// joining says why a member must be added or is being added; empty if none is.
func joining(c *state.Cluster) string {
	if l := c.Learner(); l != nil {
		return l.Name + " is a learner"
	}
	for _, m := range c.Voters() {
		if why := lost(c, m); why != "" {
			return m.Name + " is lost: " + why
		}
	}
	if n := c.VoterCount(); n < goal(c) {
		return fmt.Sprintf("%d voters are needed, and etcd has %d", goal(c), n)
	}
	return ""
}

// forceSnapshots makes all members save a snapshot before an upgrade that needs it. It reports whether that is in
// progress.
func (w *planner) forceSnapshots() bool {
	c := w.c
	name := oldLogs(c)
	if name == "" {
		return false
	}
	below := c.DowngradeTarget()
	switch {
	case below == "" && c.Etcd.ClusterVersion == forgotten && whyMinorMustWait(c) == "" && uniform(c) &&
		joining(c) == "":
		w.propose(membership, steps.EnableDowngrade{Target: "3.5", Save: true}, v1alpha1.ReasonUpgrading, fmt.Sprintf(
			"the log of %s may contain entries from etcd 3.5, which etcd %s cannot read", name, c.Version()))
		return true
	case below == "" || joining(c) != "" || !logsSaved(c):
		return false
	case converted(c, below):
		w.ensure(steps.RecordSnapshots{Members: idsOf(c)})
	}
	w.report(reasons.Wait(v1alpha1.ReasonUpgrading,
		"the members are saving snapshots because etcd "+c.Version()+" cannot read what etcd 3.5 wrote to their logs"))
	w.wakeAfter(learnerPoll)
	return true
}

// forgetSnapshots clears the record of saved snapshots if the spec asks for the minor version whose log entries later
// ones cannot read.
func (w *planner) forgetSnapshots() {
	if state.Older(w.c.Version(), forgotten) && logsSaved(w.c) {
		w.ensure(steps.RecordSnapshots{})
	}
}

// uniform reports whether all members have the cluster version's minor.
func uniform(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return state.Minor(presentVersion(m)) != c.Etcd.ClusterVersion
	})
}

// converted reports whether every member reports data of the minor. etcd saves a snapshot at the end of the same apply
// that lowers it (server/etcdserver/server.go, forceDiskSnapshot): what follows has to wait for a later entry, such as
// the end of the downgrade, to show at every member.
func converted(c *state.Cluster, minor string) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return !c.Answers(m) || state.Minor(m.Probe.StorageVersion) != minor
	})
}

func idsOf(c *state.Cluster) []uint64 {
	var ids []uint64
	for _, m := range c.Members {
		ids = append(ids, m.ID)
	}
	return ids
}
