//go:build integration

package sequences

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A sequence is a list of steps, each written as kind[:number][@moment]. The first three set the version and the
// snapshot count, and create the cluster. A step with a moment is put off until a later step reaches that moment.
// A step that does not apply does nothing, so any of the others can be left out.
type sequence []string

const creationSteps = 3

func (s sequence) String() string { return strings.Join(s, " ") }

func parseStep(step string) (kind string, n int, moment string) {
	step, moment, _ = strings.Cut(step, "@")
	kind, number, numbered := strings.Cut(step, ":")
	n, err := strconv.Atoi(number)
	if numbered && (err != nil || n < 0) {
		stop(invalid, "the step %q has an invalid number", step)
	}
	return kind, n, moment
}

// generate returns the sequence of a seed. Repeating a choice makes it more likely.
func generate(seed int) sequence {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(choices string) string {
		all := strings.Fields(choices)
		return strings.ReplaceAll(all[r.IntN(len(all))], "?", strconv.Itoa(r.IntN(maxVoters)))
	}
	first, counts := pick("100 929 929"), "100 100 929"
	if r.IntN(8) == 0 {
		large := pick("10000 1000000")
		first, counts = pick(first+" "+large+" "+large), "100 929 "+large
	}
	s := sequence{pick("minor:5 minor:6 minor:6 minor:7"), "count:" + first,
		pick("create:1 create:1 create:1 create:3 create:3 late:3 late:3 late:3 late:3 late:5")}
	for range 2 + r.IntN(2) {
		for range r.IntN(3) {
			s = append(s, pick("write:5 write:110 write:110 large:3 large:3 busy idle"))
		}
		if r.IntN(3) == 0 {
			s = append(s, "count:"+pick(counts))
		}
		change, moments := pick("add add add replace:? replace:? remove:?"), "added joined promoted promoted removed"
		if r.IntN(5) < 2 {
			change = pick("upgrade upgrade upgrade downgrade downgrade revert-upgrade revert-downgrade roll roll restore recover:?")
			moments = "rolling rolled"
		}
		if r.IntN(2) == 0 {
			s = append(s, pick("kill:? kill-twice:? kill-twice:? recreate:? recreate-kill:? outage")+"@"+pick(moments+" precaution precaution"))
		}
		s = append(s, change)
		if r.IntN(2) == 0 {
			s = append(s, pick("restart:? kill:? recreate:? lag:? transfer:? defragment:?"))
		}
	}
	managed := creationSteps
	if r.IntN(4) == 0 {
		managed += r.IntN(len(s) - creationSteps)
	}
	// One start can save a wrong snapshot, and only the next one reads it.
	return append(slices.Insert(s, managed, "manage"), "outage", "outage")
}

// shrink leaves out one step after another, as long as the sequence still fails.
func shrink(s sequence, fails func(sequence) bool) sequence {
	for i := len(s) - 1; i >= creationSteps; i-- {
		if shorter := slices.Delete(slices.Clone(s), i, i+1); s[i] != "manage" && fails(shorter) {
			s = shorter
		}
	}
	return s
}

type outcome string

const (
	passed        outcome = "passed"
	staleVoters   outcome = "stale voters"
	differentData outcome = "different data"
	crashed       outcome = "crashed"
	timedOut      outcome = "timed out"
	invalid       outcome = "could not be played"
	// lostRemoval is for the last member of two, if it no longer knows that the other's removal was committed.
	lostRemoval outcome = "lost removal"
	// staleBefore is for a member that had stale voters before the step manage, which no precaution can prevent.
	staleBefore outcome = "stale before manage"
)

type result struct {
	outcome outcome
	detail  string
	// played ends with the step that failed, and minors has the versions that ran, such as "3.5+3.6".
	played sequence
	minors string
}

func (r result) String() string {
	return fmt.Sprintf("%s on %s: -sequence='%s' %s", r.outcome, r.minors, r.played, r.detail)
}

// stop ends a sequence as t.Fatal ends a test. The test continues, because it counts and shrinks failures.
func stop(o outcome, format string, args ...any) {
	panic(result{outcome: o, detail: fmt.Sprintf(format, args...)})
}

func must(err error) {
	if err != nil {
		stop(invalid, "%v", err)
	}
}
