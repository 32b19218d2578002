package gate

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// tally sums up the figures.
type tally struct {
	goals, met, compared, unrecorded int
}

// Finish prints the figures, the problems and then the verdict, and reports whether the run passed. An error of the
// benchmark, such as a lost write, fails it even without -enforce.
func (g *Gate) Finish(out io.Writer, err error) bool {
	t := g.printFigures(out)
	limits := slices.Concat(g.counts, g.times)
	exceeded, regressions := problemsOf(limits, limit.problem), problemsOf(g.figures, g.regression)
	if err == nil && g.enforce && len(limits)+t.compared+t.unrecorded == 0 {
		err = errors.New("the selected parts have nothing to enforce")
	}
	for _, problem := range g.unconfirmed {
		fmt.Fprintln(out, "in only one of two runs:", problem)
	}
	problems := slices.Concat(exceeded, regressions)
	for _, problem := range problems {
		fmt.Fprintln(out, "problem:", problem)
	}
	// -record without -enforce accepts a regression, but never an exceeded limit.
	failed := err != nil || g.enforce && len(problems) > 0 || g.record && len(exceeded) > 0
	if g.record && !failed {
		err = g.save(out)
	}
	verdict := "PASS"
	switch {
	case err != nil:
		first, _, more := strings.Cut(err.Error(), "\n")
		if more {
			fmt.Fprintln(out, "error:", err)
		}
		fmt.Fprintf(out, "%s: FAIL: %s\n", g.benchmark, first)
		return false
	case failed:
		verdict = "FAIL"
	case len(problems) > 0:
		verdict = "WOULD FAIL with -enforce"
	}
	fmt.Fprintf(out, "%s: %s: %d of %d limits exceeded, %d of %d figures regressed, %d not recorded; %d of %d goals met\n",
		g.benchmark, verdict, len(exceeded), len(limits), len(regressions), t.compared, t.unrecorded, t.met, t.goals)
	return !failed
}

func (g *Gate) printFigures(out io.Writer) tally {
	var t tally
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if len(g.figures) > 0 {
		fmt.Fprintln(table, "\nfigure\tmeasured\tgoal\trecorded\tfails above\tresult")
	}
	for _, f := range g.figures {
		comparison := "-\t-\tnot gated"
		switch r, recorded := g.records[key{g.benchmark, f.Name}]; {
		case f.Ungated:
			if i := slices.IndexFunc(g.times, func(l limit) bool { return l.name == f.Name }); i >= 0 {
				comparison = fmt.Sprintf("-\t%.3g\tjudged as a limit", g.times[i].most)
			}
		case recorded:
			comparison = t.compare(f, r)
		default:
			comparison = "-\t-\tnot recorded"
			t.unrecorded++
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", f.Name, withRatio(f.Value, f.Baseline), t.goal(f), comparison)
	}
	_ = table.Flush() // the exit code has the verdict, too
	return t
}

// goal counts the figure's goal, and returns its column.
func (t *tally) goal(f Figure) string {
	if f.Goal == 0 {
		return "-"
	}
	t.goals++
	goal := number(f.Goal)
	if f.Baseline > 0 {
		goal += "x"
	}
	if f.score() > f.Goal {
		return goal + " missed"
	}
	t.met++
	return goal + " met"
}

// compare counts the comparison with the record, and returns its columns.
func (t *tally) compare(f Figure, r record) string {
	t.compared++
	result, limit, recorded := "ok", f.limit(r), withRatio(r.value, r.baseline)
	if f.Value > limit {
		result = "REGRESSED"
	}
	return fmt.Sprintf("%s\t%.3g\t%s", recorded, limit, result)
}

// regression is empty unless the figure is clearly worse than its record.
func (g *Gate) regression(f Figure) string {
	r, recorded := g.records[key{g.benchmark, f.Name}]
	if f.Ungated || !recorded || f.Value <= f.limit(r) {
		return ""
	}
	return fmt.Sprintf("%s: %s, recorded %s, limit %.3g",
		f.Name, withRatio(f.Value, f.Baseline), withRatio(r.value, r.baseline), f.limit(r))
}

func problemsOf[T any](results []T, problem func(T) string) (problems []string) {
	for _, result := range results {
		if text := problem(result); text != "" {
			problems = append(problems, text)
		}
	}
	return problems
}

func withRatio(value, baseline float64) string {
	if baseline == 0 {
		return fmt.Sprintf("%.3g", value)
	}
	return fmt.Sprintf("%.3g (%.2fx)", value, value/baseline)
}

// save replaces the records of this run's figures, and keeps all others.
func (g *Gate) save(out io.Writer) error {
	gated := slices.DeleteFunc(slices.Clone(g.figures), func(f Figure) bool { return f.Ungated })
	for _, f := range gated {
		g.records[key{g.benchmark, f.Name}] = record{f.Value, f.Baseline}
	}
	if err := g.records.write(g.path); err != nil {
		return err
	}
	fmt.Fprintf(out, "recorded %d figures in %s\n", len(gated), g.path)
	return nil
}
