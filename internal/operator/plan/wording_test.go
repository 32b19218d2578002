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

// wording is a feature's golden file: the name of each subtest that has problems, and one indented line per problem.
type wording map[string]string

// wordings are the golden files that this run has used, by feature.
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

// checkWording compares the whole text of a case's problems with the feature's golden file. This tells apart the cases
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
	name := t.Name()
	test, _, isCase := strings.Cut(name, "/")
	if !isCase {
		t.Fatal("checkWording needs a subtest")
	}
	feature := featureOf(test)
	wordings.Lock()
	defer wordings.Unlock()
	if wordings.of[feature] == nil {
		wordings.of[feature] = readWording(t, feature)
	}
	golden := wordings.of[feature]
	if *update {
		golden[name] = lines.String()
	} else if got := lines.String(); got != golden[name] {
		t.Errorf("the problems differ from %s; if that is intended, run the test with -update\nwant\n%sgot\n%s",
			wordingFile(feature), golden[name], got)
	}
}

// featureOf returns "scale" for TestScale_Learner.
func featureOf(test string) string {
	feature, _, _ := strings.Cut(strings.TrimPrefix(test, "Test"), "_")
	return strings.ToLower(feature)
}

func wordingFile(feature string) string { return filepath.Join(wordingDir, feature+".txt") }

// updatesAll reports whether this run updates every case, so that it can drop those that no longer exist.
func updatesAll() bool {
	return *update && !slices.ContainsFunc([]string{"test.run", "test.skip", "test.list"}, func(name string) bool {
		return flag.Lookup(name).Value.String() != ""
	})
}

func readWording(t *testing.T, feature string) wording {
	t.Helper()
	golden, name := wording{}, ""
	if updatesAll() {
		return golden
	}
	text, err := os.ReadFile(wordingFile(feature))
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

// writeWordings rewrites the golden files. A feature without any problems has none.
func writeWordings() error {
	if updatesAll() {
		if err := os.RemoveAll(wordingDir); err != nil {
			return err
		}
	}
	errs := []error{os.MkdirAll(wordingDir, 0o750)}
	for feature, golden := range wordings.of {
		var text []byte
		for _, name := range slices.Sorted(maps.Keys(golden)) {
			if golden[name] != "" {
				text = append(text, name+"\n"+golden[name]...)
			}
		}
		if len(text) == 0 {
			errs = append(errs, os.RemoveAll(wordingFile(feature)))
		} else {
			errs = append(errs, os.WriteFile(wordingFile(feature), text, 0o600))
		}
	}
	return errors.Join(errs...)
}
