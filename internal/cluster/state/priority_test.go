package state_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
)

func TestClassThatSpares(t *testing.T) {
	type answers = map[string]state.Priority
	value := func(v int32) state.Priority { return state.Priority{Known: true, Value: v} }
	refused, patient := state.Priority{Refused: true}, state.Priority{Known: true, Value: 99, NeverPreempts: true}
	for name, row := range map[string]struct {
		wanted  string
		answers answers
		want    string
		spares  bool
	}{
		"an equal class":                 {"new", answers{"new": value(10)}, "new", true},
		"a class that never preempts":    {"new", answers{"new": patient}, "new", true},
		"a higher class":                 {"new", answers{"new": value(11), "old": value(10)}, "old", true},
		"the voter's class was deleted":  {"new", answers{"new": value(11), "old": refused, "": value(0)}, "", true},
		"the voter's class was raised":   {"old", answers{"old": value(11), "": value(0)}, "", true},
		"and the default is higher too":  {"old", answers{"old": value(11), "": value(11)}, "old", false},
		"and a policy requires a class":  {"old", answers{"old": value(11), "": refused}, "old", false},
		"no answer for another name":     {"new", nil, "old", true},
		"no answer for the voter's name": {"old", nil, "old", true},
	} {
		t.Run(name, func(t *testing.T) {
			got, spares := state.ClassThatSpares(&state.Pod{Priority: 10, PriorityClass: "old"}, row.wanted,
				func(class string) state.Priority { return row.answers[class] })
			if got != row.want || spares != row.spares {
				t.Errorf("got %q and %t, want %q and %t", got, spares, row.want, row.spares)
			}
		})
	}
}
