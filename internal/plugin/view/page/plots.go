package page

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// plotted is how much of the past the plots show.
	plotted = 5 * time.Minute
	// plotWidth and plotHeight are the size of a plot's viewBox.
	plotWidth, plotHeight = 300, 60
	// separator joins the lists from which live.js shows the sample under the pointer.
	separator = "|"
)

// Sample is the load of a cluster's members at one time, by name.
type Sample struct {
	Time  time.Time
	Loads map[string]view.Load

	cluster types.UID
}

// Recorded returns the history with the page's current load added, and without what is too old to be plotted or
// belongs to a former cluster of that name.
func (p Page) Recorded(history []Sample) []Sample {
	c, now := p.Cluster(), p.Overview.Time
	if c == nil || (len(history) > 0 && !now.After(history[len(history)-1].Time)) {
		return history
	}
	sample := Sample{Time: now, Loads: map[string]view.Load{}, cluster: c.UID}
	for _, m := range c.Measured() {
		sample.Loads[m.Name] = *m.Load
	}
	old := func(s Sample) bool { return now.Sub(s.Time) > plotted || s.cluster != c.UID }
	return slices.DeleteFunc(append(slices.Clone(history), sample), old)
}

// figure is something that is plotted.
type figure struct {
	title  string
	value  func(view.Load) float64
	format func(float64) string
}

var figures = []figure{
	{"Log fsync, p99", func(l view.Load) float64 { return l.Fsync }, diskTime},
	{"Database commit, p99", func(l view.Load) float64 { return l.Commit }, diskTime},
	{"Slow requests per second", func(l view.Load) float64 { return l.SlowRequests }, view.Rate},
	{"Requests per second", func(l view.Load) float64 { return l.Requests }, view.Rate},
	{"Sent to clients", func(l view.Load) float64 { return l.Sent }, view.Throughput},
	{"Watchers", func(l view.Load) float64 { return float64(l.Watchers) }, count},
	{"Open connections and files", func(l view.Load) float64 { return float64(l.OpenFiles) }, count},
	{"CPU", func(l view.Load) float64 { return l.CPU }, view.Cores},
	{"Memory", func(l view.Load) float64 { return float64(l.Memory) }, size},
}

// diskTime does not let a disk that finished no write look fast.
func diskTime(seconds float64) string {
	if seconds == 0 {
		return "no writes"
	}
	return view.Latency(seconds)
}

func count(n float64) string { return fmt.Sprintf("%.0f", n) }

func size(bytes float64) string { return view.Bytes(int64(bytes)) }

// Plot is one figure of all members over time. Top is the value at its upper edge.
type Plot struct {
	Title, Top string
	Lines      []Line
}

// Line is one member's part of a plot: an SVG path, the latest value, and the value of each sample.
type Line struct{ Member, Path, Now, Values string }

// Plots returns the plots of the page's cluster; nil until a member's load has been measured.
func (p Page) Plots() []Plot {
	if !slices.ContainsFunc(p.History, func(s Sample) bool { return len(s.Loads) > 0 }) {
		return nil
	}
	var plots []Plot
	for _, f := range figures {
		top := 0.0
		for _, s := range p.History {
			for _, l := range s.Loads {
				top = max(top, f.value(l))
			}
		}
		plot := Plot{Title: f.title, Top: "0"}
		if top > 0 {
			plot.Top = f.format(top)
		}
		for _, m := range p.Cluster().Members {
			plot.Lines = append(plot.Lines, p.line(f, m.Name, top))
		}
		plots = append(plots, plot)
	}
	return plots
}

// line draws one member, with a gap where it did not answer.
func (p Page) line(f figure, member string, top float64) Line {
	line, connected := Line{Member: member}, false
	var path strings.Builder
	var values []string
	for _, s := range p.History {
		l, measured := s.Loads[member]
		line.Now = unknown
		if measured {
			x, y := p.place(s), float64(plotHeight)
			if top > 0 {
				y *= 1 - f.value(l)/top
			}
			if !connected {
				fmt.Fprintf(&path, "M%.1f %.1f", x, y)
			}
			fmt.Fprintf(&path, "L%.1f %.1f", x, y)
			line.Now = f.format(f.value(l))
		}
		connected, values = measured, append(values, line.Now)
	}
	line.Path, line.Values = path.String(), strings.Join(values, separator)
	return line
}

// span is the time that the plots cover: whole minutes, so that they do not stretch with every sample.
func (p Page) span() time.Duration {
	return min(plotted, p.Overview.Time.Sub(p.History[0].Time).Truncate(time.Minute)+time.Minute)
}

// Span formats the time that the plots cover.
func (p Page) Span() string { return view.Age(p.span()) }

// place is a sample's position on the time axis.
func (p Page) place(s Sample) float64 {
	return plotWidth * (1 - p.Overview.Time.Sub(s.Time).Seconds()/p.span().Seconds())
}

// Ticks label the start, the middle and the end of the time axis.
func (p Page) Ticks() []string {
	before := func(d time.Duration) string { return p.Overview.Time.Add(-d).Format(time.TimeOnly) }
	return []string{before(p.span()), before(p.span() / 2), before(0)}
}

// Places lists the position of each sample.
func (p Page) Places() string {
	return p.listSamples(func(s Sample) string { return fmt.Sprintf("%.1f", p.place(s)) })
}

// Times lists the time of each sample.
func (p Page) Times() string {
	return p.listSamples(func(s Sample) string { return view.Clock(s.Time) })
}

func (p Page) listSamples(format func(Sample) string) string {
	var list []string
	for _, s := range p.History {
		list = append(list, format(s))
	}
	return strings.Join(list, separator)
}
