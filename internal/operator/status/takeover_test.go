package status

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// The start after a takeover is not reported as quorum loss unless it takes too long.
func TestStatus_StartAfterTakeover(t *testing.T) {
	for since, want := range map[time.Duration]string{
		time.Second: v1alpha1.ReasonTakingOver, time.Minute: v1alpha1.ReasonQuorumLost,
	} {
		c := statetest.Formed(1).NoPod(0).Unlisted().Restoring(&state.Restore{Adopt: &state.TakeoverOrigin{}}).Build()
		r := c.Reseeds[0]
		r.From, r.To, r.Takeover.Copy = "former-1", c.Latch.Token, &podresult.SourceReport{}
		c.Latch.Since = c.Now.Add(-since)
		if got := availableCondition(c); got.Reason != want {
			t.Errorf("%s after the switch, Available is %s (%s), want %s", since, got.Reason, got.Message, want)
		}
	}
}
