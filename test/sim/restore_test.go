package sim

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRestores runs random schedules in which the user asks for restores, with and without consent, and takes them
// back. They are a tenth as many as of the others, when the environment says how many.
func TestRestores(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) {
		w := restoreSchedule(r)
		stopOnFailure(r, w)
		w.countSteps()
		seen.add(w.seen)
	})
	t.Log(seen)
	checkExercised(t, seen, restoreActions, restoreFails, restoredNew, restoredOver, takenBackEarly, takenBackLate,
		repairedFirst)
	checkReachedHere(t, seen, noRestore)
}

// restoreSchedule returns the world at rest, or at its first failure.
func restoreSchedule(r *rapid.T) *world {
	w := newWorld(4)
	defer w.endOperations()
	w.seen.schedules = 1
	w.tls = plainText()
	if rapid.Bool().Draw(r, "may use TLS") { // it costs time, and a restore leaves certificates alone
		drawTLS(r, w)
	}
	drawVersion(r, w)
	create(w, size(r), false)
	switch rapid.SampledFrom([]string{"serves", "is restored", "serves", "forms", "waits"}).Draw(r, "the cluster") {
	case "is restored":
		w.restores.fromBirth = true
		w.askRestore(drawRevision(r), noConsent)
		for _, op := range w.operators {
			op.cache.sync() // the creation and this edit stand for one manifest, so no cache may show only the first
		}
	case "waits":
		if damageWhileRestoreWaits(r, w); len(w.failures) > 0 {
			return w
		}
	case "forms":
		w.work(rapid.IntRange(0, 8).Draw(r, "times"))
	default:
		w.work(12)
	}
	actions := restoreActions(w)
	for range rapid.IntRange(4, 18).Draw(r, "actions") {
		a := rapid.SampledFrom(actions).Draw(r, "action")
		w.seen.actions[a.name]++
		a.do(r)
		if w.check(); len(w.failures) > 0 {
			return w
		}
	}
	w.settleRestores()
	return w
}

func plainText() *v1alpha1.TLSSpec { return &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)} }

// drawRevision draws one of the archive, or the one after its last.
func drawRevision(r *rapid.T) int64 { return rapid.Int64Range(1, newestRevision+1).Draw(r, "revision") }

func restoreActions(w *world) []action {
	return slices.Concat(restoreRequests(w), troubles(w), restoreTroubles(w))
}

// restoreRequests are the edits of spec.restore. Each leaves the restore at some moment to the next action.
func restoreRequests(w *world) []action {
	work := func(r *rapid.T, most int) { w.work(rapid.IntRange(0, most).Draw(r, "times")) }
	return []action{
		{"the user asks for a restore, and its data arrives", func(r *rapid.T) {
			w.askRestore(drawRevision(r), withConsent)
			w.workUntil(w.copyRecorded)
			work(r, 8)
		}},
		{"the user asks for a restore, and a fault meets it", func(r *rapid.T) {
			f := drawFault(r)
			f.in = rapid.IntRange(1, 25).Draw(r, "calls into the restore")
			w.faults = append(w.faults, f)
			w.askRestore(drawRevision(r), withConsent)
			work(r, 15)
		}},
		{"the user asks for a restore", func(r *rapid.T) {
			w.askRestore(drawRevision(r), rapid.SampledFrom([]consent{withConsent, noConsent, wrongConsent}).Draw(r, "how"))
			work(r, 12)
		}},
		{"the user takes the restore back", func(r *rapid.T) {
			w.takeRestoreBack()
			work(r, 4)
		}},
		{"the user asks for the last restore again", func(r *rapid.T) {
			w.askRestoreAgain()
			work(r, 4)
		}},
		{"the user takes the restore back in the middle of a call", func(r *rapid.T) {
			w.faults = append(w.faults, fault{
				in:        rapid.IntRange(1, 20).Draw(r, "calls from now"),
				meanwhile: &interruption{name: "the user takes the restore back", do: w.takeRestoreBack},
			})
		}},
	}
}

// restoreTroubles are what else may meet a restore.
func restoreTroubles(w *world) []action {
	node := func(r *rapid.T) string { return rapid.SampledFrom(w.kube.nodes).Draw(r, "node") }
	return []action{
		{"the store is away, or is back", func(*rapid.T) {
			w.restores.storeAway = !w.restores.storeAway
			w.log("the store is away: %t", w.restores.storeAway)
		}},
		{"the claim of the restored data is deleted", func(*rapid.T) { w.deleteRestoredCopy() }},
		{"a fault is due at a certain call", func(r *rapid.T) { w.faults = append(w.faults, drawTargeted(r)) }},
		{"the watch of a kind stands still", func(r *rapid.T) {
			w.standStill(rapid.SampledFrom(watched()).Draw(r, "kind"), rapid.IntRange(1, 12).Draw(r, "times"))
		}},
		{"a node loses power", func(r *rapid.T) { w.kube.powerOff(node(r)) }},
		{"the EtcdCluster is deleted and its manifest applied again", func(r *rapid.T) {
			w.applyAgain(rapid.SampledFrom([]string{background, orphan}).Draw(r, "how"))
		}},
		{"a majority loses its data for good", func(r *rapid.T) {
			if w.restoring() == nil {
				w.loseQuorum(rapid.IntRange(0, 2).Draw(r, "left"))
			}
		}},
		{"a node boots", func(r *rapid.T) { w.kube.powerOn(node(r)) }},
		{"the user scales", func(r *rapid.T) { scale(w, size(r)) }},
		{"the user edits the version", func(r *rapid.T) { w.editVersion(rapid.SampledFrom(versions()).Draw(r, "version")) }},
		{"the user hibernates or wakes the cluster", func(r *rapid.T) { w.hibernate(rapid.Bool().Draw(r, "asleep")) }},
	}
}
