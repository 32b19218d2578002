package sim

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The generator counts reconciles, calls and watch events, because a number is easy to draw. A stored schedule names
// the moment that it means instead, so that one more write or step in the operator does not move its faults. This file
// plays both forms, and finds the name for each count.

// The keys of the arguments that count.
const (
	reconcileCount = "times"
	callCount      = "calls from now"
)

// counts reports whether the argument is a number of reconciles, calls or watch events.
func (a argumentValue) counts() bool {
	_, err := strconv.Atoi(a.value)
	return a.key == reconcileCount || a.key == callCount || strings.HasSuffix(a.key, " cache") && err == nil
}

// moment is the nth occurrence of a state, a call or a change: "step Promote #2". A wait may add seconds: "Ready + 5s".
type moment struct {
	name         string
	nth, seconds int
}

var momentSyntax = regexp.MustCompile(`^(.*?)(?: #(\d+))?(?: \+ (\d+)s)?$`)

func parseMoment(text string) moment {
	parts := momentSyntax.FindStringSubmatch(text)
	nth, _ := strconv.Atoi(parts[2])
	seconds, _ := strconv.Atoi(parts[3])
	return moment{parts[1], max(nth, 1), seconds}
}

func (m moment) String() string {
	text := m.name
	if m.nth > 1 {
		text += fmt.Sprintf(" #%d", m.nth)
	}
	if m.seconds > 0 {
		text += fmt.Sprintf(" + %ds", m.seconds)
	}
	return text
}

// generatedSuffix matches member IDs, hashes and URLs, which change for unrelated reasons.
var generatedSuffix = regexp.MustCompile(`[ -]([0-9a-f]{8,}|0http).*| +$`)

// lastMoment names the last of a list of calls or changed objects.
func lastMoment(names []string) moment {
	m := moment{name: generatedSuffix.ReplaceAllString(names[len(names)-1], "")}
	for _, name := range names {
		if strings.HasPrefix(name, m.name) {
			m.nth++
		}
	}
	return m
}

// aim sets the call at which a fault happens: the one that "on" names, or one of the next (up to most) that match f.at.
func aim(r *draws, w *world, f fault, most int) fault {
	if on, given := r.optional("on"); given {
		m := parseMoment(on)
		f.at, f.in = m.name, m.nth
	} else {
		f.in = number(r, callCount, 1, most)
	}
	reached, first := r.expectMoment(), len(w.calls)
	f.happened = func() { reached("on", lastMoment(w.calls[first:]).String()) }
	return f
}

// advanceCache leaves the cache of a kind "stale", makes it "current", or advances it to a change of the named object.
func advanceCache(r *draws, c *cache, kind string, most int) {
	var changed []string
	for _, ch := range c.store.history[kind][c.seen[kind]:] {
		changed = append(changed, ch.ref.name)
	}
	key := kind + " cache"
	target := r.take(key, func(string) bool { return true }, func() string { return fmt.Sprint(r.random.Int64N(int64(most) + 1)) })
	n, reached := changesUpTo(target, changed), r.expectMoment()
	switch c.advance(kind, n); {
	case n >= len(changed):
		reached(key, "current")
	case n == 0:
		reached(key, "stale")
	case n > 0:
		reached(key, lastMoment(changed[:n]).String())
	}
}

// changesUpTo returns how many changes lead to the target of advanceCache, or -1 if they do not include it.
func changesUpTo(target string, changed []string) int {
	if n, is := map[string]int{"stale": 0, "current": math.MaxInt}[target]; is {
		return n
	}
	if n, err := strconv.Atoi(target); err == nil {
		return n
	}
	for n := 1; n <= len(changed); n++ {
		if lastMoment(changed[:n]).String() == target {
			return n
		}
	}
	return -1
}

// period repeats a round, which is a reconcile and a second, for as long as the schedule says.
type period func(round func())

// workFor lets the operator reconcile and a client write.
func (w *world) workFor(p period) { p(func() { w.steps(1) }) }

const (
	// maxRounds is how long a period waits for its state.
	maxRounds = 150
	// spareRounds are added to the period in which a schedule fails, so that it may fail later.
	spareRounds = 10
)

func drawPeriod(r *draws, w *world, least, most int) period {
	return periodOf(r, w, func() int { return number(r, reconcileCount, least, most) })
}

// periodOf lasts "until" a state, "for" some seconds, or else for the rounds that it draws.
func periodOf(r *draws, w *world, draw func() int) period {
	var end moment
	if state, given := r.optional("until"); given {
		end = parseMoment(state)
	} else if duration, given := r.optional("for"); given {
		end = parseMoment(" + " + duration)
	} else {
		end.seconds = draw()
	}
	reached := r.expectMoment()
	return func(round func()) {
		h := newStateHistory(w, r.replayed)
		for h.entered[end.name] < end.nth && end.name != "" && !w.failed() {
			if h.rounds == maxRounds {
				return
			}
			h.record(round)
		}
		for i := 0; i < end.seconds && !w.failed(); i++ {
			h.record(round)
		}
		reached(h.argument())
	}
}

// stateHistory counts how often the cluster entered each state during a period.
type stateHistory struct {
	world *world
	// enabled is false in generated schedules, which need no names and are faster without them.
	enabled bool
	rounds  int
	steps   map[string]int
	states  []string
	entered map[string]int
	// now is the state that was entered last, and the time since.
	now moment
}

func newStateHistory(w *world, enabled bool) *stateHistory {
	h := &stateHistory{world: w, enabled: enabled, entered: map[string]int{}}
	if enabled {
		h.steps = w.doneSteps()
	}
	return h
}

func (h *stateHistory) record(round func()) {
	round()
	h.rounds++
	if h.now.seconds++; !h.enabled {
		return
	}
	var entered []moment
	states := h.readStates()
	for _, name := range states {
		if !slices.Contains(h.states, name) {
			h.entered[name]++
			entered = append(entered, moment{name: name, nth: h.entered[name]})
		}
	}
	if h.states = states; len(entered) > 0 {
		h.now = slices.MinFunc(entered, func(a, b moment) int { return cmp.Compare(a.nth, b.nth) })
	}
}

// readStates returns "Ready" or the reason of that condition, and "step T" for each step since the last call. Reasons
// and step types are released interfaces, so they do not change.
func (h *stateHistory) readStates() (states []string) {
	if c := h.world.cluster(); c != nil {
		switch ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); {
		case ready == nil || ready.ObservedGeneration != c.Generation:
		case meta.IsStatusConditionTrue(c.Status.Conditions, ready.Type):
			states = append(states, ready.Type)
		case ready.Reason == v1alpha1.ReasonQuorumLost: // Progressing has the cause
			states = append(states, "reason "+h.world.conditionReason(v1alpha1.ConditionProgressing))
		default:
			states = append(states, "reason "+ready.Reason)
		}
	}
	steps := h.world.doneSteps()
	for _, step := range slices.Sorted(maps.Keys(steps)) {
		if steps[step] > h.steps[step] {
			states = append(states, "step "+step)
		}
	}
	h.steps = steps
	return states
}

// argument is how a stored schedule asks for the period that has just ended.
func (h *stateHistory) argument() (key, value string) {
	switch {
	case h.world.failed():
		return "for", fmt.Sprintf("%ds", h.rounds+spareRounds)
	case h.now.name == "":
		return "for", fmt.Sprintf("%ds", h.rounds)
	}
	return "until", h.now.String()
}
