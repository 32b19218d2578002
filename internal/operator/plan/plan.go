// Package plan decides what to do next with a cluster. It is pure: ordered rules look at one observation
// (state.Cluster) and yield a Decision. Its files are storeys, each of which uses only those below:
//
//	plan.go    the rules in their order, and the walk over them
//	rule_*.go  the rules by theme; no other file names them
//	way_*.go   how something is done that several rules do: start, restart, remove a member
//	walk.go    what rules and ways can say: do this step, wait for that
//	fact_*.go  what is true of the cluster
//	step*.go   what can be done, as plain data: to members (step.go), to data, and what is kept around both
//
// To add a rule: write a function that takes a *walk, put it at its place in rules, and describe it in a table test.
package plan

import (
	"github.com/quorate/quorate/internal/cluster/state"
)

// Next decides. It depends on nothing but the observation.
func Next(c *state.Cluster) Decision {
	considered := *c
	considered.Findings = map[any]any{}
	w := &walk{c: &considered}
	for _, r := range rules {
		w.rule = r.name
		r.look(w)
		if w.ended {
			break
		}
	}
	w.finish()
	return w.d
}

// rules in their order, which is the policy. One that waits forbids classes of steps to those below, but does not end
// the walk, so that a member that is not running can always be started again. What Kubernetes may refuse for long, a
// Pod, comes after what it does not have to accept; and that of a learner after those of voters.
var rules = []rule{
	// May this cluster be touched at all?
	{"deleting", deleting},              // Kubernetes collects what it owns
	{"paused", paused},                  // a person works on it
	{"stray volumes", strayVolumes},     // an ephemeral cluster would take over data that was promised to be kept
	{"ownership", ownership},            // objects of its names belong to something else, or cannot be read
	{"invalid spec", invalidSpec},       // no member is made from it
	{"change of TLS", tlsModeChanged},   // the data names peers by URLs that would be others
	{"keep services and records", keep}, // harmless, and the seals must never wait
	{"volume growth", volumeGrowth},     // a full volume may be what everything else waits for

	// Is something under way that must not be disturbed, or has the cluster yet to begin?
	{"operation in flight", operationInFlight}, // a member that defragments does not answer, and must not be missed
	{"labels of Pods", podMetadata},            // disturbs nobody
	{"certificates", certificates},             // without them no member starts
	{"recovery", recovery},                     // a new cluster takes the place of a lost one: nothing else acts
	{"restore", restore},                       // a new cluster begins with data, or other data replaces what is there
	{"bootstrap", bootstrap},                   // before a first quorum there is nothing to look after

	// Is etcd's membership the one that the operator knows?
	{"wrong cluster ID", wrongClusterID},      // the data on a volume is another cluster's
	{"unmanaged member", unmanagedMember},     // somebody else changes the membership
	{"authentication required", authRequired}, // no change of the membership would succeed
	{"outliving containers", outliving},       // an interruption is not over yet
	{"finish removal", finishRemoval},         // what was begun ends first
	{"rebound volumes", reboundVolumes},       // a copy of the data may be older than what was acknowledged
	{"hibernate", hibernate},                  // while it sleeps nothing is repaired
	{"data lost for good", dataLostForGood},   // a majority cannot come back: a person decides
	{"no majority", noMajority},               // a majority may come back: no change of the membership until then
	{"untrusting members", untrusting},        // nobody can connect to them before they restart

	// What endangers data or writes, before what is merely wanted.
	{"alarms", alarms},                                   // somebody's data is corrupt: nobody is removed on a guess
	{"no space", noSpace},                                // etcd accepts no writes
	{"downgrade", downgrade},                             // while it is enabled nobody can join, so it is cancelled first
	{"replace lost member", replaceLost},                 // one more failure could cost the majority
	{"requests that cannot be met", unmetRequests},       // a person waits for an answer
	{"leader on a cordoned node", leaderOffCordonedNode}, // an eviction is near, and would cost an election
	{"learner in flight", learnerInFlight},               // one change of the membership at a time
	{"missing Pod", missingPod},                          // a voter that does not run helps nobody
	{"Pod of a learner", learnerPod},
	{"hung members", hungMembers}, // needs no quorum

	// What the spec asks for, from what takes least.
	{"version edit", versionEdit},        // says what an upgrade or downgrade waits for
	{"quota edit", quotaEdit},            // says why a quota would stop all writes
	{"resize", resize},                   // cpu and memory, without a restart
	{"change members", changeMembers},    // restarts, one at a time
	{"scale up", scaleUp},                // more voters first, so that a failure costs less
	{"add before a move", addBeforeMove}, // nobody is missed while a member moves
	{"scale down", scaleDown},            // last, because it takes redundancy away

	// What can wait until all is well.
	{"clean up", cleanUp},                 // volumes of removed members, once nobody can need them
	{"defragmentation", defragmentation},  // never urgent
	{"kept evidence", keptEvidence},       // a person may want to look at it
	{"kept rebound volumes", keptRebound}, // only their owner deletes them
	{"preferred leader", preferredLeader}, // a wish
	{"spread", spread},                    // a hint
	{"growing history", growingHistory},   // a warning long before writes stop
	{"pull secrets", pullSecrets},         // a warning for the day of a recovery
	{"log room", logRoom},                 // a warning that holds up nothing
}

// rule looks at the cluster and adds to the decision.
type rule struct {
	name string
	look func(*walk)
}

// Rules are the names of all rules, in their order.
func Rules() []string {
	names := make([]string, 0, len(rules))
	for _, r := range rules {
		names = append(names, r.name)
	}
	return names
}

// finish adds what follows from all that the rules have said: first of all the disruption budget, which protects more
// voters when one of them announced that a member is about to stop or to be promoted (walk.announce, walk.promoting).
func (w *walk) finish() {
	w.rule = "disruption budget"
	w.budget()
	w.rule = "deadline" // not in the list, because it applies even when a rule ended the walk
	deadline(w)
	if again := w.c.Etcd.ListenAgain; again > 0 {
		w.wakeAfter(again)
	}
	if w.d.Step == nil && len(w.d.Blocked) > 0 {
		w.d.Activity = w.d.Blocked[0].Reason
	}
}
