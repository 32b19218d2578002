//go:build e2e

package main

import (
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/test/chaos/judge"
	"github.com/quorate/quorate/test/chaos/scenario"
	"github.com/quorate/quorate/test/verdict"
)

func TestShortScenario_KeepsEveryPromise(t *testing.T) {
	r := &runner{out: t.Output()}
	if err := r.connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.dir = filepath.Join(r.env.Root, *output)
	h, v, err := r.runScenario(t.Context(), scenario.Short())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range h.Faults {
		if f.Missed != "" {
			t.Errorf("the fault %q was not injected: %s", f.Kind, f.Missed)
		}
	}
	var timed []judge.Finding
	for _, f := range v.FirstOfEachKind() {
		if f.Timed {
			timed = append(timed, f)
		} else {
			verdict.ReportBroken(t, "%s", f)
		}
	}
	if len(timed) > 0 {
		verdict.TimedOut(t, "%s", timed)
	}
}
