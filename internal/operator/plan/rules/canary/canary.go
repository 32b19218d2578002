// Package canary records the last Pod template that worked, and chooses the members that try a new one. The former is
// called the proven template, and those members are the canaries.
package canary

import (
	"reflect"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// RecordProvenTemplate records the last Pod template that worked (the proven template), and which members try the
// spec's new template instead (the canaries). It changes no Pod. Later rules see the updated record, and recreate a
// stopped Pod that has the wrong template.
//
// Invariant: an unproven template stops at most one member that could run, and none that the cluster needs.
func RecordProvenTemplate(w *planner.Planner) {
	c, stored := w.Cluster, w.StoredLatch
	if stored == nil {
		return
	}
	if stored.Template == "" {
		recordFirstTemplate(w)
		return
	}
	c.Latch = new(*stored)
	if member.Unproven(c) && !proveTemplate(w) {
		chooseCanaries(w)
	} else {
		c.Latch.Canaries = state.Canaries{}
	}
	if !reflect.DeepEqual(c.Latch, stored) {
		procedures.SaveCanaries(w)
	}
}

// recordFirstTemplate records the first Pod template that is known to work: the template of the healthy member that has
// run longest. In a cluster that an earlier operator release created, a member may already be trying another template.
func recordFirstTemplate(w *planner.Planner) {
	c := w.Cluster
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
		record.Canaries = state.Canaries{Spec: specHash(c), Members: state.Names(c.MembersWith(trying)), Since: c.Now}
	}
	w.Ensure(record)
}

// templateOf returns the template from which the member's Pod was created. The member must have a Pod.
func templateOf(c *state.Cluster, m state.Member) string {
	class := c.Object.Spec.Storage.StorageClassName
	if volumes.ClassMismatch(c, m.Volume) != "" {
		class = &m.Volume.ActualStorageClass
	}
	return member.Template(m.Pod.Applied, class)
}

// specHash identifies an attempt to roll out the spec. A requested restart begins a new one.
func specHash(c *state.Cluster) string {
	return member.TemplateHash(member.SpecTemplate(c) + ptr.Deref(c.Object.Spec.RestartedAt, ""))
}

// proveTemplate updates the record of the last template that worked with the settings that members have been healthy
// with for spec.minReadySeconds. It reports whether that record now covers the whole spec.
func proveTemplate(w *planner.Planner) bool {
	c := w.Cluster
	for _, m := range c.MembersWith(runsWell) {
		since := m.Pod.ReadySince
		if canaries := c.Latch.Canaries; canaries.Has(m.Name) && canaries.Since.After(since) {
			since = canaries.Since // a resize does not interrupt its readiness
		}
		switch at, proven := since.Add(c.MinReady()), templates.ProvenBy(c, m); {
		case proven == c.Latch.Template:
		case at.After(c.Now):
			w.WaitUntil(at)
		default:
			c.Latch.Template = proven
		}
	}
	return !member.Unproven(c)
}

// chooseCanaries decides which members try the spec's new Pod template, and which return to the last template that
// worked. In a normal rollout, procedures.MakeCanary chooses the voter instead.
func chooseCanaries(w *planner.Planner) {
	c, canaries := w.Cluster, &w.Cluster.Latch.Canaries
	if hash := specHash(c); canaries.Spec != hash {
		*canaries = state.Canaries{
			Spec: hash, Members: canaries.Members, Rescued: canaries.Rescued, Since: c.Now, InOutage: editedInOutage(c),
			AwaitsNode: len(member.Separation(c.Object)) > 0, Attempt: canaries.Attempt, NoNodeFor: canaries.NoNodeFor,
		}
	}
	if canaries.InOutage && c.Etcd.Serving {
		endOutage(w)
	}
	withSpec, withProven := startFailures(c)
	switch {
	case len(withSpec) > 0:
		withdrawCanaries(w, withSpec)
	case c.Hibernated():
		setCanaries(w, nil, false)
	case len(membersAwaitingOutageEdit(c)) > 0 && !mayBeRestarting(c):
		setCanaries(w, slices.Concat(canaries.Members, membersAwaitingOutageEdit(c)), true)
	case len(withProven) > 0 && templates.SpecValid(c):
		rescueWithSpec(w, withProven)
	case restoresOtherMinor(c):
		setCanaries(w, append(slices.Clone(canaries.Members), state.NewCluster), true)
	case learnerTryingSeparation(c) != "":
		setCanaries(w, []string{learnerTryingSeparation(c)}, false)
	case voterAskingForNode(c) != "":
		setCanaries(w, []string{voterAskingForNode(c)}, false)
		canaries.Attempt = true
	case templates.RolloutHeld(c) && !canaries.Rescued:
		setCanaries(w, state.Names(c.MembersWith(func(m state.Member) bool {
			return m.Pod != nil && templates.TryingSpec(c, m)
		})), false)
	case !templates.RolloutHeld(c) && startingCanary(c) != "":
		setCanaries(w, []string{startingCanary(c)}, false)
	}
}

// startingCanary names a member that is about to get a Pod anyway, and so tries the spec's new template: a learner, or
// a voter while the nodes have no room for a resize in place. It is empty if there is none.
func startingCanary(c *state.Cluster) string {
	noRoom := slices.ContainsFunc(c.Pods(), func(p state.Pod) bool { return p.Resize.Harmless })
	for _, m := range c.Members {
		if m.Pod == nil && (m.Learner || (noRoom && !otherVoterDown(c, m.Name))) && templates.OtherCanary(c, m) == "" {
			return m.Name
		}
	}
	return ""
}

