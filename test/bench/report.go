package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// results are all that was measured; times are in seconds.
type results struct {
	Started     time.Time `json:"started"`
	Machine     machine   `json:"machine"`
	EtcdVersion string    `json:"etcdVersion"`
	UpgradedTo  string    `json:"upgradedTo,omitempty"`
	VolumeSize  string    `json:"volumeSize"`
	// LargeVolumeSize is the size of the volumes for the large database.
	LargeVolumeSize string `json:"largeVolumeSize,omitempty"`
	// TLS tells that all clusters, on both sides, spoke TLS.
	TLS bool `json:"tls"`
	// Measurements are the operations.
	Measurements []measurement `json:"measurements,omitempty"`
	// Writing are figures of the clients that wrote during an operation or a fault.
	Writing []measurement `json:"writing,omitempty"`
	// Slow is the time until clients recover from a slow member, and Recovery has their throughput and latency.
	Slow     []measurement `json:"slow,omitempty"`
	Recovery []measurement `json:"recovery,omitempty"`
	Issuing  *issuing      `json:"issuing,omitempty"`
	Rest     *rest         `json:"rest,omitempty"`
	// Throughput has the kind of port in place of a size.
	Throughput  []measurement    `json:"throughput,omitempty"`
	Planned     []*plannedResult `json:"planned,omitempty"`
	Caches      []cacheResult    `json:"dnsCaches,omitempty"`
	Cold        []coldResult     `json:"cold,omitempty"`
	ColdRestart []measurement    `json:"coldRestart,omitempty"`
	DeadNode    []measurement    `json:"deadNode,omitempty"`
	// Repeats are the second runs of parts whose times had to be confirmed.
	Repeats []results `json:"repeats,omitempty"`

	root string
}

// add includes the results of a part.
func (r *results) add(part results) {
	r.Measurements = append(r.Measurements, part.Measurements...)
	r.Writing = append(r.Writing, part.Writing...)
	r.Slow = append(r.Slow, part.Slow...)
	r.Recovery = append(r.Recovery, part.Recovery...)
	r.Throughput = append(r.Throughput, part.Throughput...)
	r.Planned = append(r.Planned, part.Planned...)
	r.Caches = append(r.Caches, part.Caches...)
	r.Cold = append(r.Cold, part.Cold...)
	r.ColdRestart = append(r.ColdRestart, part.ColdRestart...)
	r.DeadNode = append(r.DeadNode, part.DeadNode...)
	r.Issuing, r.Rest = cmp.Or(part.Issuing, r.Issuing), cmp.Or(part.Rest, r.Rest)
}

func (r *results) print(out io.Writer) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	line := func(format string, args ...any) { _, _ = fmt.Fprintf(t, format+"\n", args...) }
	m := r.Machine
	line("\n%d cores, %.0f GiB, %s, kernel %s, load before %.1f", m.Cores, m.MemoryGiB, m.System, m.Kernel, m.Load)
	line("Kubernetes %s with %d nodes, etcd %s %s on volumes of %s, operator %s",
		m.Kubernetes, m.Nodes, r.versions(), r.transport(), r.VolumeSize, m.Operator)
	if r.LargeVolumeSize != "" {
		line("the large database has %d MB, on volumes of %s", largeBytes/1_000_000, r.LargeVolumeSize)
	}
	r.printTables(line)
	for _, repeated := range r.Repeats {
		line("\nThe second run of a part:")
		repeated.printTables(line)
	}
	return t.Flush()
}

func (r *results) printTables(line func(string, ...any)) {
	if r.Issuing != nil {
		r.Issuing.print(line)
	}
	if r.Rest != nil {
		r.Rest.print(line, r.transport())
	}
	printFigures(line, "one slow member", r.Recovery)
	r.printOperations(line)
	r.printClients(line)
	r.printThroughput(line)
	r.printPlanned(line)
	r.printCold(line)
	printFigures(line, "seconds without an acknowledged write", r.ColdRestart)
	printFigures(line, "seconds from the first failure to the last", r.DeadNode)
	r.printCaches(line)
}

