package plan_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// expectation is how a table states a problem. Only the reason is required, and what is left out is not checked:
//
//	Reason of MEMBER about SUBJECT as CAUSE with action blocking CLASS+CLASS: data | data
//
// CAUSE is the reason of the cause's row. The data is what the text must contain, in order: names, figures, fields and
// commands. Never state wording here, because checkWording covers it.
var expectation = regexp.MustCompile(
	`^(\w+)(?: of (\S+))?(?: about (.+?))?(?: as (\w+))?(?: with (action))?(?: blocking (\S+))?(?:: (.*))?$`)

// clauses are the words that introduce the expectation's fields, in the order of fieldsOf.
var clauses = []string{"", " of ", " about ", " as ", " with ", " blocking "}

// fieldsOf returns the problem's value for each of the clauses.
func fieldsOf(p reasons.Problem) []string {
	var cause, action string
	if p.Cause != nil {
		cause = p.Cause.Reason
	}
	if p.Advice() != reasons.NoAction {
		action = "action"
	}
	return []string{p.Reason, p.Member, p.Subject, cause, action, classNames(p.Blocks)}
}

// described is the problem as an expectation with all of its fields, and its whole text.
func described(p reasons.Problem) string {
	var head strings.Builder
	for i, field := range fieldsOf(p) {
		if field != "" {
			head.WriteString(clauses[i] + field)
		}
	}
	return head.String() + ": " + p.Text()
}

func heard(problems reasons.Problems) []string {
	var list []string
	for _, p := range problems {
		list = append(list, described(p))
	}
	return list
}

// meets reports whether the problem is as expected. Nothing meets a malformed expectation.
func meets(p reasons.Problem, want string) bool {
	stated := expectation.FindStringSubmatch(want)
	if stated == nil {
		return false
	}
	for i, got := range fieldsOf(p) {
		if field := stated[i+1]; field != "" && field != got {
			return false
		}
	}
	return containsInOrder(p.Text(), strings.Split(stated[len(stated)-1], " | "))
}

// problemsDiffer says how the problems differ from the expectations; empty if they do not.
func problemsDiffer(want []string, got reasons.Problems) string {
	if len(want) != len(got) {
		return fmt.Sprintf("%d entries, want %d", len(got), len(want))
	}
	for i := range want {
		if !meets(got[i], want[i]) {
			return fmt.Sprintf("entry %d differs", i+1)
		}
	}
	return ""
}

func containsInOrder(text string, parts []string) bool {
	for _, part := range parts {
		var found bool
		if _, text, found = strings.Cut(text, part); !found {
			return false
		}
	}
	return true
}

func TestExpectation_ChecksWhatItStates(t *testing.T) {
	p := reasons.MemberHung.With("x").Of("demo-1").About("a, b").Do(reasons.DeleteData).ShownAs("Shown", "8Gi is less than 16Gi")
	p.Blocks = 1
	for want, met := range map[string]bool{
		"Shown":            true,
		"Shown about a, b": true,
		"Shown of demo-1 about a, b as MemberHung with action blocking membership: 8Gi | 16Gi": true,

		"Other":                     false,
		"Shown of demo-2":           false,
		"Shown about a":             false,
		"Shown as Shown":            false,
		"Shown blocking everything": false,
		"Shown: 16Gi | 8Gi":         false,
		"Shown for demo-1":          false,
	} {
		if meets(p, want) != met {
			t.Errorf("%q meets %q: want %t", described(p), want, met)
		}
	}
	if meets(reasons.Note("Shown", "text"), "Shown with action") {
		t.Error("a problem without an action meets an expectation with one")
	}
}

// classNames lists the classes of steps in a set, by their names in the code.
func classNames(set planner.Class) string {
	if set == planner.Everything {
		return "everything"
	}
	var list []string
	for _, c := range []struct {
		class planner.Class
		name  string
	}{
		{planner.Membership, "membership"}, {planner.Creation, "creation"}, {planner.Revival, "revival"},
		{planner.Cleanup, "cleanup"}, {planner.CARotation, "caRotation"}, {planner.Leadership, "leadership"},
	} {
		if set&c.class != 0 {
			list = append(list, c.name)
		}
	}
	return strings.Join(list, "+")
}
