package docs

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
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

// The code's other words for a takeover. "adopt" itself is the name of a field and a command.
var (
	takeoverInText = anyOf(`(?:the|a|no|last|canceled|earlier) move`, `mov(?:e|ed|ing) in`, `way back`, `adopt(?:s|ed|ing|ion)`)
	takeoverInName = regexp.MustCompile(`(?:(?:^m|M)ov(?:e|ed|ing)In|(?:[bB]efore|[aA]fter|Without)Move|[wW]ayBack|[aA]doption)(?:$|[A-Z])`)
)

// takeoverSynonyms returns them from the strings and identifiers of a Go file. It joins strings that are added.
func takeoverSynonyms(source []byte) (found []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	text := ""
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if kind == token.STRING {
			text += strings.ReplaceAll(literal[1:len(literal)-1], `\n`, " ")
		} else if kind != token.ADD && text != "" {
			found, text = append(found, takeoverInText.FindAllString(text, -1)...), ""
		}
		if kind == token.IDENT && takeoverInName.MatchString(literal) {
			found = append(found, literal)
		}
	}
	return found
}

func TestTakeoverSynonyms_FoundInStringsAndNames(t *testing.T) {
	t.Parallel()
	for source, want := range map[string][]string{
		`say("Cancel the " + "move")`:                {"the move"},
		`say("Done.\nThe move", c.MovedIn())`:        {"The move", "MovedIn"},
		`removeIn("spec.adopt", "to move a member")`: nil,
	} {
		if got := takeoverSynonyms([]byte(source)); !slices.Equal(got, want) {
			t.Errorf("%s: found %q, want %q", source, got, want)
		}
	}
}

func TestTakeoverSynonyms_NotInTheCode(t *testing.T) {
	t.Parallel()
	checkout := os.DirFS(top)
	for _, dir := range []string{"api", "cmd", "controllers", "internal"} {
		err := fs.WalkDir(checkout, dir, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(checkout, file)
			if found := takeoverSynonyms(source); len(found) > 0 {
				t.Errorf(`%s has %q: write "takeover", "take over" or "rollback"`, file, found)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
