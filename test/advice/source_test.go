package advice

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// source is parsed Go code. Names are resolved without types, which takes a fraction of the time and needs no build.
type source struct {
	positions *token.FileSet
	files     map[string]*ast.File
	// functions has functions and methods, constants the package-level constants, and both are indexed by name.
	functions map[string][]place
	constants map[string][]place
	// calls are indexed by the name of the function, and fields has the values that are assigned to a field's name.
	calls  map[string][]place
	fields map[string][]place
}

// place is a node with what its names refer to.
type place struct {
	node ast.Node
	pkg  string
	// function is the enclosing declaration; nil at package level.
	function *ast.FuncDecl
}

func (p place) at(node ast.Node) place { return place{node, p.pkg, p.function} }

// parse reads the Go files below the directories for which wanted is true.
func parse(t *testing.T, wanted func(path string) bool, dirs ...string) *source {
	t.Helper()
	s := &source{
		positions: token.NewFileSet(), files: map[string]*ast.File{}, functions: map[string][]place{},
		constants: map[string][]place{}, calls: map[string][]place{}, fields: map[string][]place{},
	}
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || !wanted(path) {
				return err
			}
			s.files[path], err = parser.ParseFile(s.positions, path, nil, parser.SkipObjectResolution|parser.ParseComments)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	s.walk(s.index)
	return s
}

func (s *source) walk(visit func(place)) {
	for _, file := range s.files {
		for _, decl := range file.Decls {
			function, _ := decl.(*ast.FuncDecl)
			ast.Inspect(decl, func(n ast.Node) bool {
				visit(place{n, file.Name.Name, function})
				return true
			})
		}
	}
}

func (s *source) index(p place) {
	add := func(to map[string][]place, name string, node ast.Node) { to[name] = append(to[name], p.at(node)) }
	switch n := p.node.(type) {
	case *ast.FuncDecl:
		add(s.functions, n.Name.Name, n)
	case *ast.CallExpr:
		add(s.calls, nameOf(n.Fun), n)
	case *ast.KeyValueExpr:
		add(s.fields, nameOf(n.Key), n.Value)
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if field, is := target.(*ast.SelectorExpr); is {
				add(s.fields, field.Sel.Name, assigned(n, i))
			}
		}
	case *ast.GenDecl:
		for _, spec := range n.Specs {
			if value, is := spec.(*ast.ValueSpec); is && n.Tok == token.CONST && p.function == nil {
				for i, v := range value.Values {
					add(s.constants, value.Names[i].Name, v)
				}
			}
		}
	}
}

// result is one of several results of a call.
type result struct {
	*ast.CallExpr
	index int
}

// assigned is the value that the statement gives its target number i.
func assigned(s *ast.AssignStmt, i int) ast.Node {
	if len(s.Rhs) == len(s.Lhs) {
		return s.Rhs[i]
	}
	if call, is := s.Rhs[0].(*ast.CallExpr); is {
		return result{call, i}
	}
	return s.Rhs[0]
}

// nameOf is the last name in an identifier or selector; empty for other nodes.
func nameOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.Ident:
		return n.Name
	case *ast.SelectorExpr:
		return n.Sel.Name
	default:
		return ""
	}
}

// lookUp returns the declarations that an identifier or selector may refer to.
func lookUp(in map[string][]place, p place) []place {
	var same, all []place
	pkg := p.pkg
	if selector, is := p.node.(*ast.SelectorExpr); is {
		pkg, all = nameOf(selector.X), in[selector.Sel.Name]
	}
	for _, found := range in[nameOf(p.node)] {
		if found.pkg == pkg {
			same = append(same, found)
		}
	}
	if same == nil {
		return all // a method
	}
	return same
}

// values returns whatever a variable or parameter of the enclosing function can be set to.
func (s *source) values(p place, name string) []place {
	if p.function == nil {
		return nil
	}
	all := s.arguments(p, p.function.Name.Name, p.function.Type, name)
	ast.Inspect(p.function, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				if id, is := target.(*ast.Ident); is && id.Name == name {
					all = append(all, p.at(assigned(n, i)))
				}
				if closure, is := assigned(n, i).(*ast.FuncLit); is {
					all = append(all, s.arguments(p, nameOf(target), closure.Type, name)...)
				}
			}
		case *ast.ValueSpec:
			for i, value := range n.Values {
				if n.Names[i].Name == name {
					all = append(all, p.at(value))
				}
			}
		case *ast.RangeStmt:
			if list, is := n.X.(*ast.CompositeLit); is && nameOf(n.Value) == name {
				for _, element := range list.Elts {
					all = append(all, p.at(element))
				}
			}
		}
		return true
	})
	return all
}

// arguments returns what the package's calls of the function pass for the parameter.
func (s *source) arguments(p place, function string, signature *ast.FuncType, parameter string) []place {
	var all []place
	i := 0
	for _, field := range signature.Params.List {
		for _, name := range field.Names {
			for _, call := range s.calls[function] {
				if args := call.node.(*ast.CallExpr).Args; name.Name == parameter && call.pkg == p.pkg && i < len(args) {
					all = append(all, call.at(args[i]))
				}
			}
			i++
		}
	}
	return all
}

// returned lists the values that a function returns as its result number i.
func returned(function place, i int) []place {
	var all []place
	decl := function.node.(*ast.FuncDecl)
	ast.Inspect(decl, func(n ast.Node) bool {
		if r, is := n.(*ast.ReturnStmt); is && i < len(r.Results) {
			all = append(all, function.at(r.Results[i]))
		}
		_, closure := n.(*ast.FuncLit)
		return !closure
	})
	return all
}

// where is the file and line of a node, relative to the repository.
func (s *source) where(n ast.Node) string {
	position := s.positions.Position(n.Pos())
	position.Column = 0
	return strings.TrimPrefix(filepath.ToSlash(position.String()), root+"/")
}
