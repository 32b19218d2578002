//go:build integration

package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/scope"
)

// TestRealScheduler gives the product's Pods to a real kube-apiserver and kube-scheduler, and compares their answers
// with the operator's prediction and with the simulation.
func TestRealScheduler(t *testing.T) {
	t.Parallel()
	plane := startControlPlane(t)
	t.Run("an exhausted budget spares voters", func(t *testing.T) { checkBudgetRanksVictims(t, plane) })
	t.Run("the label binds the default spread", func(t *testing.T) { checkLabelBindsSpread(t, plane) })
	t.Run("a Pod that loses the label gets a node", func(t *testing.T) { checkPendingPodIsReleased(t, plane) })
	t.Run("a policy's spread replaces the default", func(t *testing.T) { checkPolicySpreadWins(t, plane) })

	seeds, played, seen := scope.Choose(8, 60)*len(separations()), 0, map[string]int{}
	judge := func(t *testing.T, c schedulingCase) {
		j := &schedulerJudge{caseWorld: newCaseWorld(t, c), plane: plane, seen: seen}
		if j.judge(); t.Failed() {
			t.Log(c)
		}
	}
	for name, c := range rareCases() {
		t.Run(name, func(t *testing.T) { judge(t, c) })
	}
	for seed := range seeds {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			played++
			judge(t, drawSchedulingCase(seed))
		})
	}
	t.Logf("%d seeds, %d Pods: %v", played, plane.scenes, seen)
	for _, answer := range []string{podRefused, podBound, podPending, votersAreVictims, applicationsAreVictims, classIsHeld} {
		if played == seeds && seen[answer] < 5 {
			t.Errorf("only %d answers are %q, which is too few to judge anything", seen[answer], answer)
		}
	}
}

// The kinds of answers that the cases must reach.
const (
	podRefused             = "refused"
	podBound               = "bound"
	podPending             = "pending"
	votersAreVictims       = "preempts a voter"
	applicationsAreVictims = "preempts only applications"
	classIsHeld            = "class is held"
)

func isVoterName(name string) bool { return strings.HasPrefix(name, clusterName+"-") }

func (a schedulerAnswer) kind() string {
	switch {
	case a.admission.refusal != "":
		return podRefused
	case len(a.possible) > 0:
		return podBound
	case len(a.preempted()) == 0:
		return podPending
	case slices.ContainsFunc(a.preempted(), isVoterName):
		return votersAreVictims
	default:
		return applicationsAreVictims
	}
}

// schedulerJudge compares the answers in one case.
type schedulerJudge struct {
	*caseWorld

	plane *controlPlane
	// seen counts the kinds of answers in all cases.
	seen map[string]int
}

func (j *schedulerJudge) judge() {
	oldNode := existing[*corev1.Pod](j.advised, leavingVoter).Spec.NodeName
	placeholder := j.checkModel(j.placeholderPod())
	j.stopLeavingVoter()
	c := j.observe(j.cluster(), j.realNodes())
	next := j.checkModel(j.nextPod(c, nil))
	if next.kind() == podRefused {
		return
	}
	j.checkPrediction(next)
	j.checkPlaceholder(placeholder, next, oldNode)
	if next.kind() != votersAreVictims {
		return
	}
	held := member.HeldClass(c, leavingVoter)
	if held != nil {
		j.seen[classIsHeld]++
	}
	j.checkVotersAreSpared(j.nextPod(c, held))
}

// checkModel compares the simulation with the real answer, which it returns.
func (j *schedulerJudge) checkModel(pod *corev1.Pod) schedulerAnswer {
	want, got := j.plane.ask(j.t, j.sceneIn(looseBudget), j.withRealClaim(pod)), j.simulate(pod)
	j.seen[want.kind()]++
	switch {
	case got.admission != want.admission:
		j.t.Errorf("%s: the simulated admission is %+v, want %+v. %s", pod.Name, got.admission, want.admission, want.message)
	case !slices.Equal(got.possible, want.possible):
		j.t.Errorf("%s: the simulated nodes are %v, want %v. %s", pod.Name, got.possible, want.possible, want.message)
	case !equal(got.victims, want.victims):
		j.t.Errorf("%s: the simulated victims are %v, want %v", pod.Name, got.victims, want.victims)
	case len(got.nominated) > 0 && !slices.ContainsFunc(want.nominated, func(n string) bool { return slices.Contains(got.nominated, n) }):
		j.t.Errorf("%s: of %v, the simulation preempts on one of %v, want %v", pod.Name, want.victims, got.nominated, want.nominated)
	}
	return want
}

