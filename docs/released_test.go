package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// releasedList has the pages and anchors on the main branch to which released alerts, messages and charts link. Never
// remove a line from it: when content moves, leave a page or an anchor that points to it.
const releasedList = "testdata/released-links.txt"

func releasedLinks(t *testing.T) []string {
	t.Helper()
	content, err := os.ReadFile(releasedList)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(content))
}

func TestReleasedLinksStillWork(t *testing.T) {
	t.Parallel()
	for _, target := range releasedLinks(t) {
		if problem := exists(t, target); problem != "" {
			t.Errorf("a release links to %s: %s", target, problem)
		}
	}
}

func TestReleasedLinksIncludeWhatTheNextReleaseEmits(t *testing.T) {
	t.Parallel()
	emitted := linksIn(t, "api", "charts", "cmd", "config/grafana", "config/prometheus", "controllers", "internal")
	for _, reason := range append(constants(t, "api/v1alpha1/*.go", `Reason\w+`), reasons.Words()...) {
		if page := reasons.Page(reason, ""); page != "" {
			emitted = append(emitted, page)
		}
	}
	if len(emitted) < 50 {
		t.Errorf("only %d links were found", len(emitted))
	}
	listed := set(releasedLinks(t))
	for target := range set(emitted) {
		if !listed[target] {
			t.Errorf("add %s to docs/%s", target, releasedList)
		}
	}
}

// linksIn returns the links to the manual in directories of the repository, except in tests.
func linksIn(t *testing.T, dirs ...string) []string {
	t.Helper()
	var links []string
	for _, dir := range dirs {
		err := filepath.WalkDir(filepath.Join(top, dir), func(file string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() || strings.HasSuffix(file, "_test.go") ||
				strings.Contains(file, "testdata") {
				return err
			}
			content, err := os.ReadFile(file)
			links = append(links, named.FindAllString(string(content), -1)...)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return links
}
