package sim

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// No user helps here, so the operator alone must find and replace the member.
func TestFullStop_CorruptMemberIsReplaced(t *testing.T) {
	for _, replicas := range []int32{3, 5} {
		w := newWorld(6)
		create(w, replicas, false)
		settle(w)
		pod := all[*corev1.Pod](w.store)[1]
		victim, _ := w.etcd.State(string(pod.UID))
		w.corruptInOutage(pod)
		minutesPass(w, 4)
		if w.truth().lists(victim.MemberID) || len(w.corruptAlarms()) > 0 || !asSpecified(w) || w.failed() {
			t.Errorf("of %d members, the corrupt one was not replaced; failures: %v\n\ntrace:\n%s", replicas, w.failures,
				strings.Join(w.trace, "\n"))
		}
	}
}

func TestRollout_LeavesClientsMinReadySeconds(t *testing.T) {
	const minReady = 30 * time.Second
	w := newWorld(6)
	create(w, 3, false, func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = new(int32(minReady.Seconds())) })
	settle(w)
	former, ready := map[types.UID]bool{}, map[types.UID]time.Time{}
	for _, pod := range all[*corev1.Pod](w.store) {
		former[pod.UID] = true
	}
	w.restartAll()
	for left, end := 3, w.now.Add(10*minReady); left > 0; {
		if w.now.After(end) || w.failed() {
			t.Fatalf("%d members were not restarted; failures: %v", left, w.failures)
		}
		w.step(0)
		before := left
		left = 0
		for _, pod := range all[*corev1.Pod](w.store) {
			if former[pod.UID] && pod.DeletionTimestamp == nil {
				left++
			} else if !former[pod.UID] && reasons.PodReady(pod) && ready[pod.UID].IsZero() {
				ready[pod.UID] = w.now
			}
		}
		for _, since := range ready {
			if left < before && w.now.Sub(since) < minReady {
				t.Errorf("a member is stopped when another has been ready for %s", w.now.Sub(since))
			}
		}
	}
	if len(ready) != 2 {
		t.Errorf("the last member is stopped when %d others are back", len(ready))
	}
}
