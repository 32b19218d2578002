package scenario

import (
	"strings"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
)

// slowPace keeps the history of a cluster that waits for minutes small, and lets several clusters share a machine.
const slowPace = time.Second

// unhealedFaults have the deadlines that the operator promises, plus a minute or two for Kubernetes to notice.
func unhealedFaults() []fault.Fault {
	return []fault.Fault{
		// The liveness probe fails for 80 s, and then the termination grace period passes.
		{Kind: fault.ProcessFrozen, Target: fault.Leader, Length: 3 * time.Minute},
		// The node becomes NotReady, repair.after passes, and a replacement that stalls is reported five minutes later.
		{Kind: fault.NodeGone, Target: fault.Follower, Length: 7 * time.Minute},
		// The operator asks for help after five minutes without progress.
		{Kind: fault.PodStuck, Target: fault.Follower, Length: 6 * time.Minute},
		{Kind: fault.DiskStuck, Target: fault.Follower, Length: 7 * time.Minute},
		// A slow member is avoided after 20 s, or after two minutes if only its round trips show it.
		{Kind: fault.DiskSlow, Target: fault.Leader, Length: 2 * time.Minute},
		{Kind: fault.CPUThrottled, Target: fault.Leader, Length: 3 * time.Minute},
		{Kind: fault.LinkLossy, Target: fault.Follower, Length: 5 * time.Minute},
		// A restore may fail for two minutes, counted from the end of its first attempt.
		{Kind: fault.BucketDown, Length: 7 * time.Minute},
		// A registry gets ten minutes to come back.
		{Kind: fault.RegistryDown, Length: 11 * time.Minute},
	}
}

// Unhealed has a plan for each fault that no one heals, on a new cluster.
func Unhealed() []Plan {
	var plans []Plan
	for _, f := range unhealedFaults() {
		plans = append(plans, Plan{Name: nameOf(f.Kind), Steps: []Step{create(etcd36), serve().with(f)}, pace: slowPace})
	}
	return plans
}

// Rounds groups plans that can run at the same time. A plan with a fault that other clusters would feel runs alone.
func Rounds(plans []Plan) [][]Plan {
	rounds := [][]Plan{nil}
	for _, p := range plans {
		if p.has(fault.Machine | fault.Control) {
			rounds = append(rounds, []Plan{p})
		} else {
			rounds[0] = append(rounds[0], p)
		}
	}
	return rounds
}

func (p Plan) has(traits fault.Trait) bool {
	for _, step := range p.Steps {
		for _, f := range step.Faults {
			if f.Kind.Is(traits) {
				return true
			}
		}
	}
	return false
}

func nameOf(kind fault.Kind) string { return strings.ReplaceAll(strings.ToLower(kind.Name), " ", "-") }
