package status

import (
	"testing"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestOrigin_BelongsToOneCluster(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*state.Latch)
		want   string
	}{
		"the latch was rebuilt":       {func(l *state.Latch) { l.Origin = "" }, "first"},
		"a restore replaced it":       {func(l *state.Latch) { l.Origin, l.ClusterID = "second", 2 }, "second"},
		"an older operator did that":  {func(l *state.Latch) { l.Origin, l.ClusterID = "", 2 }, ""},
		"a restore may still fill it": {func(l *state.Latch) { l.Formed = false }, ""},
	} {
		c := statetest.Formed(3).Build()
		c.Latch.Origin = "first"
		c.Object.Status = Of(c, plan.Decision{}, nil).Status
		tt.change(c.Latch)
		if got := ptr.Deref(Of(c, plan.Decision{}, nil).Status.Origin, ""); got != tt.want {
			t.Errorf("%s: the origin is %q, want %q", name, got, tt.want)
		}
	}
}
