package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// refuse says why the wanted version does not reach the members, and what an administrator must change.
func refuse(wanted, why string, next reasons.Action) *reasons.Problem {
	return new(reasons.Wait(v1alpha1.ReasonVersionRefused, "version "+wanted+" is refused: "+why).About(wanted).
		Suggest(next))
}

// postpone says what an upgrade waits for.
func postpone(format string, args ...any) *reasons.Problem {
	return new(reasons.Wait(v1alpha1.ReasonUpgrading, fmt.Sprintf(format, args...)))
}

// awaitEtcd reports a wait for something that etcd does by itself.
func awaitEtcd(reason, format string, args ...any) *reasons.Problem {
	p := reasons.Wait(reason, fmt.Sprintf(format, args...))
	p.AwaitsEtcd = true
	return &p
}

// target is the version that a member with a Pod should get: the desired one if the change is allowed, or else its
// current one. Patch releases of one minor version can change in both directions.
func target(c *state.Cluster, m state.Member) (string, *reasons.Problem) {
	wanted, has := c.Version(), m.Pod.Version
	switch {
	case !m.Pod.Running && !m.Probe.Answered:
		return versionFor(c, m), nil
	case state.Minor(wanted) == state.Minor(has):
		return backForSnapshots(c, wanted)
	case restorePending(c): // the wanted minor is for the restored cluster
		return has, nil
	}
	refused := refuseUpgrade(c)
	if state.Older(wanted, has) {
		refused = refuseReturn(c, has)
	}
	if refused == nil && c.Ephemeral() && !sameFlags(c, m, wanted) {
		refused = refuse(wanted, "it needs different flags, and with ephemeral storage that would lose the data",
			reasons.RevertVersionOrCopy)
	}
	if refused != nil {
		return has, refused
	}
	return wanted, nil
}

// backForSnapshots is the version for a member that is already upgraded. It is reverted if another member, which joined
// since or whose record was lost, must save a snapshot, because a downgrade to 3.5 needs all members at 3.6. That is
// possible because etcd's cluster version has not followed the upgrade (refuseReturn).
func backForSnapshots(c *state.Cluster, wanted string) (string, *reasons.Problem) {
	name := oldLogs(c)
	if name == "" || c.Etcd.ClusterVersion != forgotten || c.DowngradeTarget() != "" {
		return wanted, nil
	}
	back := runningVersion(c)
	if state.Minor(back) != forgotten {
		back = wanted
	}
	return back, postpone("the upgrade to %s is waiting for %s to save a snapshot, which requires all members to "+
		"run etcd %s", wanted, name, forgotten)
}

// refuseUpgrade says why no member may be upgraded to the desired minor version now; nil if one may. etcd itself would
// allow anything and then break: skipping a minor version misses the migration of the membership between its stores.
func refuseUpgrade(c *state.Cluster) *reasons.Problem {
	wanted, current := c.Version(), c.Etcd.ClusterVersion
	switch {
	case current == "":
		return awaitEtcd(v1alpha1.ReasonUpgrading, "the upgrade to %s is waiting for etcd to report its cluster version",
			wanted)
	case c.DowngradeTarget() != "":
		return postpone("the upgrade to %s is waiting for etcd's downgrade to %s to be canceled", wanted, c.DowngradeTarget())
	case behindAll(c):
		return awaitEtcd(v1alpha1.ReasonUpgrading, "the upgrade to %s is waiting for etcd's cluster version %s to catch up "+
			"with its members", wanted, current)
	case nextMinor(current+".0") != state.Minor(wanted) && current != state.Minor(wanted):
		return refuse(wanted, fmt.Sprintf("the cluster is at etcd %s, and minor versions cannot be skipped", current),
			reasons.UpgradeToMinorFirst.With(nextMinor(current+".0")))
	case missingMinPatch(wanted) != "":
		return refuse(wanted, fmt.Sprintf("upgrading to a release before %s is not supported", missingMinPatch(wanted)),
			reasons.UseThatReleaseOrLater)
	}
	for _, m := range c.Members {
		if minPatch := missingMinPatch(m.Probe.Version); m.Probe.Answered && minPatch != "" {
			return refuse(wanted, fmt.Sprintf("%s runs %s, and only %s or later can be upgraded", m.Name, m.Probe.Version,
				minPatch), reasons.UseThatReleaseFirst)
		}
	}
	if why := whyMinorMustWait(c); why != "" {
		return postpone("the upgrade to %s is waiting: %s", wanted, why)
	}
	if name := oldLogs(c); name != "" {
		return postpone("the upgrade to %s is waiting for %s to save a snapshot", wanted, name)
	}
	return nil
}

