package main

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/judge"
	"github.com/quorate/quorate/test/chaos/picture"
)

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestMutants_ApplyToCode(t *testing.T) {
	for _, m := range mutants() {
		if _, err := writeOverlay("../..", t.TempDir(), m.mutations); err != nil {
			t.Errorf("%s: %v", m.name, err)
		}
	}
}

func TestDocs_ListEveryFault(t *testing.T) {
	page := read(t, "../../docs/develop/chaos.md")
	for _, kind := range slices.Concat(fault.Kinds(), fault.TakeoverKinds(), fault.PermanentKinds()) {
		if !strings.Contains(page, "| "+kind.Name+" |") {
			t.Errorf("the manual has no row for %q", kind.Name)
		}
	}
}

func TestReport_FailsIfFaultNeverInjected(t *testing.T) {
	missed, injected := history.Fault{Kind: "power loss", Missed: "no such node"}, history.Fault{Kind: "power loss"}
	var sum totals
	for _, c := range []struct {
		fault history.Fault
		green bool
	}{{missed, false}, {injected, true}} {
		var out strings.Builder
		sum.add(&history.History{Faults: []history.Fault{c.fault}}, &judge.Verdict{})
		if err := sum.report(&out); (err == nil) != c.green || strings.Contains(out.String(), "Every promise") != c.green {
			t.Errorf("%+v: error %v after:\n%s", c, err, &out)
		}
	}
}

func TestJudgeAgain_SavedScenario(t *testing.T) {
	for name, want := range map[string]struct {
		fails        bool
		prints, page string
	}{
		"sample":          {false, "Every promise was kept", "around the first fault"},
		"mutant-no-fsync": {true, "LOST at", "around the first finding"},
	} {
		dir, out := t.TempDir(), &strings.Builder{}
		if err := os.WriteFile(filepath.Join(dir, historyFile), []byte(read(t, "testdata", name+".json.gz")), 0o600); err != nil {
			t.Fatal(err)
		}
		err := (&runner{out: out}).judgeAgain([]string{dir})
		if (err != nil) != want.fails || !strings.Contains(out.String(), want.prints) {
			t.Errorf("%s: error %v after:\n%s", name, err, out)
		}
		for _, words := range []string{want.page, ": leader", "no write for"} {
			if !strings.Contains(read(t, dir, picture.Page), words) {
				t.Errorf("%s: the page lacks %q", name, words)
			}
		}
		if err := xml.Unmarshal([]byte(read(t, dir, "timeline.svg")), new(struct{})); err != nil {
			t.Errorf("%s: the timeline is not valid XML: %v", name, err)
		}
	}
}
