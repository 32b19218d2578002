package monitoring

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// runbooks is the base URL of the alerts' runbooks.
const runbooks = "https://github.com/quorate/quorate/blob/main/docs/runbooks/"

func TestAlerts_LinkToRunbooks(t *testing.T) {
	t.Parallel()
	for _, a := range alerts(t).All() {
		page, anchor, _ := strings.Cut(strings.TrimPrefix(a.Annotations["runbook_url"], runbooks), "#")
		if !slices.Contains(anchors(t, page), anchor) || anchor != strings.ToLower(a.Alert) {
			t.Errorf("%s links to %s, which has no section for it", a.Alert, a.Annotations["runbook_url"])
		}
	}
}

var (
	heading    = regexp.MustCompile(`(?m)^#+ +(.+?) *$`)
	named      = regexp.MustCompile(`<a (?:id|name)="([^"]+)">`)
	notAnchors = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

// anchors returns a runbook's explicit anchors and those that GitHub derives from its headings.
func anchors(t *testing.T, page string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Root, "docs/runbooks", page))
	if err != nil {
		t.Error(err)
		return nil
	}
	var found []string
	for _, m := range heading.FindAllStringSubmatch(string(text), -1) {
		found = append(found, strings.ReplaceAll(strings.ToLower(notAnchors.ReplaceAllString(m[1], "")), " ", "-"))
	}
	for _, m := range named.FindAllStringSubmatch(string(text), -1) {
		found = append(found, m[1])
	}
	return found
}
