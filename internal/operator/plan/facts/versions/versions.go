// Package versions says which etcd version a member starts with, and why an upgrade or downgrade must wait.
package versions

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
)

// ForStoppedMember is the etcd version that a stopped member starts with: the cluster's, unless its data is from a
// different minor version. Such a change must pass the upgrade checks, and never happens by recreating a Pod. Only a
// change that was reverted before the cluster settled on it needs no check. Within its data's minor version, the member
// gets the release that the cluster settled on, because the release that it last ran may be why it is down.
func ForStoppedMember(c *state.Cluster, m state.Member) string {
	if !c.Formed() {
		return ForBootstrap(c)
	}
	wanted, last := c.Version(), recordedVersion(m)
	if last == "" {
		last = LowestRunning(c)
	}
	if last == "" || releases.Minor(last) == releases.Minor(wanted) || mayRevertFromVersion(c, last) {
		return wanted
	}
	if settled := c.Latch.Version; releases.Minor(settled) == releases.Minor(last) {
		return settled
	}
	return last
}

// Until a quorum has been seen, all members run one minor version, which the bootstrap record (the latch) stores. Each
// version writes data that others may reject ("invalid downgrade", or a log that etcd 3.7 cannot read), and nothing
// shows yet what the members agreed on. A change of the minor version applies immediately if it is certain that no
// member has run, so that a nonexistent version can be corrected. Otherwise it applies after the cluster has formed,
// like any other.

// ForBootstrap is the etcd version that members start with until a quorum has been seen.
func ForBootstrap(c *state.Cluster) string {
	wanted, ran := ForNewCluster(c), versionThatRan(c)
	if ran == "" || releases.Minor(ran) == releases.Minor(wanted) {
		return wanted
	}
	return ran
}

// ForNewCluster is the version that a bootstrap, a restore or a recovery should use.
func ForNewCluster(c *state.Cluster) string {
	return member.ClusterFor(c, state.NewCluster).Version()
}

// ForBackup is the version for a cluster that starts from a backup of this minor version. If spec.version is not set,
// that is normally a release of the backup's minor version. ForNewCluster applies instead if the backup's version is
// unknown or unsupported, or lacks a flag that the spec sets.
func ForBackup(c *state.Cluster, minor string) string {
	usual, release := ForNewCluster(c), releases.Of(minor)
	if !member.VersionFollowsData(c) || minor == releases.Minor(usual) || len(member.Validate(c.Object, release)) > 0 {
		return usual
	}
	return release
}

// versionThatRan is the latest etcd version that a member may have run; empty if it is certain that no member has run.
func versionThatRan(c *state.Cluster) string {
	latest := ""
	if c.Latch != nil && (c.Etcd.Listed || c.Etcd.Serving) {
		latest = c.Latch.Version
	}
	for _, m := range c.Members {
		v := OfMember(m)
		if v == "" && c.Latch != nil {
			v = c.Latch.Version
		}
		if !health.NeverRan(c, m) && (latest == "" || releases.Older(latest, v)) {
			latest = v
		}
	}
	return latest
}

// mayRevertFromVersion reports whether a member with this version may return to the desired version, which the cluster
// had settled on. The bootstrap record stores a version once the cluster version has followed it. When going one minor
// version down, etcd's cluster version was therefore never higher; if that were wrong, etcd would refuse to start
// (server/etcdserver/version/downgrade.go, MustDetectDowngrade). When going one up, a downgrade is being reverted, and
// etcd can read what the lower version wrote.
func mayRevertFromVersion(c *state.Cluster, last string) bool {
	wanted, known := releases.Minor(c.Version()), c.Etcd.ClusterVersion
	switch {
	case releases.Minor(c.Latch.Version) != wanted:
		return false
	case releases.NextMinor(last) == wanted:
		return MemberWithIncompatibleWAL(c) == ""
	default:
		return releases.NextMinor(c.Version()) == releases.Minor(last) && (known == wanted || known == "")
	}
}

// etcd 3.7 before 3.7.4 cannot read what etcd 3.5 wrote to a member's log: running 3.5.35, 3.6.16 and 3.7.3 in sequence
// ends in "panic: unmarshal should never fail". Those entries are dropped once the member saves a snapshot at 3.6,
// which it does after spec.etcd.snapshotCount entries or when the cluster version is lowered (etcd
// server/etcdserver/apply/backend.go, ClusterVersionSet). So before an upgrade to 3.7, a downgrade to 3.5 is enabled
// until all members have converted their data, and is then canceled. A downgrade that was enabled in order to run 3.5
// proves nothing, because members may have written at 3.5 after converting their data.
const (
	strictMinor   = "3.7" // cannot read log entries that are older than SnapshotMinor
	SnapshotMinor = "3.6"
)

// MemberWithIncompatibleWAL names a member whose log the wanted version may not be able to read; empty when there is
// none.
func MemberWithIncompatibleWAL(c *state.Cluster) string {
	// Ask for the whole minor version, because any of its patch releases can follow without another check.
	affected := releases.UnreadableOldLog.Affects(releases.Minor(c.Version()))
	if !affected || (c.Latch.LogSince != "" && !releases.Older(c.Latch.LogSince, SnapshotMinor)) {
		return ""
	}
	for _, m := range c.Members {
		if !slices.Contains(c.Latch.Snapshots, m.ID) && releases.Older(OfMember(m), strictMinor) {
			return m.Name
		}
	}
	return ""
}

// UpgradeSnapshotsBegun reports whether the members are saving, or have saved, the snapshots that an upgrade to etcd
// 3.7 needs, and no member has written at etcd 3.5 since.
func UpgradeSnapshotsBegun(c *state.Cluster) bool {
	return c.Latch.Saving || len(c.Latch.Snapshots) > 0
}

// recordedVersion is the version that last ran on the member's data, or was about to; empty when it never had any.
func recordedVersion(m state.Member) string {
	switch {
	case m.Volume != nil:
		return m.Volume.Version
	case m.Pod != nil:
		return m.Pod.Version
	default:
		return ""
	}
}

// OfMember is the etcd version of the member's Pod or, without a Pod, the version that its volume records.
func OfMember(m state.Member) string {
	if m.Pod != nil {
		return m.Pod.Version
	}
	return recordedVersion(m)
}

// LowestRunning is the lowest version that a member of the cluster runs. A new member joins with this version.
func LowestRunning(c *state.Cluster) string {
	lowest := ""
	for _, m := range c.Members {
		if v := OfMember(m); v != "" && (lowest == "" || releases.Older(v, lowest)) {
			lowest = v
		}
	}
	return lowest
}

// requiredPatchRelease returns the oldest patch release of v's minor version that may be upgraded, if v is older than
// that release. The result is empty otherwise.
func requiredPatchRelease(v string) string { return releases.With(releases.Refuse).FixFor(v) }
