package advice

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// computed stands for a part of an action that is only known at run time.
const computed = "…"

// catalog has the actions in the product's source.
type catalog struct {
	*source
	// actions maps each text to a place where it is written.
	actions map[string]string
	// opaque are the places that pass an action whose text cannot be found.
	opaque []string
}

// statement matches what Then says about the operator or the cluster. Any other text in Then counts as an action.
var statement = regexp.MustCompile(`^(The|It|This|That|They|First,|Until|Unless|No|A|etcd|Learner|Members|…) `)

// actionsIn finds every text that can become the action of a problem.
func actionsIn(s *source) *catalog {
	c := &catalog{source: s, actions: map[string]string{}}
	s.walk(func(p place) {
		switch n := p.node.(type) {
		case *ast.CallExpr:
			c.addCall(p, n)
		case *ast.CompositeLit:
			for _, element := range n.Elts {
				if field, is := element.(*ast.KeyValueExpr); is && slices.Contains(
					[]string{"Cause.Action", "Problem.Action", "AdvisedError.Advice"}, nameOf(n.Type)+"."+nameOf(field.Key)) {
					c.add(p.at(field.Value), false)
				}
			}
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				if nameOf(target) == "Action" && p.function.Name.Name != "wait" && p.function.Name.Name != "Do" &&
					p.pkg != "controllers" {
					c.add(p.at(assigned(n, i)), false)
				}
			}
		case *ast.FuncDecl:
			// Its results may be the second half of another action.
			if strings.HasSuffix(n.Name.Name, "Advice") && n.Name.Name != "Advice" {
				for _, value := range returned(p, 0) {
					c.add(value, false)
				}
			}
		}
	})
	return c
}

func (c *catalog) addCall(p place, call *ast.CallExpr) {
	if len(call.Args) != 1 {
		return // the action of a variant is assigned to Action
	}
	_, closure := call.Args[0].(*ast.FuncLit)
	switch name := nameOf(call.Fun); {
	case name == "Do" && !closure && !strings.HasPrefix(nameOf(call.Args[0]), "req"): // not sync.Once or http.Client
		c.add(p.at(call.Args[0]), false)
	case name == "Then":
		c.add(p.at(call.Args[0]), true)
	}
}

// add records each text that the expression can have.
func (c *catalog) add(p place, mayBeStatement bool) {
	for _, branch := range c.branches(p, map[ast.Node]bool{}) {
		text, where := c.text(branch), c.where(branch.node)
		switch {
		case text == computed && !mayBeStatement:
			c.opaque = append(c.opaque, where)
		case strings.Trim(text, computed+" .,;:") == "", mayBeStatement && statement.MatchString(text):
		case c.actions[text] == "" || where < c.actions[text]:
			c.actions[text] = where
		}
	}
}

// branches follows variables, calls and fields to the expressions that spell out a text.
func (c *catalog) branches(p place, seen map[ast.Node]bool) []place {
	if seen[p.node] {
		return nil
	}
	seen[p.node] = true
	var next []place
	switch n := p.node.(type) {
	case *ast.Ident:
		next = c.values(p, n.Name)
	case *ast.SelectorExpr:
		if n.Sel.Name == "Action" || n.Sel.Name == "Advice" {
			return nil // recorded where it was set
		}
		next = c.fields[n.Sel.Name]
	case *ast.CallExpr:
		next = c.results(p, result{n, 0})
	case result:
		next = c.results(p, n)
	}
	if next == nil {
		return []place{p}
	}
	var all []place
	for _, value := range next {
		all = append(all, c.branches(value, seen)...)
	}
	return all
}

// results returns what a call can return; nil if it builds a text, or is unknown.
func (c *catalog) results(p place, call result) []place {
	var all []place
	switch name := nameOf(call.Fun); name {
	case "Join", "Sprintf":
	case "Or", "Deref", "sentence":
		for _, arg := range call.Args {
			all = append(all, p.at(arg))
		}
	default:
		for _, callee := range append(c.values(p, name), p.at(call.Fun)) {
			for _, function := range lookUp(c.functions, callee) {
				all = append(all, returned(function, call.index)...)
			}
		}
	}
	return all
}

var (
	verb    = regexp.MustCompile(`%(\[\d\])?[a-z]`)
	several = regexp.MustCompile(`…+`)
)

// text spells out an expression, with constants filled in.
func (c *catalog) text(p place) string {
	switch n := p.node.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(n.Value); err == nil {
			return text
		}
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return several.ReplaceAllString(c.text(p.at(n.X))+c.text(p.at(n.Y)), computed)
		}
	case *ast.Ident:
		if found := lookUp(c.constants, p); len(found) == 1 && c.values(p, n.Name) == nil {
			return c.text(found[0])
		}
	case *ast.CallExpr:
		var args []string
		for _, arg := range n.Args {
			args = append(args, c.text(p.at(arg)))
		}
		switch nameOf(n.Fun) {
		case "Sprintf":
			return verb.ReplaceAllString(args[0], computed)
		case "Join":
			return strings.Join(args, ". ")
		}
	}
	return computed
}
