package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
)

// shortages are the ways in which there is room for only so many members.
var shortages = map[string]func(members int) room{
	"a quota":            func(n int) room { return room{pods: n} },
	"the nodes":          func(n int) room { return room{scheduled: n} },
	"a quota, and nodes": func(n int) room { return room{pods: n + 1, scheduled: n} },
	"a quota for PVCs":   func(n int) room { return room{scheduled: n, volumes: n} },
}

// roomActions scale a cluster down for lack of room. The room stays short for the actions that follow.
func roomActions(w *world) []action {
	// Certificates with short lifetimes would ask for actions of their own in that much time.
	const needs = durable | withoutTLS | notTakingOver
	return []action{
		{"the user scales down for lack of room", 3, needs, atRest(w, scaleDownForRoom)},
		// These have no weight, because they expect three members with default settings.
		{"a dead voter must also be relocated", 0, needs, atRest(w, scaleDownAndRelocate)},
		{"the only member left by a scale-down loses its Pod", 0, needs, atRest(w, loseLastPod)},
		{"room runs short during a relocation", 0, needs, atRest(w, relocateWithoutRoom)},
	}
}

func scaleDownForRoom(r *draws, w *world) {
	by := pick(r, "limited by", slices.Sorted(maps.Keys(shortages)))
	dead := []int{number(r, "slot", 0, 1), number(r, "slot", 2, 4)}
	then := pick(r, "then", []string{"nothing", "a restart", "a Pod is deleted"})
	if scale(w, 5); !w.converge() {
		return
	}
	w.shrinkTo(3, shortages[by](3), dead...)
	w.awaitReadyWith(3)
	before := w.voterIDs()
	switch pods := w.voterPods(); {
	case w.failed():
	case hasOwnSpread(pods[0]): // the survivors may be too uneven for any new Pod
	case then == "a restart":
		w.restartAll()
	case then == "a Pod is deleted":
		deleteNamed(w, "Pod", pods[len(pods)-1].Name)
		w.step(0)
	}
	if w.awaitReadyWith(3); !w.failed() && !slices.Equal(before, w.voterIDs()) {
		w.fail("a voter has lost its room to a new member")
	}
}

func scaleDownAndRelocate(_ *draws, w *world) {
	if scale(w, 5); !w.converge() {
		return
	}
	w.shrinkTo(3, room{scheduled: 3}, 0, 1)
	askToReplace(w, 2)
	w.within(10*time.Minute, "the dead voters are removed", func() { w.step(0) },
		func() bool { return len(w.voterIDs()) == 3 })
}

func loseLastPod(_ *draws, w *world) {
	w.shrinkTo(1, room{scheduled: 1}, 0)
	w.awaitReadyWith(1)
	deleteNamed(w, "Pod", "demo-1")
	w.awaitReadyWith(1)
}

// relocateWithoutRoom takes the room away once the extra member has replaced the old one. Pipelines drain a node when
// the cluster is Ready, and rely on its names then.
func relocateWithoutRoom(_ *draws, w *world) {
	before := w.voterIDs()
	askToReplace(w, 0)
	w.within(10*time.Minute, "the member is replaced", func() { w.step(0) },
		func() bool { return len(w.voterIDs()) == 3 && !slices.Equal(before, w.voterIDs()) })
	w.limitRoom(room{scheduled: 3})
	end := w.now.Add(5 * time.Minute)
	w.within(time.Hour, "time passes", func() { w.step(0) }, func() bool { return w.now.After(end) })
	if w.readyForSpec() {
		w.fail("a relocation is Ready before its names are back")
	}
}

