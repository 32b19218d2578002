package plan_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// nextSteps are clusters with the type of their next step, and a part of its text.
type nextSteps map[string]struct {
	cluster *statetest.Builder
	kind    steps.Step
	about   string
}

func (rows nextSteps) run(t *testing.T) {
	t.Helper()
	for name, row := range rows {
		d := plan.Next(row.cluster.Build())
		if reflect.TypeOf(d.Step) != reflect.TypeOf(row.kind) || d.Step != nil && !strings.Contains(d.Step.String(), row.about) {
			t.Errorf("%s: step %v, want a %T about %q; blocked by %q", name, d.Step, row.kind, row.about, heard(d.Problems.Blockers()))
		}
	}
}
