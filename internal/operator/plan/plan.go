// Package plan decides what to do next with a cluster. It is pure: ordered rules examine one observation
// (state.Cluster) and produce a Decision. Files are named after their feature, and end in their layer. Each layer uses
// only those below it:
//
//	plan.go       the rules and checks in their order
//	*_rule.go     the rules; only plan.go names them
//	*_actions.go  procedures that rules call: start, restart or remove a member
//	planner.go    what rules and actions can do: propose a step, report a problem
//	*_check.go    the checks, which only report warnings and notes; only plan.go names them
//	*_facts.go    what is true of the cluster
//	decision.go   the result
//
// To add a rule, write a function that takes a *planner, insert it in rules, and describe it in a table test. To add
// a warning, write a check like the one in plain_clients_check.go, and append it to rules.
package plan

import (
	"github.com/quorate/quorate/internal/cluster/state"
)

// Next returns the decision for the cluster. It depends only on the observation.
func Next(c *state.Cluster) Decision {
	considered := *c
	considered.Differences = map[state.Comparison]state.Difference{}
	w := &planner{c: &considered, storedLatch: c.Latch}
	for _, r := range rules {
		w.rule = r.name
		r.evaluate(w)
		if w.ended {
			break
		}
	}
	w.finish()
	if !w.ended {
		hint(fixedBugs).evaluate(w) // it can last for months, so it must not displace any other note
	}
	return w.d
}

// rules are evaluated in order, and the order is the policy. A rule that waits forbids classes of steps to later rules
// but does not end the evaluation, so that a member that is down can always be restarted. Creating a Pod, which
// Kubernetes may reject for a long time, comes after steps that need no admission, and a learner's Pod comes after the
// voters' Pods.
var rules = []rule{
	// May this cluster be touched at all?
	{"deleting", deleting},              // Kubernetes collects what it owns
	{"copied Pods", copiedPods},         // they endanger the cluster in another namespace
	{"paused", paused},                  // an administrator is working on it
	{"stray volumes", strayVolumes},     // an ephemeral cluster would take over data that was promised to be kept
	{"ownership", ownership},            // objects with its names have another owner or cannot be read
	{"proven template", provenTemplate}, // decides from which template every later rule starts a Pod
	{"invalid spec", invalidSpec},       // no member is created from it
	{"change of TLS", tlsModeChanged},   // there is no way back to plain text
	{"keep services and records", keep}, // harmless, and the seals must never wait
	{"roll back", rollBack},             // no member runs once the source can take over again
	{"volume growth", volumeGrowth},     // a full volume may be what everything else waits for

	// Is something under way that must not be disturbed, or has the cluster yet to begin?
	{"operation in flight", operationInFlight}, // a defragmenting member does not respond, but is still needed
	{"labels of Pods", podMetadata},            // causes no disruption
	{"certificates", certificates},             // without them no member starts
	{"recovery", recovery},                     // a new cluster replaces this one: exclusive once members stop
	{"previous data", previousData},            // a new cluster must not hide the data of the etcd that it replaces
	{"retained volumes", retainedVolumes},      // nor the data of an earlier cluster with its name
	{"restore", restore},                       // a new cluster begins with data, or other data replaces what is there
	{"adopt", beginTakeover},                   // a new cluster begins with the data of a running etcd
	{"bootstrap", bootstrap},                   // before a first quorum there is nothing to look after

	// Is etcd's membership the one that the operator knows?
	{"wrong cluster ID", wrongClusterID},      // the data on a volume is another cluster's
	{"unmanaged member", unmanagedMember},     // the membership was changed by hand
	{"authentication required", authRequired}, // no change of the membership would succeed
	{"outliving containers", outliving},       // an interruption is not over yet
	{"finish removal", finishRemoval},         // a removal in progress finishes first
	{"rebound volumes", reboundVolumes},       // a copy of the data may be older than what was acknowledged
	{"hibernate", hibernate},                  // nothing is repaired while it is hibernated
	{"data lost for good", dataLostForGood},   // a majority cannot come back: an administrator decides
	{"stale voters", staleVoters},             // a leader with other voters may be why no majority is healthy
	{"no majority", noMajority},               // a majority may come back: no change of the membership until then
	{"untrusting members", untrusting},        // they accept no connections until they restart

	// What endangers data or writes, before what is merely wanted.
	{"compare data", compareData},                       // etcd's own check was skipped, to start sooner
	{"alarms", alarms},                                  // some data is corrupt: no member is removed on a guess
	{"no space", noSpace},                               // etcd accepts no writes
	{"downgrade", downgrade},                            // it blocks new members, so it is canceled first
	{"stopping leader", stoppingLeader},                 // its etcd runs for only a few more seconds
	{"replace lost member", replaceLost},                // one more failure could cost the majority
	{"requests that cannot be met", unmetRequests},      // the user is waiting for an answer
	{"replace during a scale-up", replaceDuringScaleUp}, // a request goes before more voters
	{"cordoned or slow leader", unfitLeader},            // an eviction would cost an election, and clients wait
	{"learner in flight", learnerInFlight},              // one change of the membership at a time
	{"missing Pod", missingPod},                         // a voter that is down is restarted
	{"Pod of a learner", learnerPod},
	{"hung members", hungMembers}, // needs no quorum

	// What the spec asks for, least disruptive first.
	{"different data", differentData},                // a new member could copy the wrong data
	{"raft snapshots", raftSnapshots},                // etcd 3.6 must not forget what the next rules change
	{"version edit", versionEdit},                    // says what an upgrade or downgrade waits for
	{"version stall", stalledClusterVersion},         // another leader lets the upgrade begin
	{"quota edit", quotaEdit},                        // says why a quota would stop all writes
	{"resize", resize},                               // CPU and memory, without a restart
	{"change members", changeMembers},                // restarts, one at a time
	{"scale up", scaleUp},                            // more voters first, so that a failure costs less
	{"add before a relocation", addBeforeRelocation}, // a relocation never reduces redundancy
	{"scale down", scaleDown},                        // last, because it takes redundancy away
	{"held rollout", heldRollout},                    // after the work that it waits for

	// What can wait until all is well.
	{"slow member", closeConnections},    // its clients move to the other members
	{"clean up", cleanUp},                // volumes of removed members, once they cannot be needed
	{"defragmentation", defragmentation}, // never urgent
	check(keptEvidence),
	check(keptRebound),
	check(givenUpWrites),
	{"preferred leader", preferredLeader}, // overtakes rollouts and scaling

	// What the user should know.
	check(crowdedByDrain),
	hint(spread),
	check(growingHistory),
	minorHint(noCompaction),
	hint(pullSecrets),
	hint(logRoom),
	hint(quotaRoom),
	hint(idleSettings),
	hint(hiddenPanics),
	hint(memoryRoom),
	check(foreignAliases),
	check(plainClients),
}

