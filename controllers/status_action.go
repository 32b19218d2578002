package controllers

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// troubles are all things that a person may have to end: first what holds up the operator, then what keeps Pods from
// running, and last what follows from these.
func troubles(c *state.Cluster, blocked []plan.Blocked, called []reasons.Trouble) []reasons.Trouble {
	all := slices.Clone(called)
	for _, b := range blocked {
		if t := reasons.OfBlocked(b.Reason, b.Message, b.Trouble); t != nil {
			all = append(all, *t)
		}
	}
	for _, m := range c.Members {
		if t := c.Trouble(m); t != nil {
			all = append(all, *t)
		}
	}
	for _, t := range helperTroubles(c) {
		if t != nil {
			all = append(all, *t)
		}
	}
	if t := unserved(c); t != nil {
		all = append(all, *t)
	}
	return all
}

// helperTroubles are those of the Pods that read what is left after a loss, and bring data back.
func helperTroubles(c *state.Cluster) []*reasons.Trouble {
	var all []*reasons.Trouble
	for _, i := range c.Inspections {
		all = append(all, i.Trouble)
	}
	if r := c.Underway(); r != nil && r.Salvage != nil {
		all = append(all, r.Salvage.Trouble)
	}
	return all
}

// unserved tells that clients cannot write, or that nobody knows; nil when they can, or when that is intended.
func unserved(c *state.Cluster) *reasons.Trouble {
	t := &reasons.Trouble{About: unhealthy(c)}
	switch available(c).Reason {
	case v1alpha1.ReasonQuorumLost:
		if plan.QuorumLoss(c) != nil || len(c.Inspections) > 0 {
			return nil // the plan says how to recover, or soon will
		}
		t.Cause = reasons.QuorumLost
		t.Do = plan.Remedy(c)
	case v1alpha1.ReasonObservationFailed:
		t.Cause = reasons.Unreachable
	default:
		return nil
	}
	return t
}

// needsPerson reports whether only a person can end what is waited for, by what the status lists.
func needsPerson(b plan.Blocked, waits []v1alpha1.Wait) bool {
	t := reasons.OfBlocked(b.Reason, b.Message, b.Trouble)
	return t != nil && t.In(waits)
}
