package sim

import "slices"

// drawRevision draws a revision of the archive, or the one after its last.
func drawRevision(r *draws) int64 { return number[int64](r, "revision", 1, newestRevision+1) }

func restoreActions(w *world) []action {
	return slices.Concat(restoreRequests(w), restoreFaults(w))
}

// restoreRequests are the edits of spec.restore. Each leaves the restore at some stage for the next action.
func restoreRequests(w *world) []action {
	work := func(r *draws, most int) { w.workFor(drawPeriod(r, w, 0, most)) }
	return []action{
		{"the user asks for a restore, and its data arrives", 4, durable | notTakingOver, func(r *draws) {
			w.askRestore(drawRevision(r), withConsent)
			w.workUntil(w.copyRecorded)
			work(r, 8)
		}},
		{"the user asks for a restore, and a fault meets it", 4, durable | notTakingOver, func(r *draws) {
			w.faults = append(w.faults, drawFault(r, w, "", 25))
			w.askRestore(drawRevision(r), withConsent)
			work(r, 15)
		}},
		{"the user asks for a restore", 4, durable | notTakingOver, func(r *draws) {
			revision, how := drawRevision(r), pick(r, "how", []consent{withConsent, noConsent, wrongConsent, undecided})
			if how == undecided && !w.latch().Formed { // a new cluster is not asked
				how = withConsent
			}
			w.askRestore(revision, how)
			work(r, 12)
		}},
		{"the user takes the restore back", 4, durable | notTakingOver, func(r *draws) {
			w.takeRestoreBack()
			work(r, 4)
		}},
		{"the user asks for the last restore again", 4, durable | notTakingOver, func(r *draws) {
			w.askRestoreAgain()
			work(r, 4)
		}},
		{"the user takes the restore back in the middle of a call", 4, durable | notTakingOver, func(r *draws) {
			w.faults = append(w.faults, aim(r, w, fault{
				meanwhile: &interruption{name: "the user takes the restore back", do: w.takeRestoreBack},
			}, 20))
		}},
	}
}

// restoreFaults are the other things that may happen during a restore.
func restoreFaults(w *world) []action {
	return []action{
		{"the store is away, or is back", 2, durable | notTakingOver, func(*draws) { w.toggleStore() }},
		{"the claim of the restored data is deleted", 2, durable | notTakingOver, func(*draws) { w.deleteRestoredCopy() }},
		{"the EtcdCluster is deleted and its manifest applied again", 2, durable | notTakingOver | sameUsers, func(r *draws) { drawApplyAgain(r, w) }},
		{"a cluster at rest is damaged while a restore waits for its data", 1, durable | notTakingOver, atRest(w, damageWhileRestoreWaits)},
	}
}

func (w *world) toggleStore() {
	w.restores.storeAway = !w.restores.storeAway
	w.log("the object storage is down: %t", w.restores.storeAway)
}

func drawApplyAgain(r *draws, w *world) { w.applyAgain(pick(r, "how", []string{background, orphan})) }