// rule examines the cluster and adds to the decision.
type rule struct {
	name     string // empty for a check
	evaluate func(*planner)
}

// check runs a function that only reports. It gets no planner, so it can neither propose a step nor forbid one.
func check(find func(*state.Cluster, reporter)) rule {
	return checkIf(func(*planner) bool { return true }, find)
}

// hint is a check that is silent while the operator has something to do or to wait for.
func hint(find func(*state.Cluster, reporter)) rule { return checkIf((*planner).idle, find) }

// minorHint is a hint that is also silent after any other note.
func minorHint(find func(*state.Cluster, reporter)) rule {
	return checkIf(func(w *planner) bool { return w.idle() && len(w.d.Problems.Notes()) == 0 }, find)
}

func checkIf(applies func(*planner) bool, find func(*state.Cluster, reporter)) rule {
	return rule{evaluate: func(w *planner) {
		if applies(w) {
			find(w.c, w.d.add)
		}
	}}
}

// Rules are the names of all rules, in their order, without the checks.
func Rules() []string {
	names := make([]string, 0, len(rules))
	for _, r := range rules {
		if r.name != "" {
			names = append(names, r.name)
		}
	}
	return names
}

// finish adds what follows from all the rules together. The most important part is the PDB, which protects more voters
// if a rule announced that a member is about to be stopped or promoted (planner.announce, planner.promoting).
func (w *planner) finish() {
	if w.rule != "recovery" { // it ends the evaluation while a takeover may have a fence
		w.reportUnattendedFence()
	}
	overdueRollBack(w)
	w.joinBackground()
	w.rule = "disruption budget"
	w.planPDB()
	// These are not in the list, because they apply even when a rule ended the evaluation.
	w.rule = "finish drains"
	finishDrains(w)
	w.rule = "alias endpoints"
	aliasEndpoints(w)
	w.rule = "certificate expiry"
	certificateExpiry(w)
	w.rule = "authentication"
	authentication(w)
	w.rule = "slow member"
	slowMembers(w)
	w.rule = "deadline"
	deadline(w)
	if again := w.c.Etcd.ListenAgain; again > 0 {
		w.wakeAfter(again)
	}
	if blockers := w.d.Problems.Blockers(); w.d.Step == nil && len(blockers) > 0 {
		w.d.Activity = blockers[0].Reason
	}
}
