package sim

import (
	"cmp"
	"regexp"
	"slices"
)

// interruptionActions have users edit the spec or delete objects between two calls of one reconcile.
func interruptionActions(w *world) []action {
	draw := func(r *draws) *interruption {
		people := slices.DeleteFunc(interrupting(w), func(a action) bool { return w.prevents(a) != "" })
		a := pickNamed(r, "what people do", people, func(a action) string { return a.name })
		return &interruption{name: a.name, takesData: takesData.MatchString(a.name), do: func() {
			if w.prevents(a) == "" {
				a.do(r)
			}
		}}
	}
	return []action{
		{"people act between two calls", 10, always, func(r *draws) {
			f := aim(r, w, fault{}, 12)
			f.meanwhile = draw(r)
			w.faults = append(w.faults, f)
			w.workFor(drawPeriod(r, w, 1, 6))
		}},
		{"people act at a certain call", 10, always, func(r *draws) {
			f := aim(r, w, fault{}, 3)
			f.at, f.meanwhile = cmp.Or(f.at, pick(r, "call", calls())), draw(r)
			w.faults = append(w.faults, f)
		}},
	}
}

// atOnce matches the user actions that are instantaneous, so that no operator reconciles during them.
var atOnce = regexp.MustCompile(`^(the user (scales|pauses or resumes|hibernates or wakes the cluster|asks for a restart|` +
	`edits the (version|template|storage class|reclaim policy|size of the volumes|quota|repair)|asks for an etcd that crashes)|` +
	`a person asks for the replacement of a member|a Service or the budget is deleted|a Pod is (force-)?deleted|` +
	`a member loses its data|the latch is deleted|the EtcdCluster is deleted and created again)$`)

var takesData = regexp.MustCompile(`^a Pod is|loses its data|is deleted and created again$`)

// interrupting returns the actions that users may perform in the middle of a call.
func interrupting(w *world) []action {
	return slices.DeleteFunc(allActions(w), func(a action) bool { return !atOnce.MatchString(a.name) })
}
