package observe

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// sampled answers how much is current, and fails if that is negative.
type sampled struct {
	etcd.Client
	current int64
	asked   bool
}

func (s *sampled) CurrentSize(context.Context) (int64, error) {
	if s.asked = true; s.current < 0 {
		return 0, errors.New("no answer")
	}
	return s.current, nil
}

func TestMostlyCurrent_SamplesRarely(t *testing.T) {
	o, c := &Observer{}, statetest.Formed(1).Build()
	for _, step := range []struct {
		name                     string
		after                    time.Duration
		revision, inUse, current int64
		asks, want               bool
	}{
		{name: "a small database", revision: 1, inUse: 40, current: 40},
		{name: "below half of the quota", revision: 1, inUse: 400, current: 400, asks: true},
		{name: "where writes alone cause no sample", after: time.Hour, revision: 2, inUse: 410},
		{name: "above it", revision: 2, inUse: 600, current: 600, asks: true, want: true},
		{name: "at rest", after: time.Hour, revision: 2, inUse: 600, want: true},
		{name: "a failure changes nothing", revision: 3, inUse: 600, current: -1, asks: true, want: true},
		{name: "and is not repeated at once", after: time.Second, revision: 3, inUse: 700, want: true},
		{name: "keys were deleted", after: retrySample, revision: 3, inUse: 700, current: 100, asks: true},
		{name: "a few writes", after: time.Minute, revision: 4, inUse: 710, current: 710},
		{name: "much was written", revision: 5, inUse: 900, current: 700, asks: true, want: true},
	} {
		c.Now = c.Now.Add(step.after)
		client := &sampled{current: step.current}
		m := state.Member{Probe: state.Probe{Answered: true, Revision: step.revision, Quota: 1000, DBSizeInUse: step.inUse}}
		if got := o.isDatabaseMostlyCurrentKeys(t.Context(), c, client, m); got != step.want || client.asked != step.asks {
			t.Errorf("%s: mostly current is %t, and etcd was asked: %t", step.name, got, client.asked)
		}
	}
}
