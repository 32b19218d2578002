package sim

import (
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/etcdmodel"
)

// initialCheckScenarios start members whose database is below or above the size for etcd's initial corruption check.
func initialCheckScenarios(w *world) []action {
	return []action{
		{"members start with a large database", 0, durable, atRest(w, func(r *draws, w *world) {
			w.growAndStart(pick(r, "start", slices.Sorted(maps.Keys(startsOfMembers))))
		})},
		{"a member crashes with damaged data while the cluster is paused", 0, durable,
			atRest(w, func(_ *draws, w *world) { w.crashDamagedAfterFullStop() })},
		{"the database grows while a damaged member refuses to start", 0, durable,
			atRest(w, func(_ *draws, w *world) { w.growBesideDamaged() })},
	}
}

// aboveTheCheck is more data than members hash at a start.
const aboveTheCheck = 9 << 20

var startsOfMembers = map[string]func(*world){
	"a new Pod":       func(w *world) { deleteNamed(w, "Pod", "demo-1") },
	"a new container": func(w *world) { w.stopProcesses(w.servingPods()[1]) },
	"all Pods":        (*world).deleteAllMemberPods,
	"all containers":  func(w *world) { w.stopProcesses(w.servingPods()...) },
	"two learners":    func(w *world) { scale(w, 5) },
}

func (w *world) stopProcesses(pods ...*corev1.Pod) {
	for _, pod := range pods {
		w.etcd.Stop(string(pod.UID))
	}
}

func (w *world) deleteAllMemberPods() {
	for _, pod := range w.servingPods() {
		deleteNamed(w, "Pod", pod.Name)
	}
}

// podsWithCheck names the Pods whose next container runs the check.
func (w *world) podsWithCheck() (names []string) {
	for _, pod := range view[*corev1.Pod](w.store) {
		flags := expand(pod, strings.Join(pod.Spec.Containers[0].Args, " "))
		if strings.Contains(flags, "InitialCorruptCheck=true") || strings.Contains(flags, "initial-corrupt-check=true") {
			names = append(names, pod.Name)
		}
	}
	return names
}

func (w *world) growAndStart(start string) { w.growAnd(func() { startsOfMembers[start](w) }) }

// growAnd lets the database outgrow the check, and then has members start. Invariant: neither etcd's check nor the
// operator makes a member hash that database.
func (w *world) growAnd(start func()) {
	w.fill(aboveTheCheck)
	w.steps(5)
	defer func() { w.etcd.Fault = w.etcdFault }()
	w.etcd.Fault = func(call etcdmodel.Call) etcdmodel.Outcome {
		if call.Method == etcdmodel.MethodHashKV {
			w.fail("the operator makes a member hash a large database")
		}
		return w.etcdFault(call)
	}
	start()
	for range 120 {
		if names := w.podsWithCheck(); len(names) > 0 {
			w.fail("a start of %s makes its peers hash a large database", names[0])
		}
		w.step(0)
	}
}

// crashDamagedAfterFullStop damages a member whose Pod has started without the check. Only etcd can notice that.
func (w *world) crashDamagedAfterFullStop() {
	w.deleteAllMemberPods()
	w.steps(60)
	w.pause(true)
	w.crashDamaged(w.servingPods()[1], false)
}

// growBesideDamaged lets the database outgrow the check that keeps a damaged member from starting.
func (w *world) growBesideDamaged() {
	pod := w.servingPods()[1]
	id := w.idIn(pod)
	w.crashDamaged(pod, false)
	w.fill(aboveTheCheck)
	w.checkDamagedStaysOut(id)
}

func TestInitialCheck_NoStartHashesALargeDatabase(t *testing.T) {
	for _, version := range []string{"3.5.35", "3.7.3"} {
		for start := range startsOfMembers {
			t.Run(start+" of "+version, func(t *testing.T) {
				w := atRestWith(t, 3, release(version))
				if w.steps(5); len(w.podsWithCheck()) != 3 {
					t.Fatalf("in a small cluster, only %v run the check", w.podsWithCheck())
				}
				w.growAndStart(start)
				w.rest()
			})
		}
	}
	for from, to := range map[string]string{"3.5.35": "3.6.16", "3.6.16": "3.7.3"} {
		t.Run("an upgrade to "+to, func(t *testing.T) {
			w := atRestWith(t, 3, release(from))
			w.growAnd(func() { w.edit(release(to)) })
			w.rest()
		})
	}
}

func TestInitialCheck_SmallDamagedMemberDoesNotServe(t *testing.T) {
	t.Run("after a start without the check", func(t *testing.T) { atRestWith(t, 3).crashDamagedAfterFullStop() })
	t.Run("nor once the database has grown", func(t *testing.T) { atRestWith(t, 3).growBesideDamaged() })
}

func initialCheckMutants() []mutant {
	const noHash, compared = "no start makes the peers hash a large database", "a small database is compared after a crash"
	return []mutant{
		{
			name: "leave the corruption check on", breaks: noHash,
			edits: []mutation{{planDir + "rules/agreement/initial_check.go", "if p.CheckEnabled ||", "if !MUTANT && p.CheckEnabled ||"}},
		},
		{
			name: "check a large database in a new Pod", breaks: noHash,
			edits: []mutation{{planDir + "facts/launch/incarnation.go", "return c.TooLargeToHash() ||", "return !MUTANT && c.TooLargeToHash() ||"}},
		},
		{
			name: "leave the corruption check off", breaks: compared,
			edits: []mutation{{"internal/operator/act/record.go", "!s.TooLarge", "!MUTANT && !s.TooLarge"}},
		},
		{
			name: "turn off the check that refuses a member", breaks: "a member that the check has refused stays refused",
			edits: []mutation{{planDir + "rules/agreement/initial_check.go", "m.RefusedByInitialCheck()", "!MUTANT && m.RefusedByInitialCheck()"}},
		},
	}
}
