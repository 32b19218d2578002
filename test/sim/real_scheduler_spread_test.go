//go:build integration

package sim

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/act"
)

// newSpreadCase has a default cluster on the nodes of one zone, which the operator has labeled, and spare nodes.
func newSpreadCase(t *testing.T, plane *controlPlane, used, spare int) *schedulerJudge {
	small := podTemplate{cpuPercent: 10}
	c := schedulingCase{
		zones: strings.Repeat("a", used), next: onZonalDisk, before: small, after: small,
		nodes: slices.Repeat([]drawnNode{{zone: "a"}}, used+spare),
	}
	return &schedulerJudge{caseWorld: newCaseWorld(t, c), plane: plane, seen: map[string]int{}}
}

// stoppedVoterPod stops the leaving voter, and returns its next Pod.
func (j *schedulerJudge) stoppedVoterPod(labeled bool) *corev1.Pod {
	j.stopLeavingVoter()
	pod := j.nextPod(j.observe(j.cluster(), j.realNodes()), nil)
	member.SetApart(pod, labeled)
	return pod
}

// checkLabelBindsSpread: a new Pod may run anywhere. With the label, as an autoscaler simulates it, and as a placeholder,
// it may run only where no other member does.
func checkLabelBindsSpread(t *testing.T, plane *controlPlane) {
	for name, row := range map[string]struct {
		used, spare int
		free        []string
	}{
		"apart":                   {3, 0, []string{"node-2"}},
		"on one node":             {1, 0, nil},
		"on two nodes":            {2, 0, nil},
		"next to a free node":     {2, 1, []string{"node-new-1"}},
		"on one node of very few": {1, 1, []string{"node-new-1"}},
	} {
		t.Run(name, func(t *testing.T) {
			j := newSpreadCase(t, plane, row.used, row.spare)
			request := state.PlaceholderRequest{Member: leavingVoter, Leaving: []string{leavingVoter}, Apart: true}
			if got := j.checkModel(jobs.PlaceholderPod(j.observe(j.cluster(), j.realNodes()), request)); !slices.Equal(got.possible, row.free) {
				t.Errorf("the placeholder can run on %v, want %v. %s", got.possible, row.free, got.message)
			}
			pod := j.stoppedVoterPod(false)
			if got := j.checkModel(pod); len(got.possible) != row.used+row.spare {
				t.Errorf("a new Pod can run on %v, want all nodes. %s", got.possible, got.message)
			}
			member.SetApart(pod, true)
			if got := j.checkModel(pod); !slices.Equal(got.possible, row.free) || len(got.preempted()) > 0 {
				t.Errorf("a labeled Pod can run on %v and preempts %v, want %v. %s", got.possible, got.preempted(), row.free, got.message)
			}
		})
	}
}

// checkPendingPodIsReleased: a moved member whose room was taken gets the crowded node once it loses the label.
func checkPendingPodIsReleased(t *testing.T, plane *controlPlane) {
	j := newSpreadCase(t, plane, 2, 0)
	pod, s := j.withRealClaim(j.stoppedVoterPod(true)), j.sceneIn(usualBudget)
	plane.load(t, s)
	pod = plane.inScene(s, pod)
	plane.create(t, pod)
	plane.awaitPod(t, pod, "is unschedulable", func() bool { return whyUnschedulable(pod) != "" })
	labeled := pod.DeepCopy()
	member.SetApart(pod, false)
	noError(t, plane.client.Patch(t.Context(), pod, client.MergeFrom(labeled)))
	plane.awaitPod(t, pod, "is bound", func() bool { return pod.Spec.NodeName != "" })
}

// checkPolicySpreadWins sends the Pod as a policy would leave it, with a second required constraint for the hostname.
func checkPolicySpreadWins(t *testing.T, plane *controlPlane) {
	j := newSpreadCase(t, plane, 3, 0)
	pod := plane.inScene(j.sceneIn(usualBudget), j.withRealClaim(j.stoppedVoterPod(false)))
	addPolicySpread(pod)
	if got := j.checkModel(pod); got.kind() != podRefused {
		t.Fatalf("the Pod with both constraints is %s", got.kind())
	}
	noError(t, act.WithOptionalSpread(plane.client).Create(t.Context(), pod, client.DryRunAll))
	if hasDefaultSpread(pod) || !hasOwnSpread(pod) {
		t.Errorf("the Pod has %v, want only the policy's constraint", pod.Spec.TopologySpreadConstraints)
	}
}
