package etcdcluster

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"
)

func TestNodeChanged_IgnoresInitialList(t *testing.T) {
	for atStart, want := range map[bool]bool{true: false, false: true} {
		e := event.CreateEvent{Object: &corev1.Node{}, IsInInitialList: atStart}
		if got := nodeChanged().Create(e); got != want {
			t.Errorf("in the initial list: %t; triggers a reconcile: %t, want %t", atStart, got, want)
		}
	}
}