// checkPrediction allows two differences. The operator does not see applications, and it counts no node that is down
// or being drained, even if the members tolerate that.
func (j *schedulerJudge) checkPrediction(next schedulerAnswer) {
	got, want := j.predict(), withoutNodes(next.possible, j.closed...)
	for i, n := range j.nodes {
		if name := j.kube.nodes[i]; len(n.applications) > 0 && !slices.Contains(want, name) {
			got = withoutNodes(got, name)
		}
	}
	if !slices.Equal(got, want) {
		j.t.Errorf("the predicted nodes are %v, want %v. %s", got, want, next.message)
	}
}

func withoutNodes(nodes []string, unwanted ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return slices.Contains(unwanted, name) })
}

// checkPlaceholder compares a placeholder with the member that it stands for. The leaving voter still uses its share of
// the old node, and the voters' own anti-affinity does not repel a placeholder.
func (j *schedulerJudge) checkPlaceholder(placeholder, next schedulerAnswer, oldNode string) {
	got, want := withoutNodes(placeholder.possible, oldNode), withoutNodes(next.possible, oldNode)
	switch {
	case placeholder.kind() == podRefused:
		j.t.Errorf("the member is admitted, but not its placeholder: %s", placeholder.message)
	case j.next == onNewDisk && !j.before.hasAntiAffinity() && !slices.Equal(got, want):
		j.t.Errorf("the placeholder's nodes are %v, want the member's: %v", got, want)
	}
}

// checkVotersAreSpared checks the Pod that the operator would create, with the budget that it has by then. The
// guarantee excludes a later global default, and room that is taken by Pods that the member cannot preempt.
func (j *schedulerJudge) checkVotersAreSpared(pod *corev1.Pod) {
	answer := j.plane.ask(j.t, j.sceneIn(exhaustedBudget), j.withRealClaim(pod))
	unseen := slices.ContainsFunc(view[*corev1.Pod](j.store), func(p *corev1.Pod) bool {
		return !isVoterName(p.Name) && priorityOf(p) >= answer.admission.priority
	})
	defaulted := j.laterDefault && pod.Spec.PriorityClassName == ""
	if answer.kind() == votersAreVictims && !unseen && !defaulted {
		j.t.Errorf("%s with the class %q preempts %v", pod.Name, pod.Spec.PriorityClassName, answer.preempted())
	}
}

// checkBudgetRanksVictims checks what the operator relies on when it raises the PodDisruptionBudget for a learner, and
// the simulation does not model. All nodes are full, and the applications outrank the voters.
func checkBudgetRanksVictims(t *testing.T, plane *controlPlane) {
	voterNode := drawnNode{zone: "a"}
	for name, c := range map[string]schedulingCase{
		"on another node":     {before: podTemplate{cpuPercent: 60}, nodes: []drawnNode{voterNode, voterNode, voterNode, {applications: []string{"low"}}}},
		"on the voter's node": {before: podTemplate{cpuPercent: 50}, nodes: slices.Repeat([]drawnNode{{applications: []string{"low"}}}, 3)},
	} {
		c.zones, c.next, c.after = "aaa", inSurgeSlot, podTemplate{class: "high", cpuPercent: 50}
		w := newCaseWorld(t, c)
		learner := w.nextPod(w.observe(w.cluster(), w.realNodes()), nil)
		for budget, want := range map[string]string{usualBudget: votersAreVictims, exhaustedBudget: applicationsAreVictims} {
			if got := plane.ask(t, w.sceneIn(budget), learner); got.kind() != want {
				t.Errorf("with an application %s and the %s, the learner preempts %v, want that it %s", name, budget, got.preempted(), want)
			}
		}
	}
}
