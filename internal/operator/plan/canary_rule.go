package plan

import (
	"reflect"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// provenTemplate keeps the record of the last template that worked, and of the canaries that get the spec's instead.
// It changes no Pod. Later rules see the updated record, and recreate a stopped Pod that has the wrong template.
//
// Invariant: an unproven template stops at most one member that could run, and none that the cluster needs.
func provenTemplate(w *planner) {
	c, stored := w.c, w.StoredLatch
	if stored == nil {
		return
	}
	if stored.Template == "" {
		w.recordFirstTemplate()
		return
	}
	c.Latch = new(*stored)
	if member.Unproven(c) && !w.prove() {
		w.chooseCanaries()
	} else {
		c.Latch.Canaries = state.Canaries{}
	}
	if !reflect.DeepEqual(c.Latch, stored) {
		w.saveCanaries()
	}
}

// recordFirstTemplate takes the template of the healthy member that has run longest. In a cluster of an earlier
// release, a member may be trying another one already.
func (w *planner) recordFirstTemplate() {
	c := w.c
	working := c.MembersWith(func(m state.Member) bool { return runsWell(m) && templateOf(c, m) != "" })
	if !c.Formed() || len(working) == 0 {
		return
	}
	oldest := slices.MinFunc(working, func(a, b state.Member) int {
		return a.Pod.RunningSince.Compare(b.Pod.RunningSince)
	})
	record := steps.RecordTemplate{Template: templateOf(c, oldest)}
	if record.Template != member.SpecTemplate(c) {
		trying := func(m state.Member) bool { return m.Pod == nil || templateOf(c, m) != record.Template }
		record.Canaries = state.Canaries{Spec: specHash(c), Members: names(c.MembersWith(trying)), Since: c.Now}
	}
	w.ensure(record)
}

// templateOf returns the template that a member with a Pod has.
func templateOf(c *state.Cluster, m state.Member) string {
	class := c.Object.Spec.Storage.StorageClassName
	if otherClass(c, m.Volume) != "" {
		class = &m.Volume.ActualStorageClass
	}
	return member.Template(m.Pod.Applied, class)
}

// specHash identifies an attempt to roll out the spec. A requested restart begins a new one.
func specHash(c *state.Cluster) string {
	return member.TemplateHash(member.SpecTemplate(c) + ptr.Deref(c.Object.Spec.RestartedAt, ""))
}

// prove adds to the proven template what members have been healthy with for spec.minReadySeconds. It reports whether
// all of the spec is proven now.
func (w *planner) prove() bool {
	c := w.c
	for _, m := range c.MembersWith(runsWell) {
		since := m.Pod.ReadySince
		if canaries := c.Latch.Canaries; canaries.Has(m.Name) && canaries.Since.After(since) {
			since = canaries.Since // a resize does not interrupt its readiness
		}
		switch at, proven := since.Add(c.MinReady()), provenBy(c, m); {
		case proven == c.Latch.Template:
		case at.After(c.Now):
			w.waitUntil(at)
		default:
			c.Latch.Template = proven
		}
	}
	return !member.Unproven(c)
}

// chooseCanaries decides who gets the spec, other than the voter that a rollout chooses (planner.makeCanary).
func (w *planner) chooseCanaries() {
	c, canaries := w.c, &w.c.Latch.Canaries
	if hash := specHash(c); canaries.Spec != hash {
		*canaries = state.Canaries{Spec: hash, Members: canaries.Members, Rescued: canaries.Rescued, Since: c.Now}
	}
	withSpec, withProven := startFailures(c)
	switch {
	case len(withSpec) > 0:
		w.withdrawCanaries(withSpec)
	case c.Hibernated():
		w.setCanaries(nil, false)
	case len(withProven) > 0 && specValid(c):
		w.rescue(withProven)
	case restoresOtherMinor(c):
		w.setCanaries(append(slices.Clone(canaries.Members), state.NewCluster), true)
	case rolloutHeld(c) && !canaries.Rescued:
		w.setCanaries(names(c.MembersWith(func(m state.Member) bool { return m.Pod != nil && tryingSpec(c, m) })), false)
	case !rolloutHeld(c) && startingCanary(c) != "":
		w.setCanaries([]string{startingCanary(c)}, false)
	}
}

// startingCanary names a member that tries the spec with the Pod that it is about to get: a learner, or a voter while
// the nodes have no room for a resize in place. It is empty if there is none.
func startingCanary(c *state.Cluster) string {
	noRoom := slices.ContainsFunc(c.Pods(), func(p state.Pod) bool { return p.Resize.Harmless })
	for _, m := range c.Members {
		if m.Pod == nil && (m.Learner || noRoom && !otherVoterDown(c, m.Name)) && otherCanary(c, m) == "" {
			return m.Name
		}
	}
	return ""
}

// restoresOtherMinor reports whether a restore has yet to try another minor version, which its backup may need.
func restoresOtherMinor(c *state.Cluster) bool {
	return restorePending(c) && c.Latch.Canaries.Failure == nil && specValid(c) && otherCanary(c, state.Member{}) == "" &&
		state.Minor(c.Version()) != state.Minor(newClusterVersion(c))
}

func (w *planner) setCanaries(members []string, rescued bool) {
	if canaries := &w.c.Latch.Canaries; !slices.Equal(canaries.Members, members) {
		canaries.Members, canaries.Rescued, canaries.Since = members, rescued && len(members) > 0, w.c.Now
	}
}

// withdrawCanaries returns those that fail to the proven template, if the cluster cannot do without them. Otherwise the
// rollout stays stalled, and continues as soon as the cause is fixed.
func (w *planner) withdrawCanaries(failures []startFailure) {
	c, canaries := w.c, &w.c.Latch.Canaries
	remaining := slices.Clone(canaries.Members)
	for _, f := range failures {
		if !w.mustReturn(f) {
			continue
		}
		remaining = slices.DeleteFunc(remaining, func(name string) bool { return name == f.name })
		canaries.Failure = &reasons.Waits(c.Now, []reasons.Problem{f.problem.Within(0)}, nil)[0]
	}
	if len(remaining) < len(canaries.Members) && !canaries.Rescued {
		canaries.Failures++
	}
	w.setCanaries(remaining, canaries.Rescued)
}

func (w *planner) mustReturn(f startFailure) bool {
	switch c := w.c; {
	case c.Latch.Canaries.Rescued:
		return w.hadItsTurn(f)
	case urgentWork(c) != "", otherVoterDown(c, f.name), f.ownData:
		return true
	case f.problem.Reason == reasons.PolicyViolated.Reason: // a dry run shows when that ends, with no member down
		return true
	default:
		return f.holdsQuorum && (!f.slow || w.hadItsTurn(f))
	}
}

// rescue gives the spec to all that cannot run with the proven template either, so that an edit can end an outage. If
// the spec has failed too, the two take turns, because the cause of either failure may go away.
func (w *planner) rescue(failures []startFailure) {
	canaries := w.c.Latch.Canaries
	members := slices.Clone(canaries.Members)
	for _, f := range failures {
		mayHelp := f.problem.Reason != reasons.Unschedulable.Reason || podSettingsEdited(w.c)
		if canaries.Failure == nil && mayHelp || !f.ownData && w.hadItsTurn(f) {
			members = append(members, f.name)
		}
	}
	w.setCanaries(members, true)
}

// hadItsTurn reports whether a template has failed for long enough to try the other one.
func (w *planner) hadItsTurn(f startFailure) bool {
	turn := usualStart
	if f.slow {
		turn = slowStart
	}
	left := turn - min(w.c.Now.Sub(w.c.Latch.Canaries.Since), w.c.Now.Sub(f.created))
	if left > 0 {
		w.wakeAfter(left)
	}
	return left <= 0
}

// heldRollout says why the members keep the proven template, and keeps the failure of the spec in the status.
func heldRollout(w *planner) {
	c := w.c
	if !rolloutHeld(c) || !specValid(c) {
		return
	}
	canaries := c.Latch.Canaries
	p := reasons.Wait(v1alpha1.ReasonRollingOut,
		"the rollout is on hold, and members start with the last template that worked")
	switch at, retried := retryAt(canaries); {
	case !retried:
		p = p.Do(reasons.RetryRollout.With(c.Object.Name, c.Object.Namespace))
	case urgentWork(c) != "":
		p = p.Then("It continues after " + urgentWork(c))
	default:
		w.waitUntil(at)
		p = p.Then("The spec will be tried again after " + at.UTC().Format(time.RFC3339))
	}
	if canaries.Failure != nil && len(canaries.Members) == 0 {
		w.report(reasons.OfWait(*canaries.Failure))
	}
	w.report(p)
}