// shrinkTo limits the room, so that the members in the slots do not return. The user then scales down.
func (w *world) shrinkTo(replicas int32, r room, dead ...int) {
	lose := func(slots ...int) {
		for _, slot := range slots {
			deleteNamed(w, "Pod", metadata.MemberName(clusterName, slot))
		}
		for range 15 {
			w.step(0)
		}
	}
	if r.pods > 0 && r.scheduled > 0 { // the last one stays pending, and the others are refused
		w.limitRoom(room{scheduled: r.scheduled})
		lose(dead...)
		minutesPass(w, 2) // it no longer counts as starting
		dead = dead[:len(dead)-1]
	}
	w.limitRoom(r)
	lose(dead...)
	scale(w, replicas)
}

func (w *world) readyForSpec() bool {
	c := w.cluster()
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == c.Generation
}

// awaitReadyWith waits until the cluster is Ready, and has that many voters, which are healthy.
func (w *world) awaitReadyWith(want int) {
	w.within(10*time.Minute, "Ready within the room that there is", func() { w.step(0) }, func() bool {
		voters, healthy := standing(w.truth().members)
		leaving := w.countMemberPods(func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil })
		return w.readyForSpec() && voters == want && healthy == want && leaving == 0
	})
}

func (w *world) voterIDs() []uint64 {
	var ids []uint64
	for _, m := range w.truth().members {
		if m.Voter {
			ids = append(ids, m.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// shrunk has three voters, none of which is demo-0 or demo-1, and no room for another.
func shrunk(t *testing.T, by string, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, 5, edits...)
	w.shrinkTo(3, shortages[by](3), 0, 1)
	w.awaitReadyWith(3)
	return w
}

// namesReturn makes room, and does nothing else.
func (w *advised) namesReturn() {
	w.t.Helper()
	w.admission.room = room{}
	replicas := int(*w.cluster().Spec.Replicas)
	var want []string
	for slot := range replicas {
		want = append(want, metadata.MemberName(clusterName, slot))
	}
	w.await("the low names", func() bool {
		var names []string
		for _, pod := range view[*corev1.Pod](w.store) {
			names = append(names, pod.Name)
		}
		return w.readyForSpec() && slices.Equal(slices.Sorted(slices.Values(names)), want)
	})
	settle(w.world)
	if n := len(view[*corev1.PersistentVolumeClaim](w.store)); n > replicas {
		w.t.Errorf("%d PVCs are left for %d members", n, replicas)
	}
}

func TestScaleDown_WithoutRoom(t *testing.T) {
	for by := range shortages {
		for _, dead := range [][]int{{0, 1}, {0, 4}, {2, 3}} {
			t.Run(fmt.Sprintf("%s; slots %v", by, dead), func(t *testing.T) {
				w := atRestWith(t, 5)
				survivors := slices.DeleteFunc(w.voterIDs(), func(id uint64) bool {
					return slices.ContainsFunc(dead, func(slot int) bool {
						return w.memberID(metadata.MemberName(clusterName, slot)) == metadata.FormatID(id)
					})
				})
				w.shrinkTo(3, shortages[by](3), dead...)
				if w.awaitReadyWith(3); !slices.Equal(w.voterIDs(), survivors) {
					t.Errorf("the voters are %x, want %x", w.voterIDs(), survivors)
				}
				w.checkNotice(reasons.EndpointsMissing, "no member serves "+metadata.MemberName(clusterName, dead[0]))
				w.namesReturn()
			})
		}
	}
}

func TestAdvice_EndpointsMissing(t *testing.T) {
	for _, by := range []string{"a quota", "the nodes"} {
		t.Run(by, func(t *testing.T) {
			w := shrunk(t, by)
			w.follow(advice.Follows(t, reasons.EndpointsMissing.Action), func(string) {
				writes := w.writes
				w.wait(30 * time.Minute)
				w.restart(0)
				w.wait(30 * time.Minute)
				w.checkNotice(reasons.EndpointsMissing, "demo-0 or demo-1")
				if w.writes != writes {
					t.Errorf("%d writes in an hour of waiting for room", w.writes-writes)
				}
				w.namesReturn()
			})
		})
	}
}

// Every change that needs no new member goes ahead, keeps the voters, and leaves the move back asking for room.
func TestScaleDown_WithoutRoom_LaterChanges(t *testing.T) {
	version := func(v string) func(*advised) { return func(w *advised) { w.editVersion(v) } }
	for name, c := range map[string]struct {
		created []specEdit
		change  func(*advised)
	}{
		"a restart":       {change: func(w *advised) { w.restartAll() }},
		"a patch release": {[]specEdit{release("3.7.3")}, version("3.7.5")},
		"an upgrade":      {[]specEdit{release("3.6.16")}, version("3.7.5")},
		"a downgrade":     {[]specEdit{release("3.7.5")}, version("3.6.16")},
		"larger volumes":  {[]specEdit{sized("8Gi")}, func(w *advised) { w.edit(sized("16Gi")) }},
		"a CA rotation":   {[]specEdit{managedTLS}, func(w *advised) { w.askForRotation() }},
		"TLS":             {change: func(w *advised) { w.edit(managedTLS) }},
		"a deleted Pod":   {change: func(w *advised) { w.deletePods("demo-3") }},
		"a slow template": {change: func(w *advised) {
			w.edit(inPod(func(p *v1alpha1.PodSpec) { p.PriorityClassName = new("high") }),
				func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = new(int32(60)) })
		}},
		"a defragmentation": {change: func(w *advised) { w.churn() }},
		"hibernation": {change: func(w *advised) {
			w.hibernate(true)
			w.await("no Pods", func() bool { return len(view[*corev1.Pod](w.store)) == 0 })
			w.hibernate(false)
		}},
	} {
		for _, by := range []string{"a quota", "the nodes"} {
			t.Run(name+"; "+by, func(t *testing.T) {
				w := shrunk(t, by, c.created...)
				voters, processes := w.voterIDs(), w.containerIDs()
				c.change(w)
				w.wait(15 * time.Minute)
				if w.awaitReadyWith(3); w.failed() {
					return
				}
				w.checkNotice(reasons.EndpointsMissing, "demo-0 or demo-1")
				if !slices.Equal(w.voterIDs(), voters) || w.containerIDs() == processes {
					t.Errorf("want the voters %x with new processes, got %x with %s", voters, w.voterIDs(), w.containerIDs())
				}
				if want := w.cluster().Spec.Version; want != nil && w.latch().Version != *want {
					t.Errorf("the latch records etcd %s, want %s", w.latch().Version, *want)
				}
				if added := strings.Count(strings.Join(w.trace, "\n"), "add learner demo-0"); added > 4 {
					t.Errorf("the learner was added %d times", added)
				}
				w.namesReturn()
			})
		}
	}
}

func (w *world) containerIDs() string {
	var ids []string
	for _, pod := range w.voterPods() {
		for _, s := range pod.Status.ContainerStatuses {
			ids = append(ids, fmt.Sprint(pod.UID, "/", s.RestartCount))
		}
	}
	return strings.Join(ids, " ")
}

// A repair has removed both voters before the user scales down.
func TestScaleDown_WithoutRoom_AfterRepair(t *testing.T) {
	w := atRestWith(t, 5)
	w.limitRoom(room{scheduled: 3})
	for _, name := range []string{"demo-0", "demo-1"} {
		deleteNamed(w.world, "PersistentVolumeClaim", pvcOf(w.pod(name)))
		w.deletePods(name)
	}
	w.await("a learner", func() bool { return len(w.voterIDs()) == 3 && len(w.truth().members) == 4 })
	scale(w.world, 3)
	w.awaitReadyWith(3)
	w.checkNotice(reasons.EndpointsMissing, "demo-0 or demo-1")
	w.namesReturn()
}

func TestScaleDown_WithoutRoom_ToOneMember(t *testing.T) {
	for _, by := range []string{"a quota", "the nodes"} {
		t.Run(by, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.shrinkTo(1, shortages[by](1), 0)
			for _, change := range []func(){func() {}, w.restartAll, func() { w.deletePods("demo-1") }} {
				change()
				w.steps(5)
				w.awaitReadyWith(1)
				w.checkNotice(reasons.EndpointsMissing, "demo-1 serves in place of demo-0")
				if behind := w.readyBehind("demo-0"); !slices.Equal(behind, []string{"demo-1"}) {
					t.Errorf("Service demo-0 leads to %v", behind)
				}
			}
			w.namesReturn()
		})
	}
}

func TestScaleDown_WithoutRoom_Ephemeral(t *testing.T) {
	w := shrunk(t, "the nodes", inMemory)
	w.checkNotice(reasons.EndpointsMissing, "demo-0 or demo-1")
	w.namesReturn()
}

func TestScaleDown_WithoutRoom_StaysReadyWhilePaused(t *testing.T) {
	for _, by := range []string{"a quota", "the nodes"} {
		t.Run(by, func(t *testing.T) {
			w := shrunk(t, by)
			w.pause(true)
			w.awaitReadyWith(3)
		})
	}
}

// With room, pipelines find the usual names once the cluster is Ready.
func TestScaleDown_WithRoom_ReadyWithLowNames(t *testing.T) {
	w := atRestWith(t, 5)
	w.shrinkTo(3, room{scheduled: 3}, 0, 1)
	w.await("three voters", func() bool { return len(w.voterIDs()) == 3 })
	w.admission.room = room{}
	w.awaitReadyWith(3)
	if endpoints := w.cluster().Status.Endpoints; !strings.Contains(endpoints[2], "demo-2") {
		t.Errorf("the cluster is Ready with the endpoints %v", endpoints)
	}
}

// roomMutants break the invariants of a scale-down for lack of room.
func roomMutants() []mutant {
	const (
		needsNoRoom, getsRoom = "scaling down needs no more room", "a restarting voter gets its room back"
		moveBack, start       = planDir + "rules/scale/move_back.go", planDir + "rules/repair/start.go"
	)
	in := func(name, breaks, file, old, mutated string) mutant {
		return mutant{name: name, breaks: breaks, themes: "admission", edits: []mutation{{file, old, mutated}}}
	}
	return []mutant{
		in("start a dead voter before it is removed", needsNoRoom,
			start, "&& !scaleDownGoesFirst(w) {", "&& (MUTANT || !scaleDownGoesFirst(w)) {"),
		in("put a refused start before a scale-down", needsNoRoom,
			start, "|| templates.PodRefusal(c) != nil", "|| !MUTANT && templates.PodRefusal(c) != nil"),
		in("put a relocation before the removal of a dead voter", needsNoRoom,
			planDir+"facts/drift/relocation.go", "if !hasStandIn &&", "if !MUTANT && !hasStandIn &&"),
		in("move back although a quota refuses it", needsNoRoom,
			"internal/operator/act/admission.go", "case answer == dryrun.Accepted,", "case MUTANT, answer == dryrun.Accepted,"),
		in("put the move back before a rollout", needsNoRoom,
			moveBack, "\tcase isRestartOrUpgradePending(w):", "\tcase !MUTANT && isRestartOrUpgradePending(w):"),
		in("restart a voter next to a pending learner", getsRoom,
			planDir+"procedures/restart.go", "l != nil && drift.MovingLearnerAwaitsNode(c, *l)", "!MUTANT && l != nil && drift.MovingLearnerAwaitsNode(c, *l)"),
		in("leave the room of a stopped voter to a learner", getsRoom,
			moveBack, `down != "" && l.Health`, `!MUTANT && down != "" && l.Health`),
		in("leave the room of the only voter to a learner", getsRoom,
			start, "\tcase drift.JoinsWithoutQuorum(c, m):", "\tcase !MUTANT && drift.JoinsWithoutQuorum(c, m):"),
		in("take a relocation for a scale-down", "other relocations are not Ready until the names are back",
			"internal/cluster/state/member.go", "return m.Volume.ScaledDown", "return m.Volume.ScaledDown || MUTANT"),
	}
}