// behindAll reports whether all members have a later minor than the cluster version, which is about to follow them.
func behindAll(c *state.Cluster) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return !state.Older(c.Etcd.ClusterVersion, state.Minor(presentVersion(m)))
	})
}

// whyMinorMustWait says what has to be over before a member changes its minor. None of it is a reason to refuse the
// version: it may be the upgrade's own restart, and a problem that needs an administrator is reported by its own rule.
func whyMinorMustWait(c *state.Cluster) string {
	switch {
	case restorePending(c):
		return "a restore is about to replace the cluster"
	case c.Learner() != nil:
		return c.Learner().Name + " must be promoted or removed first"
	case len(c.Etcd.Alarms) > 0:
		return fmt.Sprintf("etcd has raised the alarm %s", c.Etcd.Alarms[0].Type)
	case c.VoterCount() != c.Replicas():
		return otherSize(c)
	case !c.AllVotersHealthy():
		return c.UnhealthyVoters()
	case slices.ContainsFunc(c.Members, c.ExceedsSnapshotCount):
		return "the members must restart with a lower snapshot count, so that they save raft snapshots"
	case len(c.Etcd.ListsDiffer) > 0:
		return "the member list of " + strings.Join(c.Etcd.ListsDiffer, " and ") + " differs from the cluster's"
	default:
		return ""
	}
}

// refuseReturn says why a member may not go back one minor version now. Replacing the binary is enough until etcd's
// cluster version has followed the upgrade, which happens once no member runs the old version. After that, etcd must
// lower it first.
func refuseReturn(c *state.Cluster, has string) *reasons.Problem {
	wanted, current := c.Version(), c.Etcd.ClusterVersion
	waits := func(format string, args ...any) *reasons.Problem {
		return awaitEtcd(v1alpha1.ReasonDowngrading, "the downgrade to "+wanted+" is waiting "+format, args...)
	}
	switch {
	case current == "":
		return waits("for etcd to report its cluster version")
	case nextMinor(wanted) != state.Minor(has):
		return refuseSkip(wanted, has)
	case current != state.Minor(wanted) && c.DowngradeTarget() == "" && refuseDowngrade(c) != nil:
		return refuseDowngrade(c)
	case current != state.Minor(wanted):
		return waits("for etcd to lower its cluster version from %s", current)
	case !downgrading(c):
		return waits("for etcd's cluster version to catch up with its members at %s", state.Minor(has))
	case state.Older(wanted, forgotten) && logsSaved(c):
		return waits("for the record of saved snapshots to be cleared")
	case unconverted(c) != "":
		return waits("for the data of %s to be converted", unconverted(c))
	default:
		return nil
	}
}

func refuseSkip(wanted, has string) *reasons.Problem {
	return refuse(wanted, fmt.Sprintf("the cluster runs %s, and can be downgraded by only one minor version", has),
		reasons.UseLaterRelease)
}

// refuseDowngrade says why etcd's downgrade cannot be enabled now; nil when it can.
func refuseDowngrade(c *state.Cluster) *reasons.Problem {
	wanted := c.Version()
	if minPatch := missingMinPatch(wanted); minPatch != "" {
		return refuse(wanted, fmt.Sprintf("downgrading to a release before %s is not supported", minPatch),
			reasons.UseThatReleaseOrLater)
	}
	why := whyMinorMustWait(c)
	for _, m := range c.Members {
		if has := presentVersion(m); state.Older(nextMinor(wanted)+".999999", has) { // an upgrade was interrupted
			return refuseSkip(wanted, has)
		}
		if why == "" && state.Minor(presentVersion(m)) != c.Etcd.ClusterVersion {
			why = fmt.Sprintf("%s runs etcd %s, but the cluster version is %s", m.Name,
				presentVersion(m), c.Etcd.ClusterVersion)
		}
	}
	if why == "" {
		return nil
	}
	return new(reasons.Wait(v1alpha1.ReasonDowngrading, "the downgrade to "+wanted+" is waiting: "+why))
}

// unconverted names members whose data cannot be opened by the wanted minor yet.
func unconverted(c *state.Cluster) string {
	var names []string
	for _, m := range c.Members {
		if m.Probe.Answered && state.Older(state.Minor(c.Version())+".999999", m.Probe.StorageVersion) {
			names = append(names, m.Name)
		}
	}
	return strings.Join(names, ", ")
}

// downgrading reports whether a member has the wanted minor already, or that etcd is enabled to go there.
func downgrading(c *state.Cluster) bool {
	return c.DowngradeTarget() == state.Minor(c.Version()) || slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return state.Minor(presentVersion(m)) == state.Minor(c.Version())
	})
}
