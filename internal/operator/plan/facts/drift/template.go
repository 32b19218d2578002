package drift

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
)

// TargetVersion is the version that a member with a Pod should get: the desired one if the change is allowed, or else
// its current one. Patch releases of one minor version can change in both directions.
func TargetVersion(c *state.Cluster, m state.Member) (string, *reasons.Problem) {
	wanted, has := c.Version(), m.Pod.Version
	switch {
	case !m.Pod.Running && !m.Probe.Answered:
		return versions.ForStoppedMember(c, m), nil
	case releases.Minor(wanted) == releases.Minor(has):
		return versions.RevertIfSnapshotMissing(c, wanted)
	case restores.Pending(c): // the wanted minor is for the restored cluster
		return has, nil
	}
	refused := versions.UpgradeRefusal(c)
	if releases.Older(wanted, has) {
		refused = versions.RevertRefusal(c, has)
	}
	if refused == nil && c.Ephemeral() && !launch.VersionKeepsFlags(c, m, wanted) {
		refused = versions.Refusal(wanted, "it needs different flags, and with ephemeral storage that would lose the data",
			reasons.RevertVersionOrCopy)
	}
	if refused != nil {
		return has, refused
	}
	return wanted, nil
}

// flagsBlockVersionChange reports whether an ephemeral member needs a different minor version that its Pod cannot get
// in place, because the Pod has other flags than the operator sets now. The member is relocated first, whether or
// not the version change is allowed right now, because no version change is allowed during a relocation.
func flagsBlockVersionChange(c *state.Cluster, m state.Member) bool {
	return c.Ephemeral() && releases.Minor(c.Version()) != releases.Minor(m.Pod.Version) &&
		launch.VersionKeepsFlags(c, m, c.Version()) && !launch.PodHasFlagsOfVersion(c, m, m.Pod.Version)
}

// describeTemplateChange returns the condition reason for the member's rollout, and a clause that says what has
// changed.
func describeTemplateChange(m state.Member, version string, d state.Difference) (activity, why string) {
	switch {
	case m.Pod.Version != version:
		return versionChangeReason(m.Pod.Version, version), fmt.Sprintf("etcd %s replaces %s", version, m.Pod.Version)
	case d.Image:
		return versionChangeReason(m.Pod.Version, version), "its image changed"
	case slices.Contains(d.Recreate, member.Unreadable):
		return v1alpha1.ReasonRollingOut, member.Unreadable
	default:
		return v1alpha1.ReasonRollingOut, "spec." + state.Abbreviate(d.Recreate) + " changed"
	}
}

func versionChangeReason(from, to string) string {
	switch {
	case releases.Minor(from) == releases.Minor(to):
		return v1alpha1.ReasonRollingOut
	case releases.Older(from, to):
		return v1alpha1.ReasonUpgrading
	default:
		return v1alpha1.ReasonDowngrading
	}
}
