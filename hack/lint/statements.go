package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
)

// checkStatements returns a message for each statement of the product that hides an action or an operator's
// precedence. golangci-lint has no rule for either.
func checkStatements(root string, files []string) ([]string, error) {
	var findings []string
	positions := token.NewFileSet()
	for _, name := range files {
		if !isProduct(name) {
			continue
		}
		file, err := parser.ParseFile(positions, filepath.Join(root, name), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		if ast.IsGenerated(file) {
			continue
		}
		for node := range ast.Preorder(file) {
			if advice := adviceFor(node); advice != "" {
				findings = append(findings, fmt.Sprintf("%s:%d: %s", name, positions.Position(node.Pos()).Line, advice))
			}
		}
	}
	return findings, nil
}

func isProduct(file string) bool {
	harness := strings.HasPrefix(file, "test/") || strings.HasPrefix(file, "hack/")
	return !harness && strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go")
}

// adviceFor says how to rewrite a node, or returns "" if it is fine.
func adviceFor(node ast.Node) string {
	switch n := node.(type) {
	case *ast.IfStmt:
		if hasEffect(n.Init) {
			return "move the call or assignment out of the head of this if"
		}
	case *ast.SwitchStmt:
		if hasEffect(n.Init) {
			return "move the call or assignment out of the head of this switch"
		}
	case *ast.BinaryExpr:
		if n.Op == token.LOR && (isConjunction(n.X) || isConjunction(n.Y)) {
			return "put parentheses around && inside ||"
		}
	}
	return ""
}

// hasEffect reports whether a statement does more than set plain variables. An error check such as
// "x.field, err = f()" does not count.
func hasEffect(statement ast.Stmt) bool {
	switch s := statement.(type) {
	case *ast.ExprStmt, *ast.SendStmt:
		return true
	case *ast.IncDecStmt:
		return isNoVariable(s.X)
	case *ast.AssignStmt:
		last, named := s.Lhs[len(s.Lhs)-1].(*ast.Ident)
		checksError := named && last.Name == "err" && len(s.Rhs) == 1
		return !checksError && slices.ContainsFunc(s.Lhs, isNoVariable)
	default:
		return false
	}
}

func isNoVariable(e ast.Expr) bool {
	_, variable := e.(*ast.Ident)
	return !variable
}

func isConjunction(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
