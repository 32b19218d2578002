package advice

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = "../.."

func TestActions_AllFollowed(t *testing.T) {
	actions, tests := declared(t), followed(t)
	for name, where := range actions {
		switch by, why := tests[name], unfollowed[name]; {
		case by == "" && why == "":
			t.Errorf("%s: no test follows reasons.%s; write one with advice.Follows", where, name)
		case by != "" && why != "":
			t.Errorf("%s follows reasons.%s, so remove it from unfollowed_test.go", by, name)
		}
	}
	for name := range unfollowed {
		if actions[name] == "" {
			t.Errorf("reasons.%s declares no action, so remove it from unfollowed_test.go", name)
		}
	}
	t.Logf("there are %d actions, and %d of them are not followed", len(actions), len(unfollowed))
}

// declared maps the name of each variable in package reasons that calls action to its place.
func declared(t *testing.T) map[string]string {
	t.Helper()
	names, positions := map[string]string{}, token.NewFileSet()
	eachFile(t, "internal/cluster/reasons", false, func(path string, source []byte) {
		file, err := parser.ParseFile(positions, path, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		var variable *ast.ValueSpec
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.ValueSpec:
				variable = n
			case *ast.CallExpr:
				if callee, is := n.Fun.(*ast.Ident); !is || callee.Name != "action" {
					continue
				}
				where := positions.Position(n.Pos()).String()
				if variable == nil || variable.End() < n.End() || !variable.Names[0].IsExported() ||
					names[variable.Names[0].Name] != "" {
					t.Fatalf("%s: each action needs an exported variable of its own, so that a test can name it", where)
				}
				names[variable.Names[0].Name] = where
			}
		}
	})
	return names
}

var (
	claim   = regexp.MustCompile(`advice\.Follows\(\s*[\w.]+,\s*reasons\.(\w+)`)
	comment = regexp.MustCompile(`(?m)^\s*//.*`)
)

// followed maps the name of each action that is passed to Follows to a file that does so.
func followed(t *testing.T) map[string]string {
	t.Helper()
	names := map[string]string{}
	for _, dir := range []string{"cmd", "controllers", "internal", "test"} {
		eachFile(t, dir, true, func(path string, source []byte) {
			for _, found := range claim.FindAllSubmatch(comment.ReplaceAll(source, nil), -1) {
				names[string(found[1])] = path
				// End-to-end tests may need another program, or a local Kubernetes.
				if bytes.Contains(source, []byte("t.Skip")) && !strings.HasPrefix(path, "test/e2e/") {
					t.Errorf("%s follows reasons.%s, but a test that may be skipped proves nothing", path, found[1])
				}
			}
		})
	}
	return names
}

// eachFile reads the Go files below a directory of the repository: either its tests, or the others.
func eachFile(t *testing.T, dir string, tests bool, visit func(path string, source []byte)) {
	t.Helper()
	repository := os.DirFS(root)
	err := fs.WalkDir(repository, dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") != tests {
			return err
		}
		source, err := fs.ReadFile(repository, path)
		visit(path, source)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
