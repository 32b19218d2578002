package main

import (
	"fmt"
	"slices"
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
	var stones []string
	for _, stone := range milestones(3) {
		stones = append(stones, stone.name)
	}
	for _, size := range append([]string{sizeEmpty}, sizes()...) {
		g := group{size, slices.DeleteFunc(slices.Clone(samples), func(l sample) bool { return l.size != size })}
		for _, name := range operationNames() {
			r.compareOperation(g, name)
		}
		r.Details = append(r.Details, g.gather(func(l sample) map[string]float64 { return l.times }, details()...)...)
		r.Milestones = append(r.Milestones, g.gather(func(l sample) map[string]float64 { return l.milestones }, stones...)...)
		r.Joining = append(r.Joining,
			g.gather(func(l sample) map[string]float64 { return l.joining }, joiningFigures()...)...)
		r.Deleting = append(r.Deleting,
			g.gather(func(l sample) map[string]float64 { return l.deleting }, deletionFigures()...)...)
	}
}

func (r *results) compareOperation(g group, name string) {
	m := g.measurement(func(l sample) map[string]float64 { return l.times }, name)
	m.Target = ratioTarget(name, g.size)
	for _, l := range g.samples {
		if l.operation == name && l.failure != nil {
			m.Failures = append(m.Failures, fmt.Sprintf("%s: %v", side(l.hand), l.failure))
		}
	}
	if m.Baseline == nil && m.Operator == nil && len(m.Failures) == 0 {
		return
	}
	r.Measurements = append(r.Measurements, m)
	writing := func(l sample) map[string]float64 { return l.writing }
	for _, w := range g.gather(writing, name+writesDone, name+writesRepeated, name+writesFailed, name+longestGap) {
		if w.Name == name+writesFailed {
			w.Limit = new(0.0)
		}
		if limit := pauseLimit(name); w.Name == name+longestGap && limit > 0 {
			w.Limit = &limit
		}
		r.Writing = append(r.Writing, w)
	}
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
