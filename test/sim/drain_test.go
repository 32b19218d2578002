package sim

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/etcdmodel"
)

func TestDrain_CrashIsComparedBeforeItServes(t *testing.T) {
	for moment := range defragmentationMoments {
		for _, losesPod := range []bool{false, true} {
			t.Run(fmt.Sprintf("while %s, loses its Pod: %t", moment, losesPod), func(t *testing.T) {
				w := atRestWith(t, 3)
				w.crashDamaged(w.defragmentUntil(moment), losesPod)
			})
		}
	}
}

func TestDrain_CleanStopNeedsNoComparison(t *testing.T) {
	for _, version := range []string{"3.5.35", "3.6.16"} {
		t.Run(version, func(t *testing.T) {
			w := atRestWith(t, 3, release(version))
			pod := w.defragmentUntil("it starts")
			skips := func() bool { return w.kube.process(w.pod(pod.Name), w.kube.containers[pod.UID]).NoInitialCheck }
			if a := pod.Annotations; !skips() || a["quorate.dev/compared"] != "clean-stop" || a["quorate.dev/initial-check"] != "false" {
				t.Errorf("the first container is compared: %v", a)
			}
			if w.steps(5); skips() {
				t.Error("the next container would skip etcd's check, too")
			}
		})
	}
}

func TestDrain_FinishesWhilePaused(t *testing.T) {
	for _, moment := range []string{"it starts", "it copies"} {
		t.Run("a defragmentation, while "+moment, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.defragmentUntil(moment)
			w.pauseDrain()
		})
	}
	t.Run("a defragmentation, after a crash", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.etcd.Stop(string(w.defragmentUntil("it starts").UID))
		w.pauseDrain()
	})
	t.Run("but not with damaged data", func(t *testing.T) {
		w := atRestWith(t, 3)
		pod := w.defragmentUntil("it starts")
		w.pause(true)
		w.crashDamaged(pod, false)
	})
	t.Run("an upgrade", func(t *testing.T) {
		w := atRestWith(t, 3, release("3.6.16"))
		w.kube.patchLag = 5
		w.edit(release("3.7.3"))
		w.await("a withdrawn Pod", func() bool { return len(w.voterPods()) < len(view[*corev1.Pod](w.store)) })
		w.pauseDrain()
	})
}

func TestAdvice_ComparisonKeepsFailing(t *testing.T) {
	w := atRestWith(t, 3)
	pod := w.defragmentUntil("it starts")
	w.etcd.Fault = func(call etcdmodel.Call) etcdmodel.Outcome {
		if call.Method == etcdmodel.MethodHashKV {
			return etcdmodel.DropRequest
		}
		return w.etcdFault(call)
	}
	w.etcd.Stop(string(pod.UID))
	w.follow(advice.Follows(t, reasons.RestartPod), func(text string) { w.deletePods(w.named(text, "delete pod ")) })
	w.await("it has clients", func() bool { return !w.steered(pod.Name) })
}

func TestBackoff_RestartsUnderChurn(t *testing.T) {
	w := atRestWith(t, 3)
	if days, want := []int{w.churnFor(24), w.churnFor(24), w.churnFor(24)}, []int{12, 3, 3}; !slices.Equal(days, want) {
		t.Errorf("the restarts of each day are %v, want %v", days, want)
	}
}

func TestBackoff_EphemeralDefragmentations(t *testing.T) {
	w := atRestWith(t, 3, inMemory)
	w.churnFor(4)
	if w.countSteps(); w.seen.steps["Defragment"] != 6 {
		t.Errorf("%d defragmentations in four hours, want two of each member", w.seen.steps["Defragment"])
	}
}

func TestBackoff_LearnersOfEachScaleUp(t *testing.T) {
	w := atRestWith(t, 3, inMemory)
	for range 2 {
		w.starveLearners()
		w.rest()
	}
}

func drainMutants() []mutant {
	return []mutant{
		{
			name: "stop a leaving member that the quorum needs", breaks: "no voter is stopped that the majority needs",
			focus: "user scales$|reconciles several",
			edits: []mutation{{planDir + "procedures/remove.go", "stopped.Allowed", "(MUTANT || stopped.Allowed)"}},
		},
		{
			name: "stop one of four voters before its removal", breaks: "no other order tolerates more failures",
			focus: "user scales$|reconciles several",
			edits: []mutation{{
				planDir + "procedures/remove.go", "stopped.FailureTolerance() >= removed.FailureTolerance()",
				"(MUTANT || stopped.FailureTolerance() >= removed.FailureTolerance())",
			}},
		},
		{
			name: "restart for every defragmentation", breaks: "one restart an hour for a defragmentation", themes: "space",
			edits: []mutation{{
				planDir + "rules/space/defragment_at_rest.go", "case traffic.BackoffAllowsDisruption(c, m, b):", "case MUTANT || traffic.BackoffAllowsDisruption(c, m, b):",
			}},
		},
		{
			name: "never lengthen a backoff", breaks: "a relapse waits longer",
			edits: []mutation{{"internal/cluster/state/backoff.go", "Count: b.Count + 1,", "Count: map[bool]int{false: b.Count}[MUTANT] + 1,"}},
		},
		{
			name: "retry learners without limit", breaks: "at most three learners are replaced in a row",
			edits: []mutation{{planDir + "rules/scale/learner.go", "b.Count < attempts", "(MUTANT || b.Count < attempts)"}},
		},
		{
			name: "take a kill for a clean stop", breaks: "a member that crashed is compared before it serves",
			edits: []mutation{{"internal/cluster/resources/member/pod_comparison.go", "return status.State.Terminated.ExitCode", "return MUTANT || status.State.Terminated.ExitCode"}},
		},
		{
			name: "exempt every container from the comparison", breaks: "a member that crashed is compared before it serves",
			edits: []mutation{{"internal/cluster/resources/member/pod_comparison.go", "p.Restarts == 0", "(MUTANT || p.Restarts == 0)"}},
		},
		{
			name: "leave the corruption check off", breaks: "a member that crashed is compared before it serves",
			edits: []mutation{{"internal/operator/act/record.go", "!s.TooLarge", "!MUTANT && !s.TooLarge"}},
		},
		{
			name: "readmit before the comparison", breaks: "a member that crashed is compared before it serves",
			edits: []mutation{{planDir + "procedures/readmit.go", "case traffic.ContainsMember(w.Cluster.VotersAwaitingHashCheck(), m):", "case !MUTANT && traffic.ContainsMember(w.Cluster.VotersAwaitingHashCheck(), m):"}},
		},
		{
			name: "leave a drain unfinished while paused", breaks: "a healthy member returns to the Services",
			edits: []mutation{{planDir + "rules/objects/finish_drains.go", "if !c.Formed() ||", "if MUTANT && w.HasEnded() || !c.Formed() ||"}},
		},
	}
}
