package versions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
)

// Refusal returns the problem that says why the wanted etcd version is not rolled out, and what an administrator must
// change.
func Refusal(wanted, why string, next reasons.Action) *reasons.Problem {
	return new(reasons.Wait(v1alpha1.ReasonVersionRefused, "version "+wanted+" is refused: "+why).About(wanted).
		Suggest(next))
}

// upgradeWaitProblem says what an upgrade waits for.
func upgradeWaitProblem(format string, args ...any) *reasons.Problem {
	return new(reasons.Wait(v1alpha1.ReasonUpgrading, fmt.Sprintf(format, args...)))
}

// etcdWaitProblem returns a problem that holds a version change until etcd has caught up by itself, such as by raising
// its cluster version. No Kubernetes event signals that, so the operator polls.
func etcdWaitProblem(reason, format string, args ...any) *reasons.Problem {
	p := reasons.Wait(reason, fmt.Sprintf(format, args...))
	p.AwaitsEtcd = true
	return &p
}

// RevertIfSnapshotMissing returns the version for a member that is already upgraded. The member goes back to etcd 3.6
// if another member, which joined since or whose record was lost, must save a snapshot, because a downgrade to 3.5
// needs all members at 3.6. That is possible because etcd's cluster version has not followed the upgrade
// (RevertRefusal).
func RevertIfSnapshotMissing(c *state.Cluster, wanted string) (string, *reasons.Problem) {
	name := MemberWithIncompatibleWAL(c)
	if name == "" || c.Etcd.ClusterVersion != SnapshotMinor || c.DowngradeTarget() != "" {
		return wanted, nil
	}
	back := LowestRunning(c)
	if releases.Minor(back) != SnapshotMinor {
		back = wanted
	}
	return back, upgradeWaitProblem(
		"the upgrade to %s is waiting for %s to save a snapshot, which requires all members to "+
			"run etcd %s", wanted, name, SnapshotMinor)
}

// UpgradeRefusal says why no member may be upgraded to the desired minor version now; nil if one may. etcd itself would
// allow anything and then break: skipping a minor version misses the migration of the membership between its stores.
func UpgradeRefusal(c *state.Cluster) *reasons.Problem {
	wanted, current := c.Version(), c.Etcd.ClusterVersion
	switch {
	case current == "":
		return etcdWaitProblem(v1alpha1.ReasonUpgrading,
			"the upgrade to %s is waiting for etcd to report its cluster version",
			wanted)
	case c.DowngradeTarget() != "":
		return upgradeWaitProblem("the upgrade to %s is waiting for etcd's downgrade to %s to be canceled", wanted,
			c.DowngradeTarget())
	case clusterVersionLags(c):
		return etcdWaitProblem(v1alpha1.ReasonUpgrading,
			"the upgrade to %s is waiting for etcd's cluster version %s to catch up "+
				"with its members", wanted, current)
	case releases.NextMinor(current+".0") != releases.Minor(wanted) && current != releases.Minor(wanted):
		return Refusal(wanted, fmt.Sprintf("the cluster is at etcd %s, and minor versions cannot be skipped", current),
			reasons.UpgradeToMinorFirst.With(releases.NextMinor(current+".0")))
	case requiredPatchRelease(wanted) != "":
		return Refusal(wanted, fmt.Sprintf("upgrading to a release before %s is not supported", requiredPatchRelease(wanted)),
			reasons.UseThatReleaseOrLater)
	}
	for _, m := range c.Members {
		if minPatch := requiredPatchRelease(m.Probe.Version); m.Probe.Answered && minPatch != "" {
			return Refusal(wanted, fmt.Sprintf("%s runs %s, and only %s or later can be upgraded", m.Name, m.Probe.Version,
				minPatch), reasons.UseThatReleaseFirst)
		}
	}
	if why := WhyMinorChangeMustWait(c); why != "" {
		return upgradeWaitProblem("the upgrade to %s is waiting: %s", wanted, why)
	}
	if name := MemberWithIncompatibleWAL(c); name != "" {
		return upgradeWaitProblem("the upgrade to %s is waiting for %s to save a snapshot", wanted, name)
	}
	return nil
}

// clusterVersionLags reports whether all members have a later minor than the cluster version, which is about to follow
// them.
func clusterVersionLags(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return !releases.Older(c.Etcd.ClusterVersion, releases.Minor(OfMember(m)))
	})
}

