package state

import (
	"fmt"
	"slices"
	"strings"
)

// Voters are the voting members: those that etcd lists or, while the list is not known, all that are not known to be
// learners.
func (c *Cluster) Voters() []Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(m Member) bool { return m.Learner })
}

// HealthyVoters are the Voters that the observation has shown to be healthy.
func (c *Cluster) HealthyVoters() []Member {
	return slices.DeleteFunc(c.Voters(), func(m Member) bool { return m.Health != Healthy })
}

// VoterCount is the number of Voters. It copies no member.
func (c *Cluster) VoterCount() int {
	n := 0
	for i := range c.Members {
		if !c.Members[i].Learner {
			n++
		}
	}
	return n
}

// Learner is the member that is listed as a learner; nil when there is none. etcd lists one at most (--max-learners).
func (c *Cluster) Learner() *Member {
	for i := range c.Members {
		if c.Members[i].Learner {
			return &c.Members[i]
		}
	}
	return nil
}

// DowngradeTarget is the minor version to which a downgrade is enabled, as a member reports it; empty if none does.
// Only members that follow the leader count, because the others do not learn when it ends.
func (c *Cluster) DowngradeTarget() string {
	for _, m := range c.Members {
		follows := c.Etcd.Leader != 0 && m.Probe.Leader == c.Etcd.Leader
		if c.RespondsAsItself(m) && follows && m.Probe.DowngradeTarget != "" {
			return m.Probe.DowngradeTarget
		}
	}
	return ""
}

// MemberByID finds a member; nil when there is none.
func (c *Cluster) MemberByID(id uint64) *Member {
	for i := range c.Members {
		if c.Members[i].ID == id {
			return &c.Members[i]
		}
	}
	return nil
}

// HasTraceOfMember reports whether any trace of the member with this ID remains: an entry in etcd's list (with any peer
// URL), a Pod, or a PVC that is not marked as belonging to a removed member.
func (c *Cluster) HasTraceOfMember(id uint64) bool {
	return c.MemberByID(id) != nil ||
		slices.ContainsFunc(c.Etcd.Unmanaged, func(m UnmanagedMember) bool { return m.ID == id }) ||
		slices.ContainsFunc(c.Leftovers.Pods, func(p Pod) bool { return p.MemberID == id }) ||
		slices.ContainsFunc(c.Leftovers.Volumes, func(v Volume) bool { return v.MemberID == id && !v.Retired })
}

// LeaderName is the name of the leader; empty if there is none.
func (c *Cluster) LeaderName() string {
	if m := c.MemberByID(c.Etcd.Leader); m != nil && c.Etcd.Leader != 0 {
		return m.Name
	}
	return ""
}

// AllVotersHealthy reports whether every voter is proven healthy.
func (c *Cluster) AllVotersHealthy() bool {
	for _, m := range c.Members {
		if !m.Learner && m.Health != Healthy {
			return false
		}
	}
	return len(c.Members) > 0
}

// DescribeUnhealthyVoters returns a text that names the unhealthy voters, and gives each reason once; empty when all
// voters are healthy.
func (c *Cluster) DescribeUnhealthyVoters() string {
	var unhealthy []Member
	for _, m := range c.Voters() {
		if m.Health != Healthy {
			unhealthy = append(unhealthy, m)
		}
	}
	return SummarizeMemberProblems(unhealthy)
}

// maxReasons is how many different reasons a summary names. Every member also has its own message in the status.
const maxReasons = 2

// SummarizeMemberProblems says what is wrong with the members, naming each reason once. Members that respond come last,
// because their problem usually follows from those that do not.
func SummarizeMemberProblems(members []Member) string {
	members = slices.Clone(members)
	slices.SortStableFunc(members, func(a, b Member) int {
		switch {
		case a.Probe.Answered == b.Probe.Answered:
			return 0
		case a.Probe.Answered:
			return 1
		default:
			return -1
		}
	})
	var reasons, list []string
	names := map[string][]string{}
	for _, m := range members {
		if names[m.Reason] == nil {
			reasons = append(reasons, m.Reason)
		}
		names[m.Reason] = append(names[m.Reason], m.Name)
	}
	rest := len(members)
	for _, reason := range reasons[:min(len(reasons), maxReasons)] {
		same := names[reason]
		rest -= len(same)
		one := same[0] + " " + reason
		if len(same) > 1 {
			one += " (" + strings.Join(same[1:], ", ") + " too)"
		}
		list = append(list, one)
	}
	if rest > 0 {
		list = append(list, fmt.Sprintf("%d more", rest))
	}
	return strings.Join(list, "; ")
}

// HasForeignObject reports whether an object with this name exists that the cluster cannot use, because it belongs to
// something else or its records cannot be read. Such an object does not count as missing.
func (c *Cluster) HasForeignObject(kind, name string) bool {
	return slices.ContainsFunc(c.Leftovers.Foreign, func(o ForeignObject) bool { return o.Kind == kind && o.Name == name })
}

// FormerPodHoldsSlot reports whether the Pod of a former member still has the name that a new member with this
// number (slot) needs.
func (c *Cluster) FormerPodHoldsSlot(slot int) bool {
	holds := func(p Pod) bool { return p.Slot == slot }
	return slices.ContainsFunc(c.Leftovers.Pods, holds) ||
		slices.ContainsFunc(c.Reseeds, func(r *Reseed) bool { return slices.ContainsFunc(r.Strays, holds) })
}

// IsSlotInUse reports whether the slot (the number in a member's name) is used by a member, or by any Pod with that
// name.
func (c *Cluster) IsSlotInUse(slot int) bool {
	return c.FormerPodHoldsSlot(slot) || c.HasForeignObject("Pod", fmt.Sprintf("%s-%d", c.Object.Name, slot)) ||
		slices.ContainsFunc(c.Members, func(m Member) bool { return m.Slot == slot })
}

// NextFreeSlot returns the lowest unused number for a new member's name. Numbers that already have a member Service
// come first, because clients know those names.
func (c *Cluster) NextFreeSlot() int {
	known := slices.Sorted(slices.Values(c.MemberServices))
	if i := slices.IndexFunc(known, func(slot int) bool { return !c.IsSlotInUse(slot) }); i >= 0 {
		return known[i]
	}
	for slot := 0; ; slot++ {
		if !c.IsSlotInUse(slot) {
			return slot
		}
	}
}

// MembersWith returns the members that satisfy the predicate.
func (c *Cluster) MembersWith(is func(Member) bool) []Member {
	var found []Member // usually none, and a member is too large to copy needlessly
	for _, m := range c.Members {
		if is(m) {
			found = append(found, m)
		}
	}
	return found
}

// VolumeName is the name of the member's PVC; empty if it has none.
func (m Member) VolumeName() string {
	if m.Volume == nil {
		return ""
	}
	return m.Volume.Name
}
