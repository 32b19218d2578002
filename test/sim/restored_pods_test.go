package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// podsBehindServices are the Pods to which the client Service and the first member's Service lead.
func (w *advised) podsBehindServices() []string {
	return slices.Concat(w.readyBehind(metadata.ClientServiceName(clusterName)), w.readyBehind("demo-0"))
}

func TestRestoredPods_GetNoClientsBehindArchive(t *testing.T) {
	w := atRestWith(t, 3)
	w.forkHistory(6, 0)
	w.wait(2 * time.Minute)
	if serving := w.podsBehindServices(); len(serving) > 0 || w.conditionReason(v1alpha1.ConditionAvailable) != v1alpha1.ReasonVolumeRebound {
		t.Errorf("the Services lead to %v:\n%s", serving, describeStatus(w.cluster()))
	}
}

func TestRestoredPods_ServeWithoutArchive(t *testing.T) {
	w := atRestWith(t, 3)
	w.writeOnce()
	w.snapshot()
	before := w.truth()
	for _, pod := range w.podsWithoutHelpers() {
		must(w.store.create(w.restoreCopy(pod)))
	}
	w.keepVolumes(before)
	if w.wait(2 * time.Minute); len(w.podsBehindServices()) != 4 {
		t.Errorf("the Services lead to %v:\n%s", w.podsBehindServices(), describeStatus(w.cluster()))
	}
}

func TestRestoredPods_StayUnavailableDuringPause(t *testing.T) {
	w := atRestWith(t, 3)
	w.forkHistory(6, 0)
	w.wait(2 * time.Minute)
	w.pause(true)
	w.wait(5 * time.Minute)
	if serving := w.podsBehindServices(); len(serving) > 0 || w.conditionReason(v1alpha1.ConditionAvailable) != v1alpha1.ReasonVolumeRebound {
		t.Errorf("the Services lead to %v:\n%s", serving, describeStatus(w.cluster()))
	}
}
