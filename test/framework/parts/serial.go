package parts

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
)

// Serial returns the tests in a directory that do not call t.Parallel themselves. Package testing cannot tell that
// without running them, so it is read from the source.
func Serial(dir string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("found no test files in %s", dir)
	}
	var serial []string
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, fmt.Errorf("find the serial tests: %w", err)
		}
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if ok && strings.HasPrefix(f.Name.Name, "Test") && !slices.ContainsFunc(f.Body.List, callsParallel) {
				serial = append(serial, f.Name.Name)
			}
		}
	}
	return serial, nil
}

func callsParallel(statement ast.Stmt) bool {
	call, ok := statement.(*ast.ExprStmt)
	return ok && types.ExprString(call.X) == "t.Parallel()"
}
