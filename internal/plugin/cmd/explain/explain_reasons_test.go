package explain

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The reasons come from the sources, because a list from the manual would not notice one that the manual has lost.
func TestExplain_EveryReasonOfTheProduct(t *testing.T) {
	listed := reasonsInManual()
	for _, class := range []struct{ name, files, pattern, example string }{
		{"conditions", "api/v1alpha1/*.go", `\b(?:Reason|Condition)\w+\s*= "(\w+)"`, "QuorumLost"},
		{"problems", "internal/cluster/reasons/table*.go", `\bReason:\s+"(\w+)"`, "MemberRemoved"},
		{"takeover warnings", "internal/operator/plan/facts/takeovers/warnings.go", `\{"(\w+)", \w+\}`, "ShortLease"},
		{"events", "controllers/*/*.go", `(?:\bEventType\w+,\s+|\bemit\()"(\w+)"`, "ChangeReverted"},
		{"certificate events", "internal/cluster/resources/certs/*.go", `\bReason\w+ = "(\w+)"`, "CertificateReplaced"},
	} {
		t.Run(class.name, func(t *testing.T) {
			found := wordsInSources(t, class.files, class.pattern)
			if !slices.Contains(found, class.example) {
				t.Fatalf("%s is not among %q: adapt the pattern to %s", class.example, found, class.files)
			}
			for _, reason := range found {
				if _, err := explain(reason, 80); err != nil {
					t.Error(err)
				} else if !slices.Contains(listed, reason) && passageOf(strings.ToLower(reason), 80) == "" {
					t.Errorf("only a search finds %s: give it a row in %s, or an anchor", reason, statusPage)
				}
			}
		})
	}
}

// wordsInSources returns the pattern's first group, for each match in the repository's files that are not tests.
func wordsInSources(t *testing.T, files, pattern string) []string {
	t.Helper()
	sources, err := filepath.Glob(filepath.Join("..", "..", "..", "..", files))
	if err != nil {
		t.Fatal(err)
	}
	matcher := regexp.MustCompile(pattern)
	var words []string
	for _, source := range sources {
		if strings.HasSuffix(source, "_test.go") {
			continue
		}
		content, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range matcher.FindAllStringSubmatch(string(content), -1) {
			words = append(words, match[1])
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}
