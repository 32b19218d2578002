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
var statement = regexp.MustCompile(
	`^(The|It|Its|This|That|They|First,|Until|Unless|No|A|Another|Space|etcd|Learner|Members|Do not|…,?|…\. Open connections) `)

// instruction matches a statement that ends in something to do.
var instruction = regexp.MustCompile(`[:;] (otherwise )?(set|delete|run|remove|raise) |must remove`)

// halves are the functions whose results continue another action with a different fix. So do all functions whose names
// end in Advice.
var halves = []string{"withoutTrust", "orRestore", "anotherLatch"}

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
				c.addAssignment(p.at(assigned(n, i)), target)
			}
		case *ast.FuncDecl:
			if name := n.Name.Name; strings.HasSuffix(name, "Advice") && name != "Advice" || slices.Contains(halves, name) {
				for _, value := range returned(p, 0) {
					c.add(value, false)
				}
			}
		}
	})
	return c
}

func (c *catalog) addAssignment(value place, target ast.Expr) {
	// These only copy an action that is recorded elsewhere.
	copies := value.pkg == "controllers" || slices.Contains([]string{"Do", "wait"}, value.function.Name.Name)
	switch field := nameOf(target); {
	case field == "Action" && !copies:
		c.add(value, false)
	case field == "Next" && value.pkg == "plan":
		c.add(value, true)
	}
}

func (c *catalog) addCall(p place, call *ast.CallExpr) {
	if len(call.Args) != 1 {
		return // the action of a variant is assigned to Action
	}
	_, closure := call.Args[0].(*ast.FuncLit)
	switch name := nameOf(call.Fun); {
	case name == "Do" && !closure && !strings.HasPrefix(nameOf(call.Args[0]), "req"): // not sync.Once or http.Client
		c.add(p.at(call.Args[0]), false)
	case name == "either": // each alternative is an action, wherever the sentence ends up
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
		case strings.Trim(text, computed+" .,;:") == "", mayBeStatement && statement.MatchString(text) && !instruction.MatchString(text):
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
		if n.Name == "nil" {
			return nil
		}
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
	case *ast.CompositeLit: // a list of alternatives
		for _, element := range n.Elts {
			next = append(next, p.at(element))
		}
	case *ast.IndexExpr:
		next = []place{p.at(n.X)}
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
	case "Or", "Deref", "sentence", "either", "append":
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
		switch fun, _ := n.Fun.(*ast.SelectorExpr); {
		case nameOf(n.Fun) == "Sprintf":
			return verb.ReplaceAllString(args[0], computed)
		case nameOf(n.Fun) == "Join" && (fun == nil || nameOf(fun.X) == "reasons"):
			return strings.Join(args, ". ")
		}
	}
	return computed
}