func printFigures(line func(string, ...any), title string, figures []measurement) {
	if len(figures) > 0 {
		line("\n%s\tsize\tbaseline\toperator", title)
	}
	for _, m := range figures {
		line("%s\t%s\t%s\t%s", m.Name, m.Size, spread(m.Baseline), spread(m.Operator))
	}
}

func (r *results) printOperations(line func(string, ...any)) {
	if len(r.Measurements) == 0 {
		return
	}
	line("\nSeconds until the cluster is whole: median (min..max).")
	line("operation\tsize\tbaseline\toperator\tratio")
	for _, m := range r.Measurements {
		line("%s\t%s\t%s\t%s\t%s", m.Name, m.Size, spread(m.Baseline), spread(m.Operator), ratio(m.Ratio))
	}
}

func (r *results) printClients(line func(string, ...any)) {
	if len(r.Writing) == 0 {
		return
	}
	line("\nWhat clients lost: the worst run, baseline / operator. A write fails when all its requests have.")
	line("operation or fault\tsize\tclient\tfailed requests\tfailed writes\tlongest pause, s\tdegraded, s")
	for _, m := range slices.Concat(r.Measurements, r.Slow) {
		for _, route := range routes() {
			of := func(figure string) measurement { return r.written(m, string(route)+figure) }
			if of(longestGap).Name != "" {
				line("%s\t%s\t%s\t%s\t%s\t%s\t%s", m.Name, m.Size, route, worst("%.0f", of(writesRepeated)),
					worst("%.0f", of(writesFailed)), worst("%.2f", of(longestGap)), worst("%.0f", of(degradedFor)))
			}
		}
	}
}

func (r *results) versions() string {
	if r.UpgradedTo == "" {
		return r.EtcdVersion
	}
	return r.EtcdVersion + ", with upgrades from 3.6 to " + r.UpgradedTo + ","
}

// transport is how everybody speaks to everybody.
func (r *results) transport() string {
	if r.TLS {
		return "with TLS"
	}
	return "in plain text"
}

func (r *rest) print(line func(string, ...any), transport string) {
	line("\noperator with %d clusters (%d members) %s at rest for %.0f s\t", r.Clusters, r.Members, transport, r.Seconds)
	line("all ready after their creation at once, seconds\t%.1f", r.AllReady)
	line("writes to Kubernetes, its Lease aside\t%d", len(r.Writes))
	const shown = 10
	for _, w := range r.Writes[:min(shown, len(r.Writes))] {
		line("  %s", w)
	}
	if r.WritesElsewhere > 0 {
		line("writes for other clusters\t%d\tthe machine was not the benchmark's alone", r.WritesElsewhere)
	}
}

func spread(s *summary) string {
	if s == nil {
		return "-"
	}
	return fmt.Sprintf("%.2f (%.2f..%.2f)", s.Median, s.Min, s.Max)
}

func ratio(r float64) string {
	if r == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", r)
}

// worst formats the largest value of each side.
func worst(format string, m measurement) string {
	sides := []string{"-", "-"}
	for i, s := range []*summary{m.Baseline, m.Operator} {
		if s != nil {
			sides[i] = fmt.Sprintf(format, s.Max)
		}
	}
	return strings.Join(sides, " / ")
}

// String is the sample's result.
func (l sample) String() string {
	if l.failure != nil {
		return fmt.Sprintf("%s FAILED: %v", l.operation, l.failure)
	}
	text := fmt.Sprintf("%s: %.2f s", l.operation, l.times[l.operation])
	if len(l.writing) > 0 {
		text += fmt.Sprintf(" (%.0f writes, %.0f failed, longest pause %.2f s)",
			l.writing[l.operation+writesDone], l.writing[l.operation+writesFailed], l.writing[l.operation+longestGap])
	}
	return text
}

// write stores the results as JSON; a relative name is below the checkout's top directory.
func (r *results) write(name string) error {
	if name == "" {
		return errors.New("-json is empty: name a file for the results")
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(r.root, name)
	}
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the results: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return fmt.Errorf("write the results: %w", err)
	}
	if err := os.WriteFile(name, append(content, '\n'), 0o600); err != nil {
		return fmt.Errorf("write the results: %w", err)
	}
	return nil
}
