package advice

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	root       = "../.."
	neverShown = "no status shows it"
)

// levels are the kinds of tests, the most realistic first.
var levels = []string{"end-to-end", "integration", "simulation", "controller"}

// claim is a call of Follows, which the test that makes it proves when it runs.
type claim struct{ pattern, where, level string }

func TestActions_AllFollowed(t *testing.T) {
	c := actionsIn(parse(t, isProduct, root+"/controllers", root+"/internal/cluster", root+"/internal/operator"))
	for _, where := range c.opaque {
		t.Errorf("%s: the text of this action cannot be found; pass a literal, or a variable or function that has one", where)
	}
	followed, excused := map[string][]claim{}, map[string]string{}
	for _, claim := range claims(t) {
		if text := c.match(t, claim.pattern, claim.where); text != "" {
			followed[text] = append(followed[text], claim)
		}
	}
	for pattern, why := range unfollowed {
		excused[c.match(t, pattern, "unfollowed_test.go")] = why
	}
	for _, pattern := range overridden {
		text := c.match(t, pattern, "unfollowed_test.go")
		if excused[text] = neverShown; text != "" && !strings.Contains(c.actions[text], "/reasons/table_") {
			t.Errorf("%s is not in the table of reasons, so it is not overridden", c.actions[text])
		}
	}
	counts := map[string]int{}
	for _, text := range c.sorted() {
		switch by, why := followed[text], excused[text]; {
		case by != nil && why != "":
			t.Errorf("%s follows %q, so remove it from unfollowed_test.go", by[0].where, text)
		case by != nil:
			counts[by[0].level]++
			t.Logf("followed (%s, %s): %s: %s", by[0].level, by[0].where, c.actions[text], text)
		case why != "":
			counts[why]++
			t.Logf("not followed (%s): %s: %s", why, c.actions[text], text)
		default:
			t.Errorf("%s: no test follows this action; write one with advice.Follows: %s", c.actions[text], text)
		}
	}
	shown := len(c.actions) - counts[neverShown]
	summary := fmt.Sprintf("%d actions can be shown, %d are followed:", shown, len(followed))
	for _, level := range levels {
		summary += fmt.Sprintf(" %d %s,", counts[level], level)
	}
	t.Logf("%s and %d are not. The table of reasons has %d more that no status shows", summary, shown-len(followed),
		counts[neverShown])
}

func isProduct(path string) bool {
	return !strings.HasSuffix(path, "_test.go") && !strings.Contains(path, "test/")
}

func (c *catalog) sorted() []string {
	return slices.SortedFunc(maps.Keys(c.actions), func(a, b string) int {
		return strings.Compare(c.actions[a]+a, c.actions[b]+b)
	})
}

// match returns the one action that the pattern matches or, if it matches several, the one that it matches in full.
func (c *catalog) match(t *testing.T, pattern, where string) string {
	t.Helper()
	words := compile(pattern)
	found := slices.DeleteFunc(slices.Collect(maps.Keys(c.actions)), func(s string) bool { return !words.MatchString(s) })
	if i := slices.IndexFunc(found, func(s string) bool { return words.FindString(s) == s }); i >= 0 {
		return found[i]
	}
	if len(found) != 1 {
		t.Errorf("%s: %q must match one action, but matches %d: %q", where, pattern, len(found), found)
		return ""
	}
	return found[0]
}

// claims finds the calls of Follows in all tests, the most realistic first.
func claims(t *testing.T) []claim {
	t.Helper()
	s := parse(t, func(path string) bool { return strings.HasSuffix(path, "_test.go") },
		root+"/cmd", root+"/controllers", root+"/internal", root+"/test")
	var all []claim
	for _, p := range s.calls["Follows"] {
		call, where := p.node.(*ast.CallExpr), s.where(p.node)
		if callee, is := call.Fun.(*ast.SelectorExpr); !is || nameOf(callee.X) != "advice" {
			continue
		}
		literal, is := call.Args[1].(*ast.BasicLit)
		if !is {
			t.Errorf("%s: the pattern must be one string literal", where)
			continue
		}
		level := levelOf(where, s.files[s.positions.File(call.Pos()).Name()])
		if level != levels[0] && skips(p.function) {
			t.Errorf("%s: a test that may be skipped proves nothing", where)
		}
		pattern, _ := strconv.Unquote(literal.Value)
		all = append(all, claim{pattern, where, level})
	}
	slices.SortFunc(all, func(a, b claim) int { return slices.Index(levels, a.level) - slices.Index(levels, b.level) })
	return all
}

func levelOf(where string, file *ast.File) string {
	constraint := ""
	if len(file.Comments) > 0 && strings.HasPrefix(file.Comments[0].List[0].Text, "//go:build") {
		constraint = file.Comments[0].List[0].Text
	}
	switch {
	case strings.Contains(constraint, "e2e"):
		return levels[0]
	case strings.Contains(constraint, "integration"):
		return levels[1]
	case strings.HasPrefix(where, "test/sim/"):
		return levels[2]
	default:
		return levels[3]
	}
}

func skips(function *ast.FuncDecl) (found bool) {
	if function == nil {
		return false
	}
	ast.Inspect(function, func(n ast.Node) bool {
		found = found || slices.Contains([]string{"Skip", "Skipf", "SkipNow"}, nameOf(n))
		return !found
	})
	return found
}
