package traffic

import "strings"

// Load is what the clients do during a step.
type Load string

// The loads. Steady writes hide bugs that need a quiet log, and small values those that need a replay in batches.
const (
	Steady Load = ""
	// Idle clients only watch.
	Idle Load = "idle"
	// Large is steady, with a few values of up to largeBytes.
	Large Load = "large values"
)

const (
	largeBytes = 1 << 20
	// largeValues are few, because the judge needs every revision, so nothing is compacted.
	largeValues = 6
)

// SetLoad changes what the clients do from now on.
func (t *Traffic) SetLoad(load Load) {
	t.idle.Store(load == Idle)
	if load == Large {
		t.largeLeft.Store(largeValues)
	}
}

// value is unique, and sometimes large.
func (w *worker) value() string {
	if w.random.IntN(8) == 0 && w.traffic.largeLeft.Add(-1) >= 0 {
		return w.unique() + strings.Repeat("x", w.random.IntN(largeBytes))
	}
	return w.unique()
}
