package monitoring

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/test/scope"
)

// Use is what users do with a healthy cluster for some days.
type Use string

// The uses of a cluster.
const (
	Busy       Use = "busy"
	Quiet      Use = "quiet"
	Idle       Use = "idle"
	Hibernated Use = "hibernated"
)

// calendar has the days on which the use changes. Certificates are due on day 243, in the long hibernation.
var calendar = map[int]Use{
	0: Busy, 3: Idle, 8: Quiet, 14: Hibernated, 26: Busy, 29: Idle,
	70: Quiet, 150: Busy, 180: Idle, 230: Hibernated, 275: Quiet, 340: Busy, 355: Idle, 380: Hibernated, 381: Quiet,
}

// Days is how long a Year runs.
func Days() int { return scope.Choose(35, 400) }

// Year takes a model with real controllers through the calendar, without any fault.
type Year struct {
	Start   time.Time
	Metrics prometheus.Gatherer
	// Begin starts a period, and Pass advances the model by exactly a minute or an hour.
	Begin func(Use)
	Pass  func(Use, time.Duration)
}

// Run fails the test if the metrics raise a shipped alert. They are scraped once an hour, which cannot show how long a
// condition lasts, so no alert may even be pending. In the first hour of a period they are scraped every minute, and no
// alert may fire.
func (y Year) Run(t *testing.T) {
	t.Helper()
	y.Metrics = withBuildInfo(y.Metrics)
	hours := history{name: "at rest", start: y.Start, interval: time.Hour, forbidden: "ALERTS",
		series: map[string][]string{}}
	var use Use
	for hour := range 24 * Days() {
		hours.scrape(t, y.Metrics)
		if next, changes := calendar[hour/24]; changes && hour%24 == 0 {
			use = next
			y.change(t, hour/24, use)
		} else {
			y.Pass(use, time.Hour)
		}
	}
	hours.check(t)
}

// RunBusyMonth is Run for 30 busy days, without the calendar.
func (y Year) RunBusyMonth(t *testing.T) {
	t.Helper()
	metrics := withBuildInfo(y.Metrics)
	hours := history{name: "in a busy month", start: y.Start, interval: time.Hour, forbidden: "ALERTS",
		series: map[string][]string{}}
	for range 30 * 24 {
		hours.scrape(t, metrics)
		y.Pass(Busy, time.Hour)
	}
	hours.check(t)
}

func withBuildInfo(metrics prometheus.Gatherer) prometheus.Gatherer {
	process := prometheus.NewRegistry()
	process.MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "quorate_build_info"}))
	return prometheus.Gatherers{metrics, process}
}

// change runs the first hour of a period.
func (y Year) change(t *testing.T, day int, use Use) {
	t.Helper()
	minutes := history{
		name: fmt.Sprintf("after the cluster became %s on day %d", use, day), start: y.Start.AddDate(0, 0, day),
		interval: time.Minute, forbidden: `ALERTS{alertstate="firing"}`, series: map[string][]string{},
	}
	y.Begin(use)
	for range 60 {
		minutes.scrape(t, y.Metrics)
		y.Pass(use, time.Minute)
	}
	minutes.check(t)
}
