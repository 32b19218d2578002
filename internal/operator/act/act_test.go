package act

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

// stepTypes are the names of all types in package steps that are steps: those with the method live.
func stepTypes(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", "steps", "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("package steps has the files %v (%v)", files, err)
	}
	var names []string
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, is := decl.(*ast.FuncDecl); is && f.Recv != nil && f.Name.Name == "needsRecheckWithoutCache" {
				if receiver, is := f.Recv.List[0].Type.(*ast.Ident); is {
					names = append(names, receiver.Name)
				}
			}
		}
	}
	slices.Sort(names)
	return names
}

// idle is an executor for three members that list one another and do nothing else.
func idle(t *testing.T) (*Executor, *statetest.Builder) {
	t.Helper()
	b, api := statetest.Formed(3), kubetest.New(t)
	return &Executor{
		Client: api, Live: api, Etcd: &remembered{cluster: b.Build()}, NewToken: func() string { return "token" },
		Expect:     NewExpectations(api, api, func() time.Time { return statetest.Now }),
		Operations: &etcd.Operations{Go: func(func()) {}},
	}, b
}

func TestHandlers_OneForEachStep(t *testing.T) {
	if diff := cmp.Diff(stepTypes(t), slices.Sorted(slices.Values(Steps()))); diff != "" {
		t.Errorf("handlers lacks (-) or repeats (+) types of package steps:\n%s", diff)
	}
}

// Otherwise a step without a handler would count as done, and be planned again in an endless loop.
func TestDo_UnknownStepFails(t *testing.T) {
	type forgotten struct{ steps.Step }
	e, b := idle(t)
	if err := e.Do(t.Context(), b.Build(), forgotten{steps.FormLatch{}}); !errors.Is(err, errNoExecutor) {
		t.Errorf("error %v, want errNoExecutor", err)
	}
}
