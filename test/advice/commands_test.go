package advice

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// commandWords are the plain words that a command may have. Any other is taken for the rest of the sentence.
var commandWords = strings.Fields(`kubectl annotate apply create delete describe drain edit exec get label logs patch
	rollout scale taint uncordon
	certificaterequest configmap deployment etcdarchive etcdbackup etcduser etcdusers events job node nodes pod pods
	pdb poddisruptionbudget pv pvc resourcequota secret service storageclass volumeattachments
	quorate adopt archive backup certificates check compact ctl explain hibernate list pause recover renew replace report
	restart restore resume status top undelete wake`)

var (
	// notProse is what a command holds besides plain words: quoted text, flags with their values, and passed arguments.
	notProse  = regexp.MustCompile(`'[^']*'| -- .*| (-[a-z]|--source|--leased-keys) \S+`)
	plainWord = regexp.MustCompile(`^[a-z']+$`)
	// named matches a command that has its namespace, or needs none. The last alternative is filled in as a whole.
	named = regexp.MustCompile(` (-n|--namespace) %| (--all-namespaces|-A)\b| (nodes?|pv|storageclass|volumeattachments)\b|` +
		`^kubectl (quorate (explain|check)|apply)\b|^kubectl (-n )?%s$`)
	// unnamedCluster matches a plugin command whose first argument is missing.
	unnamedCluster = regexp.MustCompile(`^kubectl quorate [a-z-]+ -[n-]`)
	// argumentInProse matches a command that is an action's argument, and that more words follow.
	argumentInProse = regexp.MustCompile(`\b(run|with) %(\[\d\])?s (instead|to|and|or|if|first|shows)\b`)
)

// TestCommands_CanBePasted reads every text of the operator and the views that has a command, so also all actions.
func TestCommands_CanBePasted(t *testing.T) {
	count := 0
	for _, dir := range []string{"controllers", "internal/cluster", "internal/operator", "internal/archive", "internal/plugin/view"} {
		eachFile(t, dir, false, func(path string, source []byte) {
			if path == "internal/cluster/reasons/command.go" || strings.Contains(path, "/viewtest/") {
				return
			}
			for _, text := range texts(t, path, source) {
				count += len(reasons.SplitCommands(text)) / 2
				for _, fault := range commandFaults(text) {
					t.Errorf("%s: %s", path, fault)
				}
			}
		})
	}
	if count < 80 {
		t.Errorf("only %d commands were found", count)
	}
}

func TestCommands_FaultsAreFound(t *testing.T) {
	for _, text := range []string{
		"kubectl quorate report collects both", "kubectl -n %s logs %s shows the errors", "kubectl delete pod %s",
		"kubectl quorate replace -n %s", "run %s instead",
	} {
		if len(commandFaults(text)) == 0 {
			t.Errorf("%q passes", text)
		}
	}
}

func commandFaults(text string) (faults []string) {
	if found := argumentInProse.FindString(text); found != "" {
		faults = append(faults, "punctuation must follow the command in "+strconv.Quote(found))
	}
	parts := reasons.SplitCommands(anyTarget.Complete(text))
	for i := 1; i < len(parts); i += 2 {
		command := parts[i][strings.Index(parts[i], "kubectl"):] // without the head of a loop
		for word := range strings.FieldsSeq(notProse.ReplaceAllString(command, " ")) {
			if plainWord.MatchString(word) && !slices.Contains(commandWords, word) {
				faults = append(faults, "end the command before "+word+", or add that to commandWords: "+command)
			}
		}
		if !named.MatchString(command) || unnamedCluster.MatchString(command) {
			faults = append(faults, "the cluster or the namespace is missing: "+command)
		}
	}
	return faults
}

// texts returns a file's strings. A concatenation is one text, with %s for each part that is not a literal.
func texts(t *testing.T, path string, source []byte) (all []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var visit func(ast.Node) bool
	var join func(ast.Expr) string
	join = func(e ast.Expr) string {
		if sum, is := e.(*ast.BinaryExpr); is && sum.Op == token.ADD {
			return join(sum.X) + join(sum.Y)
		}
		if literal, is := e.(*ast.BasicLit); is {
			text, _ := strconv.Unquote(literal.Value) // a number is no text
			return text
		}
		ast.Inspect(e, visit)
		return "%s"
	}
	visit = func(node ast.Node) bool {
		sum, isBinary := node.(*ast.BinaryExpr)
		if _, isLiteral := node.(*ast.BasicLit); isLiteral || (isBinary && sum.Op == token.ADD) {
			text := join(node.(ast.Expr))
			all = append(all, text)
			return false
		}
		return true
	}
	ast.Inspect(file, visit)
	return all
}
