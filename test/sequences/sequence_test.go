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

// generator tracks the size and the version, to draw steps that apply and to keep most clusters small and cheap.
type generator struct {
	*rand.Rand
	steps       sequence
	size, minor int
}

// draw appends one of the choices. Repeating one makes it more likely, "-" is no step, and "?" is any member.
func (g *generator) draw(choices string) string {
	all := strings.Fields(choices)
	step := strings.ReplaceAll(all[g.IntN(len(all))], "?", strconv.Itoa(g.IntN(maxVoters)))
	if step != "-" {
		g.steps = append(g.steps, step)
	}
	return step
}

func generate(seed int) sequence {
	g := generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0))}
	large := map[int]string{0: " count:10000", 1: " count:1000000"}[g.IntN(16)]
	_, g.minor, _ = parseStep(g.draw("minor:5 minor:6 minor:6 minor:7"))
	g.draw("count:100 count:929 count:929" + strings.Repeat(large, 6))
	_, g.size, _ = parseStep(g.draw("create:1 create:1 create:1 create:1 create:3 late:3 late:3"))
	for round := range 2 + g.IntN(2) {
		g.draw("- write:5 write:110 write:110 write:110 busy idle idle")
		g.draw("- large:3")
		g.draw("- - - count:100 count:100 count:929" + large)
		if g.IntN(5) < []int{4, 2, 3}[round] {
			g.changeMembers()
		} else {
			g.changeCluster()
		}
		g.draw("- - - - - - idle restart:? kill:? recreate:? lag:? transfer:? defragment:?")
	}
	managed := creationSteps
	if g.IntN(4) == 0 {
		managed += g.IntN(len(g.steps) - creationSteps)
	}
	// One start can save a wrong snapshot, and only the next one reads it.
	return append(slices.Insert(g.steps, managed, "manage"), "outage", "outage")
}

func (g *generator) changeMembers() {
	g.drawFault("precaution", "precaution", "added", "joined", "promoted", "promoted", "removed")
	step := g.draw(strings.Repeat("add ", max(1, 5-g.size)) + strings.Repeat("replace:? ", g.size) + strings.Repeat("remove:? ", g.size-1))
	kind, _, _ := parseStep(step)
	g.size += map[string]int{"add": 1, "remove": -1}[kind]
}

func (g *generator) changeCluster() {
	const up, down = " upgrade upgrade revert-upgrade", " downgrade downgrade revert-downgrade"
	g.drawFault("precaution", "rolling", "rolled")
	step := g.draw("roll restore recover:?" + map[int]string{5: up + up + " upgrade upgrade", 6: up + down + " roll", 7: down}[g.minor])
	g.minor += map[string]int{"upgrade": 1, "downgrade": -1}[step]
}

func (g *generator) drawFault(moments ...string) {
	if g.IntN(2) == 0 {
		g.draw("kill:? kill-twice:? kill-twice:? recreate:? recreate-kill:? outage")
		g.steps[len(g.steps)-1] += "@" + moments[g.IntN(len(moments))]
	}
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
	// knownLimit is for stale voters between a repair and the first snapshot, with a snapshot count above 10,000. That
	// snapshot needs all members, and a repair does not wait for it.
	knownLimit outcome = "known limit"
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
