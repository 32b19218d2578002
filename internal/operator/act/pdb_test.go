package act

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (w *world) minAvailable() int {
	w.t.Helper()
	var budget policyv1.PodDisruptionBudget
	key := client.ObjectKey{Namespace: "shop", Name: metadata.PDBName("demo")}
	if err := w.api.Get(w.t.Context(), key, &budget); err != nil {
		w.t.Fatal(err)
	}
	return budget.Spec.MinAvailable.IntValue()
}

// Three voters have Pods, which a second operator's cache may not show.
func TestApplyPDB_CountsLivePods(t *testing.T) {
	tests := []struct {
		name                  string
		before, planned, want int
	}{
		{name: "created for fewer voters than have Pods", planned: 1, want: 2},
		{name: "created for more voters", planned: 3, want: 3},
		{name: "lowered for fewer voters than have Pods", before: 3, planned: 1, want: 2},
		{name: "lowered to a majority", before: 3, planned: 2, want: 2},
		{name: "raised", before: 1, planned: 2, want: 2},
		{name: "left as it is", before: 1, planned: 1, want: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := memberWorld(t)
			c, trust := w.kept.Cluster, w.kept.Trust().Name
			w.create(podOf(c, 1, trust), podOf(c, 2, trust))
			if tt.before > 0 {
				w.create(network.PDB(c, tt.before))
			}
			if err := w.do(w.observe(), steps.ApplyDisruptionBudget{MinAvailable: tt.planned}); err != nil {
				t.Fatal(err)
			}
			if n := w.minAvailable(); n != tt.want {
				t.Errorf("minAvailable is %d, want %d", n, tt.want)
			}
		})
	}
}

// Three voters run, and the PDB was raised for a fourth. A learner that is labeled as a voter but stays down must not
// block drains.
func TestApplyPDB_LearnerDownDuringPromotion(t *testing.T) {
	exited := func(ago time.Duration) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(now.Add(-ago))}}
	}
	for name, tc := range map[string]struct {
		learner  corev1.ContainerState
		promoted bool
		want     int
	}{
		"it runs, and may be promoted at any moment":      {corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, false, 3},
		"it has just stopped, and may have been promoted": {exited(time.Second), false, 3},
		"it has been down for long":                       {exited(2 * time.Minute), false, 2},
		"a voter counts, however long it has been down":   {exited(2 * time.Minute), true, 3},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, managed(t))
			w.create(network.PDB(w.kept.Cluster, 3))
			c := w.observe()
			c.Etcd.Listed, c.Members = true, nil
			latch := records.NewLatch(w.kept.Cluster, 1, "token-1", 5, statetest.Version)
			for _, in := range records.LatchMembers(w.kept.Cluster, latch)[:4] {
				pod := member.Pod(w.kept.Cluster, in, state.Start{Voter: true, InitialCluster: latch.InitialCluster})
				pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: member.EtcdContainer, State: tc.learner}}
				w.create(pod)
				c.Members = append(c.Members, state.Member{ID: in.MemberID, Learner: in.Slot == 3 && !tc.promoted})
			}
			if err := w.do(c, steps.ApplyDisruptionBudget{MinAvailable: 2}); err != nil {
				t.Fatal(err)
			}
			if n := w.minAvailable(); n != tc.want {
				t.Errorf("minAvailable is %d, want %d", n, tc.want)
			}
		})
	}
}
