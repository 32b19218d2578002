package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// retired are synonyms that the manual does not use, by the word that it uses instead. Fields, commands and reasons
// keep their names, in code font.
var retired = map[string]*regexp.Regexp{
	"take over":    anyOf(`adopt(?:s|ed|ing|ion)?`, `(?:the|a|canceled|earlier) move`),
	"restore test": anyOf(`rehears\w+`, `keeper`),
	"member name":  anyOf(`slots?`),
	"other data":   anyOf(`witness(?:es)?`),
	"lineage":      anyOf(`histories`, `(?:current|another|earlier) history`),
	"recover":      anyOf(`salvag\w+`),
	"permissions":  anyOf(`rights`),
	"relocate":     anyOf(`mov(?:es?|ing) (?:an? |the )?members?`, `members? (?:\w+ )?move[sd]?`),
	"transfer":     anyOf(`mov(?:es?|ing) (?:the )?leader\w*`, `leader\w* (?:is )?move[sd]`),
}

func anyOf(phrases ...string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)\b(?:` + strings.Join(phrases, "|") + `)\b`)
}

// verbatim matches inline code, link targets and anchors.
var verbatim = regexp.MustCompile("`[^`]*`|\\]\\([^)]*\\)|<a [^>]*>")

// retiredWords returns a correction for each retired word in the prose of a page.
func retiredWords(page string) []string {
	prose := verbatim.ReplaceAllString(fence.ReplaceAllString(page, ""), " _ ")
	prose = strings.Join(strings.Fields(prose), " ")
	var found []string
	for instead, pattern := range retired {
		for _, word := range pattern.FindAllString(prose, -1) {
			found = append(found, word+" -> "+instead)
		}
	}
	return found
}

func TestRetiredWordsAreFoundOnlyInProse(t *testing.T) {
	t.Parallel()
	for page, want := range map[string][]string{
		"A *rehearsal* runs daily":                    {"rehearsal -> restore test"},
		"The member is\nmoved":                        {"member is moved -> relocate"},
		"Set `to.lineage`":                            nil,
		"See [RBAC](namespaces-and-rights.md)":        nil,
		"```sh\nkubectl quorate adopt demo\n```\nNow": nil,
	} {
		if got := retiredWords(page); !slices.Equal(got, want) {
			t.Errorf("%q: found %q, want %q", page, got, want)
		}
	}
}

func TestRetiredWordsAreNotInTheManual(t *testing.T) {
	t.Parallel()
	for name, content := range pages(t) {
		// Pages for developers follow the code's names, and so does the one generated from the API's comments.
		page, isManual := strings.CutPrefix(name, "docs/")
		if !isManual || strings.HasPrefix(page, "develop/") || page == "reference/spec.md" {
			continue
		}
		for _, correction := range retiredWords(content) {
			t.Errorf("%s: %s", name, correction)
		}
	}
}
