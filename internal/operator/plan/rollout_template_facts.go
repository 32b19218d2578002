package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// desiredTemplate is what the member's Pod would record if it were created now. A Pod of a release that did not record
// the size of the volumes is as good as one that does, as long as its quota is the one that follows from it.
func desiredTemplate(c *state.Cluster, m state.Member) string {
	size := quotaSize(c)
	if m.Pod == nil {
		return member.AppliedOn(c.Object, versionFor(c, m), size)
	}
	if member.RecordedVolumeSize(m.Pod.Applied) == 0 &&
		(m.Pod.Quota == 0 || m.Pod.Quota == member.QuotaBackendBytes(c.Object, size)) {
		size = 0
	}
	return kept(c, m, member.AppliedOn(c.Object, versionFor(c, m), size))
}

// kept is the desired template, with the values that the Pod effectively has already written as in its own record.
func kept(c *state.Cluster, m state.Member, desired string) string {
	desired = member.KeepImage(c.Object, desired, m.Pod.Applied)
	return member.KeepSizes(c.Object, desired, *m.Pod, quotaSize(c))
}

// difference is what it takes to bring the member's Pod to this version and to the spec.
func difference(c *state.Cluster, m state.Member, version string) state.Difference {
	return cachedDifference(c, state.Comparison{Pod: m.Pod, Version: version}, func() state.Difference {
		if member.AsApplied(c.Object, version, m.Pod.Applied) {
			return state.Difference{}
		}
		return member.Compare(m.Pod.Applied, kept(c, m, member.Applied(c.Object, version)))
	})
}

// edit is what it takes to bring the member's Pod to the spec, at the version that it has.
func edit(c *state.Cluster, m state.Member) state.Difference {
	return cachedDifference(c, state.Comparison{Pod: m.Pod, OnlyEdits: true}, func() state.Difference {
		return member.Edited(c.Object, m.Pod.Version, m.Pod.Applied)
	})
}

// outdated reports whether the Pod was created from a different template than it would be now, ignoring labels.
func outdated(c *state.Cluster, m state.Member) bool {
	d := member.Compare(m.Pod.Applied, desiredTemplate(member.ClusterFor(c, m.Name), m))
	d.Metadata = false
	return !d.None()
}

// behindOperator reports whether the member needs a different minor version that its Pod cannot get in place, because
// an earlier operator release gave it different flags. An ephemeral member is relocated first, whether or not the
// version change is allowed right now, because none is during a relocation.
func behindOperator(c *state.Cluster, m state.Member) bool {
	return c.Ephemeral() && state.Minor(c.Version()) != state.Minor(m.Pod.Version) && sameFlags(c, m, c.Version()) &&
		!runsWith(c, m, m.Pod.Version)
}

// templateChange returns the activity, and what has changed for the member.
func templateChange(m state.Member, version string, d state.Difference) (activity, why string) {
	switch {
	case m.Pod.Version != version:
		return versionActivity(m.Pod.Version, version), fmt.Sprintf("etcd %s replaces %s", version, m.Pod.Version)
	case d.Image:
		return versionActivity(m.Pod.Version, version), "its image changed"
	case slices.Contains(d.Recreate, member.Unreadable):
		return v1alpha1.ReasonRollingOut, member.Unreadable
	default:
		return v1alpha1.ReasonRollingOut, "spec." + abbreviate(d.Recreate) + " changed"
	}
}

func versionActivity(from, to string) string {
	switch {
	case state.Minor(from) == state.Minor(to):
		return v1alpha1.ReasonRollingOut
	case state.Older(from, to):
		return v1alpha1.ReasonUpgrading
	default:
		return v1alpha1.ReasonDowngrading
	}
}

