package sim

import (
	"testing"
	"time"
)

// freeze freezes the member's etcd until something ends it. It returns how long that took, and whether the Pod stayed.
func (w *advised) freeze(name string) (took time.Duration, samePod bool) {
	w.t.Helper()
	pod, began := w.pod(name), w.now
	w.stick(pod, frozen)
	for w.stuckIn(pod) == frozen && w.livePod(pod).DeletionTimestamp == nil && w.now.Sub(began) < 2*time.Minute {
		w.step(0)
	}
	took = w.now.Sub(began)
	w.steps(5)
	w.rest()
	return took, w.pod(name).UID == pod.UID
}

func TestFrozenMember_OperatorRestartsItWithBackoff(t *testing.T) {
	w := atRestWith(t, 3)
	leader, _ := w.roles()
	for i, step := range []struct {
		after      time.Duration
		byOperator bool
	}{{0, true}, {0, false}, {time.Hour, true}, {time.Hour, false}} {
		w.now = w.now.Add(step.after)
		if took, samePod := w.freeze(leader); samePod == step.byOperator || (took <= 40*time.Second) != step.byOperator {
			t.Errorf("freeze %d ended after %s, and the Pod stayed: %t", i+1, took, samePod)
		}
	}
}

func TestFrozenMember_KubeletRestartsIt(t *testing.T) {
	for name, row := range map[string]struct {
		replicas int32
		edit     specEdit
		cordoned bool
	}{
		"ephemeral":          {3, inMemory, false},
		"with manual repair": {3, manualRepair, false},
		"on a cordoned node": {3, defaultPlacement, true},
		"the only member":    {1, defaultPlacement, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, row.replicas, row.edit)
			w.kube.cordon(w.pod("demo-0").Spec.NodeName, row.cordoned)
			if took, samePod := w.freeze("demo-0"); !samePod || took > 90*time.Second {
				t.Errorf("the freeze ended after %s, and the Pod stayed: %t", took, samePod)
			}
		})
	}
}