// WhyMinorChangeMustWait says what has to be over before a member changes its minor version. None of these is a reason
// to refuse the version: the cause may be the upgrade's own restart, and a problem that needs an administrator is
// reported by its own rule.
func WhyMinorChangeMustWait(c *state.Cluster) string {
	switch {
	case restores.Pending(c):
		return "a restore is about to replace the cluster"
	case c.Learner() != nil:
		return c.Learner().Name + " must be promoted or removed first"
	case slices.ContainsFunc(c.Members, state.Member.IsBlockedByMaxSkew):
		return "since the scale-down, the required spread would keep a member from restarting"
	case len(c.Etcd.Alarms) > 0:
		return fmt.Sprintf("etcd has raised the alarm %s", c.Etcd.Alarms[0].Type)
	case c.VoterCount() != c.Replicas():
		return state.DescribeSizeMismatch(c)
	case !c.AllVotersHealthy():
		return c.DescribeUnhealthyVoters()
	case slices.ContainsFunc(c.Members, c.ExceedsMaxSnapshotCount):
		return "the members must restart with a lower snapshot count, so that they save raft snapshots"
	case len(c.Etcd.ListsDiffer) > 0:
		return "the member list of " + strings.Join(c.Etcd.ListsDiffer, " and ") + " differs from the cluster's"
	default:
		return ""
	}
}

// RevertRefusal says why a member may not go back one minor version now. Replacing the binary is enough until etcd's
// cluster version has followed the upgrade, which happens once no member runs the old version. After that, etcd must
// lower its cluster version first.
func RevertRefusal(c *state.Cluster, has string) *reasons.Problem {
	wanted, current := c.Version(), c.Etcd.ClusterVersion
	waits := func(format string, args ...any) *reasons.Problem {
		return etcdWaitProblem(v1alpha1.ReasonDowngrading, "the downgrade to "+wanted+" is waiting "+format, args...)
	}
	switch {
	case current == "":
		return waits("for etcd to report its cluster version")
	case releases.NextMinor(wanted) != releases.Minor(has):
		return skippedMinorRefusal(wanted, has)
	case current != releases.Minor(wanted) && c.DowngradeTarget() == "" && DowngradeRefusal(c) != nil:
		return DowngradeRefusal(c)
	case current != releases.Minor(wanted):
		return waits("for etcd to lower its cluster version from %s", current)
	case !downgradeBegun(c):
		return waits("for etcd's cluster version to catch up with its members at %s", releases.Minor(has))
	case releases.Older(wanted, SnapshotMinor) && UpgradeSnapshotsBegun(c):
		return waits("for the record of saved snapshots to be cleared")
	case membersWithNewerStorage(c) != "":
		return waits("for the data of %s to be converted", membersWithNewerStorage(c))
	default:
		return nil
	}
}

func skippedMinorRefusal(wanted, has string) *reasons.Problem {
	return Refusal(wanted, fmt.Sprintf("the cluster runs %s, and can be downgraded by only one minor version", has),
		reasons.UseLaterRelease)
}

// DowngradeRefusal says why etcd's downgrade cannot be enabled now; nil when it can.
func DowngradeRefusal(c *state.Cluster) *reasons.Problem {
	wanted := c.Version()
	if minPatch := requiredPatchRelease(wanted); minPatch != "" {
		return Refusal(wanted, fmt.Sprintf("downgrading to a release before %s is not supported", minPatch),
			reasons.UseThatReleaseOrLater)
	}
	why := WhyMinorChangeMustWait(c)
	for _, m := range c.Members {
		if has := OfMember(m); releases.Older(releases.NextMinor(wanted)+".999999", has) { // an upgrade was interrupted
			return skippedMinorRefusal(wanted, has)
		}
		if why == "" && releases.Minor(OfMember(m)) != c.Etcd.ClusterVersion {
			why = fmt.Sprintf("%s runs etcd %s, but the cluster version is %s", m.Name,
				OfMember(m), c.Etcd.ClusterVersion)
		}
	}
	if why == "" {
		return nil
	}
	return new(reasons.Wait(v1alpha1.ReasonDowngrading, "the downgrade to "+wanted+" is waiting: "+why))
}

// membersWithNewerStorage names members whose data cannot be opened by the wanted minor yet.
func membersWithNewerStorage(c *state.Cluster) string {
	var names []string
	for _, m := range c.Members {
		if m.Probe.Answered && releases.Older(releases.Minor(c.Version())+".999999", m.Probe.StorageVersion) {
			names = append(names, m.Name)
		}
	}
	return strings.Join(names, ", ")
}

// downgradeBegun reports whether a member already runs the wanted minor version, or etcd's downgrade to that version is
// enabled.
func downgradeBegun(c *state.Cluster) bool {
	return c.DowngradeTarget() == releases.Minor(c.Version()) || slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return releases.Minor(OfMember(m)) == releases.Minor(c.Version())
	})
}