// restoresOtherMinor reports whether a pending restore has yet to try the spec's etcd minor version, which differs from
// the one in use and which the backup may need.
func restoresOtherMinor(c *state.Cluster) bool {
	return restores.Pending(c) && c.Latch.Canaries.Failure == nil && templates.SpecValid(c) &&
		templates.OtherCanary(c, state.Member{}) == "" &&
		releases.Minor(c.Version()) != releases.Minor(versions.ForNewCluster(c))
}

func setCanaries(w *planner.Planner, members []string, rescued bool) {
	if canaries := &w.Cluster.Latch.Canaries; !slices.Equal(canaries.Members, members) {
		canaries.Members, canaries.Rescued, canaries.Since = members, rescued && len(members) > 0, w.Cluster.Now
		canaries.Attempt = false
	}
}

// withdrawCanaries returns the members that fail with the spec's new template to the last template that worked, if the
// cluster cannot do without them. Otherwise the rollout stays stalled, and continues as soon as the cause is fixed.
func withdrawCanaries(w *planner.Planner, failures []startFailure) {
	c, canaries := w.Cluster, &w.Cluster.Latch.Canaries
	remaining := slices.Clone(canaries.Members)
	for _, f := range failures {
		if !mustRevertCanary(w, f) {
			continue
		}
		remaining = slices.DeleteFunc(remaining, func(name string) bool { return name == f.name })
		canaries.Failure = &reasons.Waits(c.Now, []reasons.Problem{f.problem.Within(0)}, nil)[0]
		if canaries.Attempt && f.problem.Reason == reasons.Unschedulable.Reason {
			canaries.NoNodeFor = separationHash(c)
		}
	}
	if len(remaining) < len(canaries.Members) && !canaries.Rescued {
		canaries.Failures++
	}
	setCanaries(w, remaining, canaries.Rescued)
}

func mustRevertCanary(w *planner.Planner, f startFailure) bool {
	c := w.Cluster
	switch learner := templates.SeparatingLearner(c); {
	case c.Latch.Canaries.Rescued, f.slow && learner != nil && learner.Name == f.name:
		return hadItsTurn(w, f)
	case templates.UrgentWork(c) != "", otherVoterDown(c, f.name), f.badData:
		return true
	case templates.AnyColocated(c):
		return !c.Latch.Canaries.Attempt || !f.slow || hadItsTurn(w, f)
	case f.problem.Reason == reasons.PolicyViolated.Reason: // dry runs detect the fix, so no member has to stay down
		return true
	default:
		return f.neededForQuorum && (!f.slow || hadItsTurn(w, f))
	}
}

// rescueWithSpec gives the spec's new template to the members that cannot run with the last template that worked, so
// that an edit can end an outage. If the new template has failed too, the two take turns, because the cause of either
// failure may go away.
func rescueWithSpec(w *planner.Planner, failures []startFailure) {
	canaries := w.Cluster.Latch.Canaries
	members := slices.Clone(canaries.Members)
	for _, f := range failures {
		mayHelp := f.problem.Reason != reasons.Unschedulable.Reason || podSettingsEdited(w.Cluster)
		if (canaries.Failure == nil && mayHelp) || (!f.badData && hadItsTurn(w, f)) {
			members = append(members, f.name)
		}
	}
	setCanaries(w, members, true)
}

// hadItsTurn reports whether a Pod has been failing for long enough to try the other template: the spec's new one, or
// the last one that worked.
func hadItsTurn(w *planner.Planner, f startFailure) bool {
	turn := quorumloss.UsualStartTime
	if f.slow {
		turn = slowStart
	}
	left := turnEnd(w.Cluster, f.created, turn).Sub(w.Cluster.Now)
	if left > 0 {
		w.WakeAfter(left)
	}
	return left <= 0
}

// turnEnd is when a failing Pod's template is given up. The turn begins with the Pod's creation or the last change of
// the canaries, whichever is later.
func turnEnd(c *state.Cluster, created time.Time, turn time.Duration) time.Time {
	if since := c.Latch.Canaries.Since; since.After(created) {
		return since.Add(turn)
	}
	return created.Add(turn)
}

// ReportHeldRollout says why the members keep the last template that worked instead of getting the spec's, and keeps in
// the status how the spec's template failed.
func ReportHeldRollout(w *planner.Planner) {
	c := w.Cluster
	if !templates.RolloutHeld(c) || !templates.SpecValid(c) {
		return
	}
	if m := templates.AttemptingVoter(c); m != nil {
		reportAttempt(w, *m)
		return
	}
	canaries, colocated := c.Latch.Canaries, templates.ColocatedVoter(c)
	p := reasons.Wait(v1alpha1.ReasonRollingOut,
		"the rollout is on hold, and members start with the last template that worked")
	switch at, retried := templates.RolloutRetryAt(canaries); {
	case !retried:
		p = p.Do(reasons.RetryRollout.With(c.Object.Name, c.Object.Namespace))
	case templates.UrgentWork(c) != "":
		p = p.Then("It continues after " + templates.UrgentWork(c))
	case colocated != nil:
		p = explainColocated(w, p, *colocated)
	default:
		w.WaitUntil(at)
		p = p.Then("The spec will be tried again after " + at.UTC().Format(time.RFC3339))
	}
	if canaries.Failure != nil && len(canaries.Members) == 0 {
		w.Report(reasons.OfWait(*canaries.Failure))
	}
	w.Report(p)
}

// runsWell reports whether the member is healthy and ready, and no resize of its Pod is pending.
func runsWell(m state.Member) bool {
	return m.Health == state.Healthy && m.Pod.Ready && m.Pod.Resize.Pending == ""
}

// otherVoterDown reports whether a voter with another name does not run.
func otherVoterDown(c *state.Cluster, name string) bool {
	return slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Name != name && m.Health == state.Unhealthy && (!m.Probe.Answered || !c.Etcd.Serving)
	})
}
