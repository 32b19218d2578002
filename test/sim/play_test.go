package sim

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
)

// player performs actions in a new world, and records them.
type player struct {
	*world
	random  *rand.Rand
	actions []action
	played  []played
	// skipped says which entries could not be performed, and why.
	skipped  []string
	replayed bool
}

// played is an entry as it was given, and its outcome. An interruption draws its arguments only when it happens.
type played struct {
	given entry
	draws *draws
	idle  bool
}

// play runs the script, ends the faults, and requires the cluster to converge. It stops at the first failure.
//
// Keys and certificates come from a fixed random stream, so that the same actions always give the same objects. That
// stream is global: the test must not be parallel, and workers are processes.
func play(t *testing.T, seed uint64, script func(*player)) (p *player) {
	t.Helper()
	cryptotest.SetGlobalRandom(t, 1)
	w := newWorld(4)
	w.tls, w.statuses, w.claims = plainText(), newStatuses(), newClaims()
	p = &player{world: w, random: rand.New(rand.NewPCG(seed, 0)), actions: allActions(w)}
	defer func() {
		if r := recover(); r != nil {
			w.fail(panicked, r, debug.Stack())
		}
	}()
	defer w.endGoroutines()
	if script(p); !w.failed() && w.cluster() != nil {
		w.converge()
	}
	w.reportBrokenClaim()
	w.countSteps()
	return p
}

const panicked = "panic: %v\n%s"

// replay plays a stored schedule. What no longer fits is skipped or drawn again, and misfits reports it.
func replay(t *testing.T, s schedule) *player {
	t.Helper()
	return play(t, 0, func(p *player) {
		p.replayed, p.extraWrite = true, s.extraWrite
		for _, e := range s.entries {
			p.perform(e)
		}
	})
}

func (p *player) perform(e entry) {
	if p.failed() {
		return
	}
	i := slices.IndexFunc(p.actions, func(a action) bool { return a.name == e.action })
	if i < 0 {
		p.skipped = append(p.skipped, fmt.Sprintf("%q: there is no such action", e))
		return
	}
	if why := p.prevents(p.actions[i]); why != "" {
		p.skipped = append(p.skipped, fmt.Sprintf("%q cannot apply: %s", e, why))
		return
	}
	r := &draws{random: p.random, given: slices.Clone(e.args), moments: map[int]*argumentValue{}, replayed: p.replayed}
	p.played = append(p.played, played{given: e, draws: r})
	p.log("> %s", e.action)
	before := p.progress()
	p.claims.during(e.action, func() { p.actions[i].do(r) })
	if p.progress() == before {
		p.played[len(p.played)-1].idle = true
	} else {
		p.seen.actions[e.action]++
	}
	p.check()
}

// progress changes with every action that has an effect.
func (w *world) progress() string {
	return fmt.Sprintf("%v %p", []any{len(w.trace), w.now, w.store.version, len(w.faults), w.puts, w.reconciles}, w.operators[0])
}

// recorded is the schedule as it was played.
func (p *player) recorded(comment ...string) schedule {
	s := schedule{comment: comment}
	for _, e := range p.played {
		s.entries = append(s.entries, entry{e.given.action, e.draws.used, e.idle})
	}
	return s
}

// named is a replayed schedule as it is stored: it names the moments that it has counted.
func (p *player) named(comment ...string) schedule {
	s := p.recorded(comment...)
	for i, e := range p.played {
		s.entries[i].args, _ = e.draws.named()
	}
	return s
}

// misfits lists how the run differed from the stored schedule.
func (p *player) misfits() []string {
	list := slices.Clone(p.skipped)
	for _, e := range p.played {
		switch _, missed := e.draws.named(); {
		case len(missed) > 0:
			list = append(list, fmt.Sprintf("%q never reaches %v", e.given, missed))
		case len(e.draws.missing) > 0:
			list = append(list, fmt.Sprintf("%q has no valid value for %q", e.given, e.draws.missing))
		case len(e.draws.given) > 0:
			list = append(list, fmt.Sprintf("%q does not use %v", e.given, e.draws.given))
		case e.idle && !e.given.idle:
			list = append(list, fmt.Sprintf("%q has no effect", e.given))
		}
	}
	if p.cluster() == nil {
		list = append(list, "no action creates a cluster")
	}
	return list
}

// report is the failures, and the trace that led to them.
func (w *world) report() string {
	return strings.Join(w.failures, "\n") + "\n\ntrace:\n" + strings.Join(w.trace, "\n")
}

// shrink removes actions from a schedule for as long as what remains is still wanted, and at most attempts times.
func shrink(t *testing.T, p *player, attempts int, wanted func(*player) bool) *player {
	t.Helper()
	try := func(s schedule) bool {
		attempts--
		shorter := replay(t, s)
		if shorter.cluster() == nil || !wanted(shorter) {
			return false
		}
		p = shorter
		return true
	}
	if s := p.recorded(); attempts > 0 {
		try(schedule{entries: slices.DeleteFunc(s.entries, func(e entry) bool { return e.idle })})
	}
	for size := len(p.played) / 2; size > 0; size /= 2 {
		for end := len(p.played); end > 0 && attempts > 0; end = min(end-size, len(p.played)) {
			try(p.recorded().without(max(0, end-size), end))
		}
	}
	return p
}
