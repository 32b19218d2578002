// Package quorum holds all of the project's majority arithmetic. It reports whether a majority of confirmed healthy
// voters remains after a membership change or after stopping a member.
package quorum

import "fmt"

// Member is what a projection needs to know about a member.
type Member struct {
	ID    uint64
	Voter bool
	// Healthy is true only if the member is confirmed healthy. Unknown counts as unhealthy, so that no change is allowed
	// based on a guess.
	Healthy bool
}

// Kind is the type of a change.
type Kind int

const (
	// None changes nothing: the verdict is about the cluster as it is.
	None Kind = iota
	// AddLearner adds a member that does not vote.
	AddLearner
	// Promote makes a learner a voter.
	Promote
	// Remove removes a member from the cluster.
	Remove
	// Stop stops a member without removing it.
	Stop
)

func (k Kind) String() string {
	return [...]string{"none", "add a learner", "promote", "remove", "stop"}[k]
}

// Change is a proposed change.
type Change struct {
	Kind Kind
	// Member is the ID of the affected member, or 0 for None and AddLearner.
	Member uint64
}

// Verdict reports whether a change is allowed, and the state of the cluster after it.
type Verdict struct {
	Allowed bool
	// Reason is a human-readable clause that includes the numbers.
	Reason string
	// Voters, Healthy (confirmed healthy voters) and Required (the majority) are the counts after the change.
	Voters, Healthy, Required int
}

// FailureTolerance is the number of healthy voters that can fail without losing quorum.
func (v Verdict) FailureTolerance() int { return max(0, v.Healthy-v.Required) }

// Majority returns the quorum size for a number of voters.
func Majority(voters int) int { return voters/2 + 1 }

// Project computes the state of the cluster after the change, and allows the change only if a majority of confirmed
// healthy voters remains. A learner must itself be confirmed healthy to be promoted, because quorum may depend on it
// afterward.
func Project(members []Member, change Change) Verdict {
	v := Verdict{}
	target := Member{}
	for _, m := range members {
		if m.ID == change.Member {
			target = m
		}
		if m.Voter {
			v.Voters++
			v.Healthy += count(m.Healthy)
		}
	}
	if needsTarget(change.Kind) && target.ID == 0 {
		v.Reason = fmt.Sprintf("member %x is not in the member list", change.Member)
		return v
	}
	switch change.Kind {
	case Promote:
		return promote(v, target)
	case Remove:
		v.Voters -= count(target.Voter)
		v.Healthy -= count(target.Voter && target.Healthy)
	case Stop:
		v.Healthy -= count(target.Voter && target.Healthy)
	case None, AddLearner:
	}
	return judge(v)
}

func promote(v Verdict, learner Member) Verdict {
	if learner.Voter {
		v.Reason = fmt.Sprintf("member %x is already a voter", learner.ID)
		return v
	}
	if !learner.Healthy {
		v.Reason = fmt.Sprintf("learner %x is not confirmed healthy", learner.ID)
		return v
	}
	v.Voters++
	v.Healthy++
	return judge(v)
}

func judge(v Verdict) Verdict {
	v.Required = Majority(v.Voters)
	v.Allowed = v.Voters > 0 && v.Healthy >= v.Required
	if v.Allowed {
		v.Reason = fmt.Sprintf("%d of %d voters would be healthy, %d are required", v.Healthy, v.Voters, v.Required)
	} else {
		v.Reason = fmt.Sprintf("only %d of %d voters would be healthy, %d are required", v.Healthy, v.Voters, v.Required)
	}
	return v
}

func needsTarget(k Kind) bool { return k == Promote || k == Remove || k == Stop }

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}