// runsWith reports whether etcd of this version would get exactly the flags that the Pod has. Only then can the image
// be changed in place. The initial corruption check is no reason for a new Pod. Neither are the log limits, if the data
// would be lost with the Pod.
func runsWith(c *state.Cluster, m state.Member, version string) bool {
	in, at := incarnation(c, m), start(c, m)
	in.Version = version
	checks := []state.Start{{}, {Uncompared: true}, {Uncompared: true, ComparedLater: true}}
	return c.PeerService != nil && slices.ContainsFunc(checks, func(check state.Start) bool {
		at.Uncompared, at.ComparedLater = check.Uncompared, check.ComparedLater
		return member.Given(*m.Pod, member.Flags(c.Object, in, at)) ||
			c.Ephemeral() && member.Given(*m.Pod, member.FormerFlags(c.Object, in, at))
	})
}

// sameFlags reports whether the version change alone needs no different flags. Other edits may.
func sameFlags(c *state.Cluster, m state.Member, version string) bool {
	has, gets := incarnation(c, m), incarnation(c, m)
	has.Version, gets.Version = m.Pod.Version, version
	at := start(c, m)
	return slices.Equal(member.Flags(c.Object, has, at), member.Flags(c.Object, gets, at))
}

// patchable reports whether a Pod that is not running can get a new image in place: one of the same minor version, or
// one that takes the same flags. Other edits reach the member later.
func patchable(c *state.Cluster, m state.Member, d state.Difference, version string) bool {
	return d.Image && (state.Minor(version) == state.Minor(m.Pod.Version) || sameFlags(c, m, version))
}

// unresizable reports whether Kubernetes has refused to change the Pod's CPU and memory in place.
func unresizable(c *state.Cluster, m state.Member, d state.Difference) bool {
	if d.Resources {
		return m.Pod.Resize.Refused == member.TemplateHash(member.Applied(c.Object, m.Pod.Version))
	}
	return m.Pod.Resize.Infeasible
}

// nodeTooSmall reports whether the member's node can never provide the requested CPU and memory.
func nodeTooSmall(m state.Member, d state.Difference) bool {
	if d.Resources {
		return m.Pod.Resize.TooLarge
	}
	return m.Pod.Resize.Infeasible
}

// fitsNoNode reports whether no known node can provide the requested CPU and memory. A new Pod would be unschedulable,
// and the other members must not request as much either.
func fitsNoNode(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Pod.Terminating || m.Pod.Resize.Room {
		return false
	}
	d := difference(c, m, m.Pod.Version)
	if len(d.Recreate) > 0 {
		return d.More && c.Nodes != nil && !slices.Contains(d.Recreate, "restartedAt")
	}
	return unresizable(c, m, d) && nodeTooSmall(m, d)
}

// whyUnschedulable says why no node would take another Pod of the member; empty when one would, as far as is known.
func whyUnschedulable(c *state.Cluster, m state.Member) string {
	switch node, known := c.Nodes[m.Pod.Node]; {
	case m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Excluded:
		return "its volume cannot be attached to any node that spec.podTemplate allows"
	case fitsNoNode(c, m):
		return "no known node has the CPU and memory that the spec asks for"
	case known && !node.Ready:
		return "its node " + m.Pod.Node + " is not ready"
	case m.Pod.Node != "" && nodeDeleted(c, m.Pod.Node):
		return "its node " + m.Pod.Node + " no longer exists"
	default:
		return ""
	}
}

// needsNewPod reports whether an ephemeral member keeps crashing, and the edits since then require a new Pod, which
// would lose its data.
func needsNewPod(c *state.Cluster, m state.Member) bool {
	if !c.Ephemeral() || m.Pod == nil || m.Pod.Terminating || m.Pod.Running || m.Pod.Restarts < enoughRestarts {
		return false
	}
	c = member.ClusterFor(c, m.Name)
	d := difference(c, m, m.Pod.Version)
	return len(d.Recreate) > 0 || unresizable(c, m, d)
}

// cachedDifference calls compare once per key and decision. Several rules ask the same question, and comparing records
// takes most of a decision's time.
func cachedDifference(c *state.Cluster, key state.Comparison, compare func() state.Difference) state.Difference {
	d, cached := c.Differences[key]
	if !cached {
		d = compare()
	}
	if c.Differences != nil {
		c.Differences[key] = d
	}
	return d
}
