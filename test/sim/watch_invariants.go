package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// watches are what users keep after they have lost read access. Every user watches all that it may, on every member.
type watches struct {
	open []openWatch
	// since is when etcd's users were first changed. restarted are the Pods that were deleted to end watches, by member.
	since     time.Time
	restarted map[uint64]map[string]bool
	// lostRecords counts the deletions of the Secret that has the time of the last rollout.
	lostRecords int
}

// openWatch lasts as long as its container.
type openWatch struct {
	container, user string
	reads           permitted
}

// applyUserChange changes etcd's users, and keeps the watches that have lost their permission.
func (w *world) applyUserChange(s *permissions.Store, change permissions.Change) {
	all, before := &w.tenants.watches, map[string]permitted{}
	if all.since.IsZero() {
		all.since, all.restarted = w.now, map[uint64]map[string]bool{}
	}
	for name := range s.Users {
		if s.Enabled && !permissions.IsPasswordUser(name) {
			before[name] = enforced(s, name) & onPrefix("/", v1alpha1.AccessRead)
		}
	}
	s.Apply(change)
	for name, reads := range before {
		for _, m := range w.runningMembers() {
			if lost := reads &^ enforced(s, name); lost != 0 && podReady(m.pod) {
				all.open = append(all.open, openWatch{m.c.id(m.pod), name, lost})
			}
		}
	}
}

// leakingMembers are those that still deliver keys to a user that may no longer read them.
func (w *world) leakingMembers() (names []string) {
	for _, m := range w.runningMembers() {
		if slices.ContainsFunc(w.tenants.watches.open, func(o openWatch) bool {
			return o.container == m.c.id(m.pod) && o.reads&^enforced(w.tenants.users(w.formed), o.user) != 0
		}) {
			names = append(names, m.pod.Name)
		}
	}
	return names
}

func (w *world) hasWait(cause *reasons.Cause) bool {
	return slices.ContainsFunc(w.cluster().Status.Waits, func(wait v1alpha1.Wait) bool {
		return wait.Reason == cause.Reason
	})
}

// checkWatchesAreNamed: no watch outlasts its access without a notice.
func (w *world) checkWatchesAreNamed() {
	if leaking := w.leakingMembers(); len(leaking) > 0 && !w.hasWait(reasons.WatchesOutlastAccess) {
		w.fail("%v still serve the watch of a withdrawn user, and no notice says so", leaking)
	}
}

// endsWatches reports whether the operator has a rollout under way for the Pod's container, in an open window.
func (w *world) endsWatches(pod *corev1.Pod) bool {
	c := w.kube.containers[pod.UID]
	if w.tenants == nil || c == nil || !w.windowOpen() {
		return false
	}
	reads := w.operators[0].access.Ledger.Authentication(w.cluster()).WithdrawnReads
	return slices.ContainsFunc(reads, func(r state.WithdrawnRead) bool {
		return r.Due && slices.Contains(r.Containers, c.id(pod))
	})
}

// checkWatchRestart: ending watches stops no single member, and restarts a member once for each day at most.
func (w *world) checkWatchRestart(pod *corev1.Pod, voters int, member uint64) {
	all := &w.tenants.watches
	if voters == 1 || pvcOf(pod) == "" {
		w.fail("the single or ephemeral member %s is restarted to end watches", pod.Name)
	}
	if all.restarted[member] == nil {
		all.restarted[member] = map[string]bool{}
	}
	all.restarted[member][string(pod.UID)] = true
	if days := 1 + int(w.now.Sub(all.since)/(24*time.Hour)); len(all.restarted[member]) > days+all.lostRecords {
		w.fail("%s is restarted to end watches more than once a day", pod.Name)
	}
}
