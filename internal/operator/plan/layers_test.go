package plan

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// layers are the file name suffixes of the package's layers, from top to bottom. A layer uses the layers below it.
// Actions and facts also use their own layer, but without cycles. A rule never uses another rule's file, and only
// plan.go uses a check.
var layers = []string{"plan.go", "_rule.go", "_actions.go", "planner.go", "_check.go", "_facts.go", "decision.go"}

// named are the receivers that have the same name everywhere: the planner, and the examination of a lost quorum.
var named = map[string]bool{"w": true, "e": true}

func layerOf(file string) int {
	for i, suffix := range layers {
		if strings.HasSuffix(file, suffix) {
			return i
		}
	}
	return -1
}

// parsed returns the files of the package, and the file that declares each name.
func parsed(t *testing.T) (trees map[string]*ast.File, home map[string]string) {
	t.Helper()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	trees, home = map[string]*ast.File{}, map[string]string{}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		// The parser resolves the names within a file: the rest is declared in another file or package.
		tree, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		trees[file] = tree
		for name := range tree.Scope.Objects {
			home[name] = file
		}
		for _, d := range tree.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv == nil || len(f.Recv.List[0].Names) == 0 {
				continue
			}
			if receiver := f.Recv.List[0].Names[0].Name; named[receiver] {
				home[receiver+"."+f.Name.Name] = file
			}
		}
	}
	return trees, home
}

func TestFileLayers(t *testing.T) {
	trees, home := parsed(t)
	used := map[string]map[string]string{} // using file -> declaring file -> name
	for file, tree := range trees {
		if layerOf(file) < 0 {
			t.Errorf("%s belongs to no layer: end its name with one of %s", file, strings.Join(layers, ", "))
		}
		used[file] = map[string]string{}
		uses := func(name string) {
			at, from, to := home[name], layerOf(file), layerOf(home[name])
			if at == "" || at == file {
				return
			}
			used[file][at] = name
			if to < from || to == from && layers[to] == "_rule.go" || layers[to] == "_check.go" && from > 0 {
				t.Errorf("%s uses %s of %s: move that to a file of actions or facts", file, name, at)
			}
		}
		for _, name := range tree.Unresolved {
			uses(name.Name)
		}
		ast.Inspect(tree, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok {
				if x, ok := s.X.(*ast.Ident); ok && named[x.Name] {
					uses(x.Name + "." + s.Sel.Name)
				}
			}
			return true
		})
	}
	for file, others := range circles(used) {
		t.Errorf("%s is in a dependency cycle and uses %v: move what they need of each other to one of them", file, others)
	}
}

// A blocker keeps the cluster from being Ready, so it belongs in a rule, which the simulation must reach.
func TestChecks_ReportNoBlocker(t *testing.T) {
	trees, _ := parsed(t)
	blockers := []string{"Wait", "WaitOn", "Blocking", "ShownAs", "Brief", "KindBlocker"}
	for file, tree := range trees {
		for n := range ast.Preorder(tree) {
			if s, ok := n.(*ast.SelectorExpr); ok && strings.HasSuffix(file, "_check.go") && slices.Contains(blockers, s.Sel.Name) {
				t.Errorf("%s makes a blocker with %s: report a warning or a note, or write a rule", file, s.Sel.Name)
			}
		}
	}
}

// circles removes the files that use no other, and those that no other uses. What is left is in a cycle, or between two.
func circles(used map[string]map[string]string) map[string]map[string]string {
	for range len(used) { // there are at most as many layers as files
		needed := map[string]bool{}
		for _, others := range used {
			maps.DeleteFunc(others, func(file, _ string) bool { return used[file] == nil })
			for file := range others {
				needed[file] = true
			}
		}
		maps.DeleteFunc(used, func(file string, others map[string]string) bool { return len(others) == 0 || !needed[file] })
	}
	return used
}
