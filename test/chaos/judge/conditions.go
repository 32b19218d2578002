package judge

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/history"
)

// untrueLimit is how long a condition may contradict etcd.
const untrueLimit = 30 * time.Second

// fact is something that etcd's answers show.
type fact struct {
	says  string
	holds func(history.Look) bool
}

var (
	noneServes     = fact{"no member served", func(l history.Look) bool { return len(l.Serving()) == 0 }}
	majorityServes = fact{"a majority served", func(l history.Look) bool { return len(l.Serving()) > len(l.Voters())/2 }}
	someServe      = fact{"a member served", func(l history.Look) bool { return len(l.Serving()) > 0 }}
	whole          = fact{"all members served", history.Look.Whole}
	notWhole       = fact{"a member was missing or did not serve", func(l history.Look) bool {
		// The operator waits longer for an answer than a look does.
		return !l.Whole() && l.Conditions[v1alpha1.ConditionDegraded].Reason != v1alpha1.ReasonMemberSlow
	}}
	// A member that restarts as planned is no trouble for two minutes. Progressing then names the plan.
	unplannedFailure = fact{"a voter did not serve, and nothing was planned", func(l history.Look) bool {
		reason := l.Conditions[v1alpha1.ConditionProgressing].Reason
		return len(l.Serving()) < len(l.Voters()) && (reason == v1alpha1.ReasonAsSpecified || slices.Contains(blame, reason))
	}}
)

// blame are the reasons that say that a member has failed.
var blame = []string{v1alpha1.ReasonMemberUnhealthy, v1alpha1.ReasonMemberLost, v1alpha1.ReasonQuorumLost}

// contradictions are the conditions that etcd's answers can refute. Without reasons, any reason is meant.
var contradictions = []struct {
	condition, status string
	reasons           []string
	fact              fact
}{
	{v1alpha1.ConditionAvailable, "True", nil, noneServes},
	{v1alpha1.ConditionAvailable, "False", nil, majorityServes},
	{v1alpha1.ConditionReady, "True", []string{v1alpha1.ReasonAsSpecified}, notWhole},
	{v1alpha1.ConditionReady, "True", []string{v1alpha1.ReasonHibernated}, someServe},
	{v1alpha1.ConditionReady, "False", blame, whole},
	{v1alpha1.ConditionProgressing, "False", []string{v1alpha1.ReasonAsSpecified}, notWhole},
	{v1alpha1.ConditionDegraded, "True", blame, whole},
	{v1alpha1.ConditionDegraded, "False", nil, unplannedFailure},
	{v1alpha1.ConditionActionRequired, "True", blame, whole},
	{v1alpha1.ConditionCertificatesValid, "False", nil, whole},
}

// checkConditions compares the status with etcd's answers. Only a running operator can write a status.
func (v *Verdict) checkConditions(h *history.History) {
	for _, c := range contradictions {
		untrue := func(l history.Look) bool {
			said := l.Conditions[c.condition]
			meant := said.Status == c.status && (c.reasons == nil || slices.Contains(c.reasons, said.Reason))
			return l.OperatorRuns && meant && c.fact.holds(l)
		}
		for _, span := range h.While(untrue) {
			v.LongestUntrue = max(v.LongestUntrue, span.Length())
			if span.Length() > untrueLimit {
				v.suspect(Untrue, span.From, "%s was %s for %.0f s while %s", c.condition, c.status, span.Length().Seconds(),
					c.fact.says)
			}
		}
	}
}
