package plan_test

import (
	"errors"
	"flag"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

var update = flag.Bool("update", false, "rewrite the golden files instead of comparing with them")

const wordingDir = "testdata/wording"

// wording is a test's golden file: the name of each case that has problems, followed by one indented line for each.
type wording map[string]string

// wordings are the golden files that this run has used, by test.
var wordings = struct {
	sync.Mutex
	of map[string]wording
}{of: map[string]wording{}}

// placeOf names where the status shows a problem.
func placeOf(p reasons.Problem) string {
	switch effects := p.Level.Effects(); {
	case effects.BlocksReady:
		return "blocker"
	case effects.InWaits:
		return "warning"
	default:
		return "note"
	}
}

// checkWording compares the whole text of a case's problems with the test's golden file. This tells apart the cases
// whose problems differ only in their words. Call it once in each subtest.
func checkWording(t *testing.T, problems reasons.Problems) {
	t.Helper()
	var lines strings.Builder
	for _, p := range problems {
		line := described(p)
		if p.Level.Effects().InWaits && p.Action == reasons.NoAction {
			line = reasons.Join(line, p.Advice().String())
		}
		lines.WriteString("\t" + placeOf(p) + " " + strings.ReplaceAll(line, "\n", `\n`) + "\n")
	}
	test, name, isCase := strings.Cut(t.Name(), "/")
	if !isCase {
		t.Fatal("checkWording needs a subtest")
	}
	wordings.Lock()
	defer wordings.Unlock()
	if wordings.of[test] == nil {
		wordings.of[test] = readWording(t, test)
	}
	golden := wordings.of[test]
	if *update {
		golden[name] = lines.String()
	} else if got := lines.String(); got != golden[name] {
		t.Errorf("the problems differ from %s; if that is intended, run the test with -update\nwant\n%sgot\n%s",
			wordingFile(test), golden[name], got)
	}
}

func wordingFile(test string) string { return filepath.Join(wordingDir, test+".txt") }

// updatesAll reports whether this run updates every case, so that it can drop those that no longer exist.
func updatesAll() bool {
	return *update && !slices.ContainsFunc([]string{"test.run", "test.skip", "test.list"}, func(name string) bool {
		return flag.Lookup(name).Value.String() != ""
	})
}

func readWording(t *testing.T, test string) wording {
	t.Helper()
	golden, name := wording{}, ""
	if updatesAll() {
		return golden
	}
	text, err := os.ReadFile(wordingFile(test))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "\t") {
			golden[name] += line
		} else {
			name = strings.TrimSpace(line)
		}
	}
	return golden
}

// writeWordings rewrites the golden files. A test without any problems has none.
func writeWordings() error {
	if updatesAll() {
		if err := os.RemoveAll(wordingDir); err != nil {
			return err
		}
	}
	errs := []error{os.MkdirAll(wordingDir, 0o750)}
	for test, golden := range wordings.of {
		var text []byte
		for _, name := range slices.Sorted(maps.Keys(golden)) {
			if golden[name] != "" {
				text = append(text, name+"\n"+golden[name]...)
			}
		}
		if len(text) == 0 {
			errs = append(errs, os.RemoveAll(wordingFile(test)))
		} else {
			errs = append(errs, os.WriteFile(wordingFile(test), text, 0o600))
		}
	}
	return errors.Join(errs...)
}
