package controllers

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// withLingering adds the blocking causes that the Pods do not show at this moment, but that are not gone either, to a
// decision that was already carried out. So it affects only the status and the metrics.
func withLingering(c *state.Cluster, d plan.Decision) plan.Decision {
	current := slices.Clone(d.Problems)
	for _, b := range d.Blocked {
		if b.Problem != nil {
			current = append(current, *b.Problem)
		}
	}
	var blocked []plan.Blocked
	for _, m := range c.Members {
		for _, t := range c.Lingering(m) {
			if t.Cause.NeedsAction && !listed(current, t) {
				message := strings.TrimSuffix(t.Text()+". "+t.Advice(), ". ")
				blocked = append(blocked, plan.Blocked{Reason: t.Cause.Reason, Message: message, Problem: &t})
			}
		}
	}
	d.Blocked = append(blocked, d.Blocked...)
	return d
}

// troubles lists all problems that may need an administrator: first what blocks the operator, then what keeps Pods
// from running, and last what follows from those.
func problems(c *state.Cluster, d plan.Decision, blocked []plan.Blocked) []reasons.Problem {
	all := slices.Clone(d.Problems)
	outage := unserved(c)
	// A possible cause is reported no later than the outage, whose own advice is only general.
	inTime := func(t reasons.Problem) reasons.Problem {
		if outage == nil || outage.Cause.GracePeriod == 0 {
			return t
		}
		return t.Within(outage.Cause.GracePeriod)
	}
	for _, b := range blocked {
		switch t := reasons.OfBlocked(b.Reason, b.Message, b.Problem); {
		case t == nil:
		case b.Reason == v1alpha1.ReasonActionFailed:
			all = append(all, inTime(*t))
		default:
			all = append(all, *t)
		}
	}
	for _, t := range memberProblems(c, all) {
		all = append(all, inTime(t))
	}
	for _, t := range append(helperProblems(c), outage) {
		if t != nil {
			all = append(all, *t)
		}
	}
	return slices.Concat(all, deadlines(c, d, blocked), otherHistories(c))
}

// memberProblems lists what keeps the members' Pods from running, in addition to the known problems.
func memberProblems(c *state.Cluster, known []reasons.Problem) []reasons.Problem {
	var all []reasons.Problem
	for _, m := range c.Members {
		lingering := slices.DeleteFunc(c.Lingering(m), func(t reasons.Problem) bool { return listed(known, t) })
		exact := slices.ContainsFunc(lingering, func(t reasons.Problem) bool { return reasons.AboutImage(t.Cause.Reason) })
		if t := c.Problem(m); t != nil && (!t.Vague || !exact) {
			all = append(all, *t)
		} else {
			all = append(all, lingering...)
		}
	}
	return all
}

// listed reports whether the list has a problem with the same reason for the same member.
func listed(list []reasons.Problem, t reasons.Problem) bool {
	return slices.ContainsFunc(list, func(l reasons.Problem) bool {
		return l.Member == t.Member && l.Cause.Reason == t.Cause.Reason
	})
}

// deadlines lists the waits that end at a fixed time.
func deadlines(c *state.Cluster, d plan.Decision, blocked []plan.Blocked) []reasons.Problem {
	var all []reasons.Problem
	if d.ClientsMustLoad != "" {
		all = append(all, reasons.Problem{
			Cause: reasons.ClientsMustReload, About: resources.ClientSecretName(c.Object.Name), Deadline: d.ClientsDeadline,
			Do: fmt.Sprintf("%s, then run kubectl annotate --overwrite etcdclusters.quorate.dev %s -n %s %s=%s",
				reasons.ClientsMustReload.Action, c.Object.Name, c.Object.Namespace, v1alpha1.AnnotationClientsLoaded,
				d.ClientsMustLoad),
		})
	}
	for _, b := range blocked {
		if !b.Until.IsZero() {
			all = append(all, reasons.Problem{Cause: reasons.AwaitedMember, What: b.Message, Deadline: b.Until})
		}
	}
	return all
}

// helperProblems lists the problems of the Pods that inspect volumes after a quorum loss, and that restore data.
func helperProblems(c *state.Cluster) []*reasons.Problem {
	var all []*reasons.Problem
	for _, i := range c.Inspections {
		all = append(all, i.Problem)
	}
	if r := c.Underway(); r != nil && r.Salvage != nil {
		all = append(all, r.Salvage.Problem)
	}
	return all
}

// unserved reports that clients cannot write, or that the operator cannot determine whether they can. It returns nil if
// they can, or if the downtime is intended.
func unserved(c *state.Cluster) *reasons.Problem {
	if c.NamespaceDeleting || !c.Object.DeletionTimestamp.IsZero() {
		return nil
	}
	t := &reasons.Problem{About: unhealthy(c)}
	switch available(c).Reason {
	case v1alpha1.ReasonQuorumLost:
		if plan.QuorumLoss(c) != nil || len(c.Inspections) > 0 {
			return nil // the plan says how to recover, or soon will
		}
		t.Cause = reasons.QuorumLost
		t.Do = plan.Remedy(c)
		withPods := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return m.Pod == nil })
		if ptr.Deref(c.Object.Spec.Paused, false) && len(withPods) < quorum.Majority(len(c.Voters())) {
			return new(t.Within(0)) // nothing recreates the Pods, so the outage cannot end by itself
		}
	case v1alpha1.ReasonObservationFailed:
		t.Cause = reasons.Unreachable
	default:
		return nil
	}
	return t
}

// needsPerson reports whether status.waits lists the blocker as requiring action.
func needsPerson(b plan.Blocked, waits []v1alpha1.Wait) bool {
	t := reasons.OfBlocked(b.Reason, b.Message, b.Problem)
	return t != nil && t.In(waits)
}
