package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/framework"
)

// Plan is all that will be done to one cluster.
type Plan struct {
	Name string
	// Seed decides what the clients ask.
	Seed  uint64
	Steps []Step
	// next draws the later steps of a Life.
	next func(now time.Duration) []Step
	// pace is the mean pause between two calls of a client, if it is not the usual one.
	pace time.Duration
	// preloaded says that the database is filled before the clients begin.
	preloaded bool
	// attachable gives the members and the archive volumes that move between nodes.
	attachable bool
}

// after returns the steps that follow those that have ended by that time; none at the end.
func (p Plan) after(now time.Duration) []Step {
	if p.next == nil {
		return nil
	}
	return p.next(now)
}

func (p Plan) storageClass() string {
	if p.attachable {
		return framework.AttachableClass
	}
	return framework.LocalClass
}

func (p Plan) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Plan %s, on StorageClass %s\n", p.Name, p.storageClass())
	for _, step := range p.Steps {
		var faults []string
		for _, f := range step.Faults {
			faults = append(faults, f.String())
		}
		fmt.Fprintf(&b, "  %-26s %s\n", step.title(), strings.Join(faults, "; "))
	}
	return b.String()
}

const (
	faultsPerStep = 2
	// longFault outlasts repair.after, and the time for which a condition may be untrue.
	longFault = 40 * time.Second
	// busyFault gives the operator time for several steps.
	busyFault = 15 * time.Second
)

// Draw plans a whole scenario, in which each step meets a fault and each kind of fault happens once.
func Draw(seed uint64) Plan {
	random := rand.New(rand.NewPCG(seed, 0))
	once := interleave(random, []Step{upgrade(etcd36), upgrade(etcd37)}, []Step{addUser()})
	steps := slices.Concat([]Step{createWithArchive()}, drawOperations(random, 0, once...), []Step{restore()})
	steps = withFaults(random, fault.Kinds(), steps)
	return Plan{Name: fmt.Sprint("seed-", seed), Seed: seed, Steps: steps, attachable: seed%2 == 1}
}

// withFaults spreads one fault of each kind over the steps, which must have room for them.
func withFaults(random *rand.Rand, kinds []fault.Kind, plain []Step) []Step {
	steps := slices.Clone(plain)
	for !deal(random, kinds, steps) {
		steps = slices.Clone(plain)
	}
	for _, step := range steps {
		schedule(random, step.Faults)
	}
	return steps
}

// deal gives each kind to a step, and reports whether all found one and no step stayed empty.
func deal(random *rand.Rand, kinds []fault.Kind, steps []Step) bool {
	for _, k := range random.Perm(len(kinds)) {
		order := random.Perm(len(steps))
		i := slices.IndexFunc(order, func(i int) bool { return steps[i].takes(kinds[k]) })
		if i < 0 {
			return false
		}
		steps[order[i]].Faults = append(steps[order[i]].Faults, fault.Fault{Kind: kinds[k]})
	}
	return !slices.ContainsFunc(steps, func(s Step) bool { return len(s.Faults) == 0 })
}

// takes keeps the budget for harm. A step begins with a whole cluster, and at most one member loses its data in it.
func (s Step) takes(kind fault.Kind) bool {
	switch {
	case kind.Is(s.spared), len(s.Faults) == faultsPerStep:
		return false
	case len(s.Faults) == 0:
		return true
	default:
		return !kind.Is(fault.Busy) && !share(kind, s.Faults[0].Kind, fault.Destroys)
	}
}

func share(a, b fault.Kind, trait fault.Trait) bool { return a.Is(trait) && b.Is(trait) }

// schedule draws targets and times. Two faults that can overlap do so every other time.
func schedule(random *rand.Rand, faults []fault.Fault) {
	upTo := func(seconds int) time.Duration { return time.Duration(random.IntN(10*seconds)) * time.Second / 10 }
	roles := []fault.Role{fault.Leader, fault.Leader, fault.Follower, fault.Newest}
	for i := range faults {
		f := &faults[i]
		f.Target, f.Start = roles[random.IntN(len(roles))], upTo(4)
		switch {
		case f.Kind.Is(fault.Instant):
		case f.Kind.Is(fault.Busy):
			f.Start, f.Length = 0, busyFault
		case random.IntN(10) == 0:
			f.Length = longFault
		default:
			f.Length = 3*time.Second + upTo(7)
		}
		if i == 0 {
			continue
		}
		before := faults[i-1]
		f.Start += before.Start
		if share(f.Kind, before.Kind, fault.Machine) || share(f.Kind, before.Kind, fault.Control) || random.IntN(2) == 0 {
			f.Start += before.Length
		}
	}
}
