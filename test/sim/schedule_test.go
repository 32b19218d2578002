package sim

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// schedule is a list of actions with their arguments. The first ones set up the world and create the cluster.
type schedule struct {
	// comment says what the schedule is for.
	comment []string
	// failure is a regular expression for the first failure that the schedule's mutant must cause.
	failure string
	entries []entry
	// extraWrite is not stored. It plays the schedule with one more API write in each reconcile.
	extraWrite bool
}

// entry is one line of a schedule: "action: key=value; key=value".
type entry struct {
	action string
	args   []argumentValue
	// idle means that the action had no effect when it was recorded. Its line starts with idleMark.
	idle bool
}

type argumentValue struct{ key, value string }

const (
	idleMark    = "? "
	failureMark = "fails with: "
)

func (e entry) String() string {
	line, separator := e.action, ": "
	if e.idle {
		line = idleMark + line
	}
	for _, a := range e.args {
		line, separator = line+separator+a.key+"="+a.value, "; "
	}
	return line
}

func (s schedule) String() string {
	var b strings.Builder
	for _, line := range s.comment {
		fmt.Fprintln(&b, "#", line)
	}
	if s.failure != "" {
		fmt.Fprintln(&b, failureMark+s.failure)
	}
	for _, e := range s.entries {
		fmt.Fprintln(&b, e)
	}
	return b.String()
}

func parseEntry(line string) (entry, error) {
	var e entry
	line, e.idle = strings.CutPrefix(line, idleMark)
	action, args, hasArgs := strings.Cut(line, ": ")
	if e.action = action; !hasArgs {
		return e, nil
	}
	for arg := range strings.SplitSeq(args, "; ") {
		key, value, found := strings.Cut(arg, "=")
		if !found {
			return e, fmt.Errorf("the argument %q of %q is not key=value", arg, action)
		}
		e.args = append(e.args, argumentValue{key, value})
	}
	return e, nil
}

func parseSchedule(text string) (schedule, error) {
	var s schedule
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if comment, is := strings.CutPrefix(line, "#"); is {
			s.comment = append(s.comment, strings.TrimSpace(comment))
		} else if failure, is := strings.CutPrefix(line, failureMark); is {
			s.failure = failure
		} else if line != "" {
			e, err := parseEntry(line)
			if err != nil {
				return s, err
			}
			s.entries = append(s.entries, e)
		}
	}
	return s, nil
}

func readSchedule(t *testing.T, file string) schedule {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseSchedule(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return s
}

// without returns the schedule without the entries from i up to, but not including, j.
func (s schedule) without(i, j int) schedule {
	s.entries = slices.Concat(s.entries[:i], s.entries[j:])
	return s
}
