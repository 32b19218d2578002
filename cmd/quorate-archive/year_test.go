//go:build integration

package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var (
	yearDays     = flag.Int("days", 35, "how many days TestYear lives through")
	yearWindow   = flag.Int("window", 7, "its retention window in days")
	yearSegments = flag.Int("segments", 1200, "its segments on a busy day; the default interval gives 8640")
	yearSeed     = flag.Uint64("year-seed", 1, "the seed of its periods")
)

const oneDay = 24 * time.Hour

// plan is what happens on one day. The zero value is an idle day with a continuous archive.
type plan struct {
	// writes is the number of writes, each of which ends up in its own segment, and size their size.
	writes, size int
	// damaged is the suffix of the names of which the last is corrupted.
	damaged                                               string
	snapshots, hibernated, named, restored, deniesDeletes bool
	// archiverClock and keeperClock are how wrong those are.
	archiverClock, keeperClock time.Duration
}

// drawYear shuffles periods. Each round through all of them takes 31 days, plus some drawn ones after the first.
func drawYear(random *rand.Rand, days int) []plan {
	const copies, segments, wrong = ".db.zst", ".log.zst", 365 * oneDay
	idle, quiet, busy := plan{}, plan{writes: 24}, plan{writes: *yearSegments}
	denied := plan{writes: *yearSegments, deniesDeletes: true}
	plans := []plan{quiet}
	for extra := 0; len(plans) < days; extra = 1 + random.IntN(*yearWindow) {
		periods := [][]plan{
			slices.Repeat([]plan{idle}, 2+extra),
			slices.Repeat([]plan{quiet}, 2+extra),
			slices.Repeat([]plan{{hibernated: true}}, 2+extra/2),
			append(slices.Repeat([]plan{denied}, 4+extra/4), plan{deniesDeletes: true}, plan{deniesDeletes: true}, quiet),
			{{writes: 300, size: 400_000}, quiet},
			{{writes: 24, named: true}},
			{{writes: 24, damaged: segments}, {damaged: copies}},
			{{writes: 3, snapshots: true}, {snapshots: true, damaged: copies}, {snapshots: true, keeperClock: wrong}, quiet},
			{{restored: true}, {damaged: copies}},
			{{writes: 24, keeperClock: wrong}},
			{{writes: 24, archiverClock: wrong, keeperClock: wrong}, quiet, idle},
			{{writes: 24, archiverClock: -wrong}, quiet, quiet},
		}
		random.Shuffle(len(periods), func(i, j int) { periods[i], periods[j] = periods[j], periods[i] })
		plans = append(plans, slices.Concat(periods...)...)
	}
	for _, day := range measuredDays(days) {
		plans = slices.Insert(plans, day-1, busy)
	}
	return plans[:days]
}

// measuredDays are all busy, so that their costs can be compared.
func measuredDays(days int) []int { return slices.Compact([]int{2, min(31, days), days}) }

// It measures the heap, so it does not run in parallel.
func TestYear(t *testing.T) {
	y := newYear(t, rand.New(rand.NewPCG(*yearSeed, 0)))
	for i, p := range drawYear(y.random, *yearDays) {
		y.day, y.plan = i+1, p
		y.live()
		t.Logf("day %d: %+v", y.day, p)
		if slices.Contains(measuredDays(*yearDays), y.day) {
			t.Logf("costs on day %d, which ends with %d objects: %+v", y.day, len(y.bucket.all()), y.costs)
		}
	}
}

// live passes a day. Its log is generated until the evening, when the real programs run.
func (y *year) live() {
	y.costs = map[string]cost{}
	y.bucket.change(func() { y.bucket.deniesDeletes = y.deniesDeletes })
	if y.deniesDeletes {
		y.lastDenied = y.day
	}
	if y.restored {
		y.replaceCluster()
	}
	y.passDaytime()
	if y.archiverClock < 0 { // all earlier times occur twice then
		for i := range y.states {
			y.states[i].time = time.Time{}
		}
	}
	switch {
	case y.hibernated:
		y.expect("the restore test", y.keep())
	case y.snapshots:
		y.damage()
		y.backUp("")
		y.expect("the upkeep after a snapshot", y.keep())
	default:
		y.archiveEvening()
	}
	y.checkRestores()
	y.checkExpiry()
	y.checkCosts()
}

func (y *year) archiveEvening() {
	defer y.startArchiver()()
	if y.writes > 0 {
		y.write("evening", fmt.Sprint(y.day), time.Time{})
	}
	y.await("the archiver stores everything", func() bool { return y.archiver.State().Revision == y.revision })
	if y.named {
		y.backUp(fmt.Sprint("day-", y.day))
	}
	y.survey()
	y.costs["survey"] = y.bucket.measure(func() { y.survey() })
	y.bucket.change(func() { y.bucket.latency = 2 * time.Millisecond })
	y.costs["newest"] = y.bucket.measure(func() { y.expect("the newest state", y.restoreNewest()) })
	y.bucket.change(func() { y.bucket.latency = 0 })
	if name := y.damage(); name != "" {
		y.checkRepair(name)
	}
	began := y.now()
	y.expect("the restore test", y.keep())
	y.checkReport(began)
}
