package observe

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// fillPause is the shortest time without growth after which a database no longer counts as growing.
	fillPause = 2 * time.Minute
	// fillHorizon is the furthest that a forecast goes.
	fillHorizon = 365 * 24 * time.Hour
)

// quotaUsage is how much of its quota the data used at some time, from 0 to 1.
type quotaUsage struct {
	at    time.Time
	share float64
}

// quotaTrend measures the growth of a database between its last two peaks. A database that shrinks and grows with each
// compaction reaches no new peak, so it gets no forecast.
type quotaTrend struct{ from, to, seen quotaUsage }

// addReading returns the trend with a new measurement of the quota usage.
func (f quotaTrend) addReading(now quotaUsage) quotaTrend {
	const step, low = 0.01, state.HistoryAlertPercent / 100.0
	switch {
	case f.to.at.IsZero(), now.share < f.to.share && now.share < low:
		f = quotaTrend{to: now}
	case now.share < f.to.share+step:
	case now.share >= f.seen.share+step && f.seen.share >= f.to.share: // ignore the idle time before a burst
		f.from, f.to = f.seen, now
	default:
		f.from, f.to = f.to, now
	}
	f.seen = now
	return f
}

// fullAt returns when the quota will be reached; zero if the growth has stopped. The reported time stays as long as it
// is about right, or nothing better is known, so that a forecast causes few status writes.
func (f quotaTrend) fullAt(now, reported time.Time) time.Time {
	if !reported.After(now) {
		reported = time.Time{}
	}
	if f.from.at.IsZero() {
		return reported
	}
	took := f.to.at.Sub(f.from.at)
	needs := float64(took) * (1 - f.to.share) / (f.to.share - f.from.share)
	if now.Sub(f.to.at) > max(4*took, fillPause) || needs > float64(fillHorizon) {
		return time.Time{}
	}
	left := f.to.at.Add(time.Duration(needs)).Sub(now)
	switch {
	case !reported.IsZero() && (reported.Sub(now)-left).Abs() <= max(left/2, time.Minute):
		return reported
	case left <= 0:
		return time.Time{}
	default:
		return now.Add(left).Truncate(time.Second)
	}
}

// forecastQuotaExhaustion predicts when the fullest member reaches its quota.
func (o *Observer) forecastQuotaExhaustion(c *state.Cluster) {
	sized := slices.DeleteFunc(slices.Clone(c.Members), func(m state.Member) bool { return !m.UsesQuotaPercent(0) })
	if len(sized) == 0 {
		return
	}
	share := func(m state.Member) float64 { return float64(m.Probe.DBSizeInUse) / float64(m.Quota()) }
	fullest := slices.MaxFunc(sized, func(a, b state.Member) int { return cmp.Compare(share(a), share(b)) })
	f := o.memoryOf(c).quotaUsage.addReading(quotaUsage{c.Now, share(fullest)})
	o.memoryOf(c).quotaUsage = f
	if !c.AlmostFull(fullest) {
		return
	}
	c.Etcd.FullAt = f.fullAt(c.Now, c.ReportedWaits().FullAt)
}
