package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// Outcome is how the cluster recovered from a fault that no one healed.
type Outcome struct {
	history.Fault
	// Whole is the time from the fault until the cluster had recovered.
	Whole time.Duration
}

func (o Outcome) String() string {
	if o.Slow != "" {
		return fmt.Sprintf("%s: avoided after %.0f s (deadline %.0f s).", o.Kind, o.Whole.Seconds(), o.Deadline.Seconds())
	}
	if !acted(o.Fault) {
		return fmt.Sprintf("%s: repaired after %.0f s (deadline %.0f s).", o.Kind, o.Whole.Seconds(), o.Deadline.Seconds())
	}
	named := o.Remedy.At - o.From
	return fmt.Sprintf("%s: action named after %.0f s (deadline %.0f s), whole %.0f s later. Action: %s",
		o.Kind, named.Seconds(), o.Deadline.Seconds(), (o.Whole - named).Seconds(), o.Remedy.Done)
}

func acted(f history.Fault) bool { return f.Remedy != nil && f.Remedy.Done != "" }

// checkUnhealed judges the faults that no one healed. Within its deadline the cluster must either be whole again, or
// ActionRequired must name an action that makes it whole.
func (v *Verdict) checkUnhealed(h *history.History) {
	for _, f := range h.Faults {
		if f.Deadline == 0 || f.Missed != "" {
			continue
		}
		looks := slices.DeleteFunc(slices.Clone(h.Looks), func(l history.Look) bool { return l.At < f.From || l.At > f.To })
		whole, harmed := recovery(looks)
		if f.Slow != "" {
			v.checkAvoided(f, looks)
		} else if !harmed {
			v.find(Unfinished, f.From, "%q had no effect, so nothing is proven", f.Kind)
		} else if why := whyStuck(f, looks, whole); why != "" {
			v.find(Stuck, f.To, "%s: %s. Last status: %s", f.Kind, why, f.Status)
		} else {
			v.Outcomes = append(v.Outcomes, Outcome{f, whole - f.From})
		}
	}
}

// checkAvoided judges a fault that only slows a member: by the deadline, a majority must serve without it as leader.
func (v *Verdict) checkAvoided(f history.Fault, looks []history.Look) {
	bypassed := func(l history.Look) bool {
		others := slices.DeleteFunc(l.Serving(), func(m history.Member) bool { return slices.Contains(f.Members, m.Name) })
		return l.At >= f.Avoided && len(others) > len(l.Voters())/2 &&
			slices.ContainsFunc(others, func(m history.Member) bool { return m.Leads })
	}
	if f.Avoided == 0 || !slices.ContainsFunc(looks, bypassed) {
		v.find(Stuck, f.To, "%s: the member was not avoided for the cause %s within %s. Last status: %s", f.Kind, f.Slow,
			f.Deadline, f.Status)
		return
	}
	v.Outcomes = append(v.Outcomes, Outcome{f, f.Avoided - f.From})
}

// recovery returns since when the cluster has stayed recovered, or zero, and whether it was ever anything else.
func recovery(looks []history.Look) (since time.Duration, harmed bool) {
	for _, l := range slices.Backward(looks) {
		if !l.Recovered() {
			return since, true
		}
		since = l.At
	}
	return since, false
}

// whyStuck says how the promise was broken. It is empty if the promise was kept.
func whyStuck(f history.Fault, looks []history.Look, whole time.Duration) string {
	r, deadline := f.Remedy, f.From+f.Deadline
	switch {
	case !acted(f) && whole != 0 && whole <= deadline:
		return ""
	case r == nil:
		return fmt.Sprintf("the cluster was not whole within %s, and ActionRequired named no action", f.Deadline)
	case !acted(f):
		return fmt.Sprintf("the cluster was not whole within %s, and no one could act on %q", f.Deadline, r.Advice)
	case !slices.ContainsFunc(looks, func(l history.Look) bool { return l.ActionRequired() && l.At <= r.At }):
		return "the administrator acted although ActionRequired was not True"
	case r.At > deadline:
		return fmt.Sprintf("the action was named after %.0f s, not within %s", (r.At - f.From).Seconds(), f.Deadline)
	case r.Error != "":
		return fmt.Sprintf("the action %q failed: %s", r.Done, r.Error)
	case whole == 0 || whole > r.At+history.RemedyTime:
		return fmt.Sprintf("the action %q did not make the cluster whole within %s", r.Done, history.RemedyTime)
	default:
		return ""
	}
}
