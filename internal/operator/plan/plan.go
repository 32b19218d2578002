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
	w := newPlanner(c)
	for _, r := range rules {
		if r.always || !w.hasEnded() {
			w.evaluate(r.name, r.evaluate)
		}
	}
	return w.decision()
}

// rules are evaluated in order, and the order is the policy. A rule that waits forbids classes of steps to later rules
// but does not end the evaluation, so that a member that is down can always be restarted. Creating a Pod, which
// Kubernetes may reject for a long time, comes after steps that need no admission, and a learner's Pod comes after the
// voters' Pods.
var rules = []entry{
	// May this cluster be touched at all?
	rule("deleting", deleting),              // Kubernetes collects what it owns
	rule("copied Pods", copiedPods),         // they endanger the cluster in another namespace
	rule("paused", paused),                  // an administrator is working on it
	rule("stray volumes", strayVolumes),     // an ephemeral cluster would take over data that was promised to be kept
	rule("ownership", ownership),            // objects with its names have another owner or cannot be read
	rule("proven template", provenTemplate), // decides from which template every later rule starts a Pod
	rule("invalid spec", invalidSpec),       // no member is created from it
	rule("change of TLS", tlsModeChanged),   // there is no way back to plain text
	rule("keep services and records", keep), // harmless, and the seals must never wait
	rule("roll back", rollBack),             // no member runs once the source can take over again
	rule("volume growth", volumeGrowth),     // a full volume may be what everything else waits for

	// Is something under way that must not be disturbed, or has the cluster yet to begin?
	rule("operation in flight", operationInFlight),  // a defragmenting member does not respond, but is still needed
	rule("labels of Pods", podMetadata),             // causes no disruption
	rule("certificates", certificates),              // without them no member starts
	rule("clean up after a reseed", cleanUpReseeds), // its Pods are in the way of the next one
	rule("takeover", carryOutTakeover),              // exclusive, because the source may be fenced
	rule("reseed", recovery),                        // a new cluster replaces this one: exclusive once members stop
	rule("previous data", previousData),             // a new cluster must not hide the data of the etcd that it replaces
	rule("retained volumes", retainedVolumes),       // nor the data of an earlier cluster with its name
	rule("restore", restore),                        // a new cluster begins with data, or other data replaces what is there
	rule("begin a takeover", beginTakeover),         // a new cluster begins with the data of a running etcd
	rule("bootstrap", bootstrap),                    // before a first quorum there is nothing to look after

	// Is etcd's membership the one that the operator knows?
	rule("wrong cluster ID", wrongClusterID),      // the data on a volume is another cluster's
	rule("unmanaged member", unmanagedMember),     // the membership was changed by hand
	rule("authentication required", authRequired), // no change of the membership would succeed
	rule("outliving containers", outliving),       // an interruption is not over yet
	rule("finish removal", finishRemoval),         // a removal in progress finishes first
	rule("rebound volumes", reboundVolumes),       // a copy of the data may be older than what was acknowledged
	rule("hibernate", hibernate),                  // nothing is repaired while it is hibernated
	rule("data lost for good", dataLostForGood),   // a majority cannot come back: an administrator decides
	rule("stale voters", staleVoters),             // a leader with other voters may be why no majority is healthy
	rule("no majority", noMajority),               // a majority may come back: no change of the membership until then
	rule("untrusting members", untrusting),        // they accept no connections until they restart

	// What endangers data or writes, before what is merely wanted.
	rule("compare data", compareData),                       // etcd's own check was skipped, to start sooner
	rule("alarms", alarms),                                  // some data is corrupt: no member is removed on a guess
	rule("no space", noSpace),                               // etcd accepts no writes
	rule("downgrade", downgrade),                            // it blocks new members, so it is canceled first
	rule("stopping leader", stoppingLeader),                 // its etcd runs for only a few more seconds
	rule("replace lost member", replaceLost),                // one more failure could cost the majority
	rule("requests that cannot be met", unmetRequests),      // the user is waiting for an answer
	rule("replace during a scale-up", replaceDuringScaleUp), // a request goes before more voters
	rule("cordoned or slow leader", unfitLeader),            // an eviction would cost an election, and clients wait
	rule("learner in flight", learnerInFlight),              // one change of the membership at a time
	rule("missing Pod", missingPod),                         // a voter that is down is restarted
	rule("Pod of a learner", learnerPod),
	rule("hung members", hungMembers), // needs no quorum

	// What the spec asks for, least disruptive first.
	rule("different data", differentData),                // a new member could copy the wrong data
	rule("raft snapshots", raftSnapshots),                // etcd 3.6 must not forget what the next rules change
	rule("version edit", versionEdit),                    // says what an upgrade or downgrade waits for
	rule("version stall", stalledClusterVersion),         // another leader lets the upgrade begin
	rule("quota edit", quotaEdit),                        // says why a quota would stop all writes
	rule("resize", resize),                               // CPU and memory, without a restart
	rule("change members", changeMembers),                // restarts, one at a time
	rule("scale up", scaleUp),                            // more voters first, so that a failure costs less
	rule("add before a relocation", addBeforeRelocation), // a relocation never reduces redundancy
	rule("scale down", scaleDown),                        // last, because it takes redundancy away
	rule("held rollout", heldRollout),                    // after the work that it waits for

	// What can wait until all is well.
	rule("restart a slow member", closeConnections), // its clients move to the other members
	rule("clean up", cleanUp),                       // volumes of removed members, once they cannot be needed
	rule("defragmentation", defragmentation),        // never urgent
	check(keptEvidence),
	check(keptRebound),
	check(givenUpWrites),
	rule("preferred leader", preferredLeader), // overtakes rollouts and scaling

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

	// What follows from all the rules together. These also run after a rule has ended the evaluation.
	always("unattended fence", reportUnattendedFence),
	always("overdue rollback", overdueRollBack),
	always("background work", (*planner).joinBackground), // a download never delays a repair
	always("disruption budget", planPDB),                 // protects more voters if a rule is about to stop or promote a member
	always("finish drains", finishDrains),
	always("alias endpoints", aliasEndpoints),
	always("certificate expiry", certificateExpiry),
	always("authentication", authentication),
	always("slow members", slowMembers),
	always("deadline", deadline), // sees everything that the cluster waits for
	hint(fixedBugs),              // it can last for months, so it must not displace any other note
}

// entry is a rule or a check in the list.
type entry struct {
	name     string // unique; empty for a check
	evaluate func(*planner)
	always   bool
}

// rule runs unless an earlier rule has ended the evaluation.
func rule(name string, evaluate func(*planner)) entry { return entry{name: name, evaluate: evaluate} }

// always is a rule that runs even then.
func always(name string, evaluate func(*planner)) entry {
	return entry{name: name, evaluate: evaluate, always: true}
}

// check only reports warnings and notes.
func check(find func(*state.Cluster, reporter)) entry {
	return checkIf(func(*planner) bool { return true }, find)
}

// hint is a check that is silent while the operator has something to do or to wait for.
func hint(find func(*state.Cluster, reporter)) entry { return checkIf((*planner).idle, find) }

// minorHint is a hint that is also silent after any other note.
func minorHint(find func(*state.Cluster, reporter)) entry {
	return checkIf(func(w *planner) bool { return w.idle() && !w.hasNotes() }, find)
}

func checkIf(applies func(*planner) bool, find func(*state.Cluster, reporter)) entry {
	return entry{evaluate: func(w *planner) {
		if applies(w) {
			w.runCheck(find)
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
