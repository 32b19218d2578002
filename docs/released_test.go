package docs

import (
	"os"
	"strings"
	"testing"
)

// Released alerts, messages and charts link to these pages and anchors on the main branch. Never remove a line from the
// list: when content moves, leave a page or an anchor that points to it.
func TestReleasedLinksStillWork(t *testing.T) {
	t.Parallel()
	content, err := os.ReadFile("testdata/released-links.txt")
	if err != nil {
		t.Fatal(err)
	}
	targets := strings.Fields(string(content))
	if len(targets) == 0 {
		t.Fatal("the list is empty")
	}
	for _, target := range targets {
		if problem := exists(t, target); problem != "" {
			t.Errorf("a release links to %s: %s", target, problem)
		}
	}
}
