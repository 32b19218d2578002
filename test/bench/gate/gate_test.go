package gate

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const recorded = "benchmark,figure,value,baseline\nb,join,4,10\nb,memory,100,0\nother,join,1,1\n"

func open(t *testing.T, content, args string) (*Gate, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "recorded.csv")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	g := New("b")
	return g, g.Parse(flag.NewFlagSet("b", flag.ContinueOnError), append([]string{"-records", path}, strings.Fields(args)...))
}

func join(value, baseline float64) []Figure {
	return []Figure{{Name: "join", Value: value, Baseline: baseline, Goal: 0.5, Noise: 2}}
}

func TestFinish(t *testing.T) {
	for name, tc := range map[string]struct {
		args         string
		figures      []Figure
		failedWrites float64
		err          error
		// last is a part of the last line, and records the file afterward if it changes.
		last, records string
	}{
		"the recorded run passes": {args: "-enforce", figures: join(4, 10),
			last: "b: PASS: 0 of 1 limits exceeded, 0 of 1 figures regressed, 0 not recorded; 1 of 1 goals met"},
		"a missed goal within the noise passes": {args: "-enforce", figures: join(7, 10),
			last: "PASS: 0 of 1 limits exceeded, 0 of 1 figures regressed, 0 not recorded; 0 of 1 goals met"},
		"a regression fails": {args: "-enforce", figures: join(7.1, 10),
			last: "FAIL: 0 of 1 limits exceeded, 1 of 1 figures regressed"},
		"a lucky baseline passes":                {args: "-enforce", figures: join(7, 3), last: "PASS"},
		"a slower machine passes":                {args: "-enforce", figures: join(12, 20), last: "PASS"},
		"a regression on a slower machine fails": {args: "-enforce", figures: join(12.1, 20), last: ": FAIL"},
		"a figure without a baseline passes":     {args: "-enforce", figures: []Figure{{Name: "memory", Value: 125}}, last: "PASS"},
		"a figure without a baseline regresses":  {args: "-enforce", figures: []Figure{{Name: "memory", Value: 126}}, last: ": FAIL"},
		"a figure without a record is counted":   {args: "-enforce", figures: []Figure{{Name: "new", Value: 9}}, last: "1 not recorded"},
		"an ungated figure is neither compared nor recorded": {
			args: "-enforce -record", figures: []Figure{{Name: "join", Value: 99, Ungated: true}},
			last: "PASS: 0 of 1 limits exceeded, 0 of 0 figures regressed, 0 not recorded"},
		"an exceeded limit fails":             {args: "-enforce", failedWrites: 1, last: "FAIL: 1 of 1 limits exceeded"},
		"problems are named without -enforce": {figures: join(20, 10), failedWrites: 1, last: "WOULD FAIL with -enforce"},
		"an error fails without -enforce":     {err: errors.New("lost a write\ndetails"), last: "b: FAIL: lost a write"},
		"-record replaces only what was measured": {
			args: "-record", figures: append(join(20.123456, 10), Figure{Name: "a, new", Value: 1}), last: "WOULD FAIL",
			records: "benchmark,figure,value,baseline\nb,\"a, new\",1,0\nb,join,20.12,10\nb,memory,100,0\nother,join,1,1\n"},
		"-record with -enforce rejects a regression": {args: "-record -enforce", figures: join(20, 10), last: ": FAIL"},
		"-record rejects an exceeded limit":          {args: "-record", figures: join(3, 10), failedWrites: 1, last: ": FAIL"},
		"-record rejects an error":                   {args: "-record", figures: join(3, 10), err: errors.New("x"), last: ": FAIL"},
	} {
		t.Run(name, func(t *testing.T) {
			g, err := open(t, recorded, tc.args)
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range tc.figures {
				g.Compare(f)
			}
			g.Limit("failed writes", tc.failedWrites, 0)
			var out strings.Builder
			passed := g.Finish(&out, tc.err)
			lines := strings.Split(strings.TrimSpace(out.String()), "\n")
			last := lines[len(lines)-1]
			if !strings.Contains(last, tc.last) || passed == strings.HasPrefix(last, "b: FAIL") {
				t.Errorf("passed is %t, want a last line with %q:\n%s", passed, tc.last, out.String())
			}
			if tc.records == "" {
				tc.records = recorded
			}
			if got, err := os.ReadFile(g.path); string(got) != tc.records {
				t.Errorf("the records are (%v):\n%s\nwant:\n%s", err, got, tc.records)
			}
		})
	}
}

func TestFinish_NothingToEnforce(t *testing.T) {
	g, err := open(t, recorded, "-enforce")
	if err != nil || g.Finish(&strings.Builder{}, nil) {
		t.Errorf("a run that checked nothing passed (%v)", err)
	}
}

func TestParse_BadInput(t *testing.T) {
	for name, tc := range map[string]struct{ content, args string }{
		"an empty file":       {"", ""},
		"no header":           {"b,join,4,10\n", ""},
		"a missing column":    {recorded + "b,leave,4\n", ""},
		"a word as a value":   {recorded + "b,leave,four,10\n", ""},
		"a missing file":      {recorded, "-records missing.csv"},
		"a flag without dash": {recorded, "enforce"},
	} {
		if _, err := open(t, tc.content, tc.args); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}
