package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// An operator with a thousand idle clusters plans about 70 times a second.
func BenchmarkNextAtRest(b *testing.B) {
	c := statetest.Formed(3).Build()
	for b.Loop() {
		plan.Next(c)
	}
}
