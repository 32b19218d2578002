package reasons

import (
	"fmt"
	"strings"
)

// Action is something that a status asks the user to do. Only this package can create one, so its tables have them
// all: the default of a reason is in its row, and the others are in actions_*.go. test/advice fails unless a test
// follows each of them.
//
// An action that begins in lower case is a part of another.
type Action struct{ text string }

// NoAction means that there is nothing to do.
var NoAction Action

// action declares an action. The text is a format for With.
func action(text string) Action { return Action{text} }

// With fills in the names and values. An argument may be another action.
func (a Action) With(args ...any) Action { return Action{fmt.Sprintf(a.text, args...)} }

// And continues with another action as the next sentence.
func (a Action) And(next Action) Action { return Action{Join(a.text, next.text)} }

func (a Action) String() string { return a.text }

// Equal lets go-cmp compare whatever holds an action.
func (a Action) Equal(b Action) bool { return a == b }

// Either is a sentence that offers one or more alternatives.
func Either(alternatives ...Action) Action {
	texts := make([]string, len(alternatives))
	for i, a := range alternatives {
		texts[i] = a.text
	}
	text := strings.Join(texts, ", or ")
	return Action{strings.ToUpper(text[:1]) + text[1:]}
}
