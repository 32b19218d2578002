package sim

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// staleVoterScenarios expect one member with default settings, so they belong to no theme.
func staleVoterScenarios(w *world) []action {
	return []action{
		{"a member restarts twice, and could forget its voters", 0, durable, atRest(w, func(r *draws, w *world) {
			replayTriggers[pick(r, "after", slices.Sorted(maps.Keys(replayTriggers)))](w)
			w.killTwice("demo-0")
		})},
		{"a member that counts only itself becomes a second leader", 0, durable, atRest(w, func(_ *draws, w *world) {
			w.leadAlone()
		})},
	}
}

// replayTriggers make etcd 3.6 save a snapshot while it replays a log with a scale-up.
var replayTriggers = map[string]func(*world){
	"an upgrade from 3.5": func(w *world) {
		scale(w, 3)
		w.converge()
		w.editVersion(defaultVersion)
		w.converge()
	},
	"an outage that lowers the snapshot count": func(w *world) {
		for range 120 {
			put(w)
		}
		scale(w, 3)
		w.mustReach("a learner is promoted", func() bool { voters, _ := standing(w.truth().members); return voters == 2 })
		// A smaller volume lowers the count too, and no proven template holds that back.
		latch, _ := get[*corev1.ConfigMap](w.store, namespace, metadata.LatchName(clusterName))
		delete(latch.Data, "proven-template")
		w.store.put(latch)
		w.editSpec("a lower snapshot count", snapshotCount(100))
		w.forceDelete("demo-0")
		w.restart(0)
		w.step(0)
	},
}

func snapshotCount(n int64) specEdit {
	return inEtcd(func(e *v1alpha1.EtcdOptions) { e.SnapshotCount = &n })
}

func (w *world) podNamed(name string) *corev1.Pod {
	pod, _ := get[*corev1.Pod](w.store, namespace, name)
	return pod
}

func (w *world) forceDelete(name string) {
	pod := w.podNamed(name)
	w.etcd.Stop(string(pod.UID))
	must(w.store.remove(refOf(pod), nil, true))
}

// killTwice gives the operator no time in between.
func (w *world) killTwice(name string) {
	for range 2 {
		for range 15 {
			w.tick()
		}
		w.etcd.Stop(string(w.podNamed(name).UID))
	}
}

func (w *world) makeLeader(name string) {
	for _, pod := range w.servingPods() {
		if c, err := w.clientOf(pod); err == nil && c.MoveLeader(context.Background(), w.idIn(w.podNamed(name))) == nil {
			w.tick()
			return
		}
	}
	w.fail("%s cannot become the leader", name)
}

// leadAlone checks that a second leader loses its clients in the first reconcile, and is replaced with its volume kept.
func (w *world) leadAlone() {
	scale(w, 3)
	w.converge()
	w.makeLeader("demo-1")
	w.step(0)
	w.makeLeader("demo-0")
	stale := w.podNamed("demo-0")
	w.etcd.ForgetChanges(string(stale.UID))
	for _, other := range []string{"demo-1", "demo-2"} {
		w.etcd.Separate(string(stale.UID), string(w.podNamed(other).UID), true)
	}
	w.tick()
	w.tick()
	w.step(0)
	if pod := w.podNamed("demo-0"); pod != nil && (w.selects("demo-client", pod) || w.selects("demo-0", pod)) {
		w.fail("a Service still leads to the second leader")
	}
	w.awaitKept(pvcOf(stale))
}

// awaitKept waits until the PVC's member is replaced, and the status says that writes may be left there.
func (w *world) awaitKept(pvc string) {
	w.within(5*time.Minute, "the member is replaced, and its PVC is reported", func() { w.step(0) }, func() bool {
		_, healthy := standing(w.truth().members)
		return healthy == 3 && slices.ContainsFunc(w.cluster().Status.Waits, func(wait v1alpha1.Wait) bool {
			return wait.Reason == "WritesOnKeptVolume" && *wait.Subject == pvc
		})
	})
}

func staleVoterMutants() []mutant {
	const forgets = "no member gets stale voters"
	of := func(name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		of("force no raft snapshot", forgets, "internal/cluster/state/raft_snapshot.go",
			"case !c.mayHaveStaleVotersBug(),", "case MUTANT || !c.mayHaveStaleVotersBug(),"),
		of("lower the snapshot count at once", forgets, planDir+"facts/launch/launch.go",
			"case wanted < least:", "case wanted < least && !MUTANT:"),
		of("leave a second leader in the Services", "no Service leads to a second leader", planDir+"rules/objects/services.go",
			"if !m.HasStaleVoters() &&", "if MUTANT || !m.HasStaleVoters() &&"),
		{name: "delete the volume of a second leader", breaks: "a repair that may discard writes keeps the volume", edits: []mutation{
			{planDir + "procedures/remove.go", "|| m.HasStaleVoters())", "|| m.HasStaleVoters() && !MUTANT)"},
			{planDir + "rules/scale/removal.go", "record.Diverged || slices", "record.Diverged || !MUTANT && slices"},
		}},
	}
}
