package main

import (
	"fmt"
	"slices"
	"strings"
)

// measurement is one figure on both sides. A side is nil where it does not exist.
type measurement struct {
	Name string `json:"name"`
	// Size of the database.
	Size string `json:"size"`
	// Baseline keeps its released JSON key.
	Baseline *summary `json:"floor,omitempty"`
	Operator *summary `json:"operator,omitempty"`
	// Ratio of the medians, operator to baseline; zero unless both exist.
	Ratio float64 `json:"ratio,omitempty"`
	// Target is the goal for the ratio; zero when there is none.
	Target float64 `json:"target,omitempty"`
	// Limit is the largest value that the operator may ever have; nil when there is none.
	Limit *float64 `json:"limit,omitempty"`
	// Failures are the runs of an operation that failed, lost a write or could not start, on either side.
	Failures []string `json:"failures,omitempty"`
}

// compare summarizes the samples of both sides.
func (r *results) compare(samples []sample) {
	for _, size := range append([]string{sizeEmpty}, sizes()...) {
		g := group{size, slices.DeleteFunc(slices.Clone(samples), func(l sample) bool { return l.size != size })}
		for _, name := range operationNames() {
			r.compareOperation(g, name)
		}
	}
}

func (r *results) compareOperation(g group, name string) {
	m, ran := g.operation(name)
	if !ran {
		return
	}
	m.Target = ratioTarget(name)
	r.Measurements = append(r.Measurements, m)
	for _, w := range g.written(name, clientFigures()) {
		if strings.HasSuffix(w.Name, writesFailed) {
			w.Limit = new(0.0)
		}
		if limit := pauseLimit(name); w.Name == name+longestGap && limit > 0 {
			w.Limit = &limit
		}
		r.Writing = append(r.Writing, w)
	}
}

// operation returns the time and the failures of an operation, and whether it has either.
func (g group) operation(name string) (measurement, bool) {
	m := g.measurement(func(l sample) map[string]float64 { return l.times }, name)
	for _, l := range g.samples {
		if l.operation == name && l.failure != nil {
			m.Failures = append(m.Failures, fmt.Sprintf("%s: %v", side(l.hand), l.failure))
		}
	}
	return m, m.Baseline != nil || m.Operator != nil || len(m.Failures) > 0
}

// written returns these figures of an operation's clients, for each route.
func (g group) written(operation string, figures []string) []measurement {
	var names []string
	for _, r := range routes() {
		for _, figure := range figures {
			names = append(names, operation+string(r)+figure)
		}
	}
	return g.gather(func(l sample) map[string]float64 { return l.writing }, names...)
}

// group is the samples of one size.
type group struct {
	size    string
	samples []sample
}

// gather returns the figures that at least one sample has.
func (g group) gather(of func(sample) map[string]float64, names ...string) []measurement {
	var found []measurement
	for _, name := range names {
		if m := g.measurement(of, name); m.Baseline != nil || m.Operator != nil {
			found = append(found, m)
		}
	}
	return found
}

func (g group) measurement(of func(sample) map[string]float64, name string) measurement {
	ofSide := func(hand bool) *summary {
		var values []float64
		for _, l := range g.samples {
			if v, found := of(l)[name]; found && l.hand == hand {
				values = append(values, v)
			}
		}
		if len(values) == 0 {
			return nil
		}
		return new(summarize(values))
	}
	m := measurement{Name: name, Size: g.size, Baseline: ofSide(true), Operator: ofSide(false)}
	if m.Baseline != nil && m.Operator != nil && m.Baseline.Median > 0 {
		m.Ratio = m.Operator.Median / m.Baseline.Median
	}
	return m
}

// written returns a figure of the writer during an operation; without sides if there was no writer.
func (r *results) written(m measurement, figure string) measurement {
	for _, w := range r.Writing {
		if w.Name == m.Name+figure && w.Size == m.Size {
			return w
		}
	}
	return measurement{}
}
