package main

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAwayFrom_SparesOperatorNode(t *testing.T) {
	on := func(nodes ...string) []memberState {
		var members []memberState
		for _, n := range nodes {
			members = append(members, memberState{pod: corev1.Pod{Spec: corev1.PodSpec{NodeName: n}}})
		}
		return members
	}
	for _, followers := range [][]memberState{on("a", "b"), on("b", "a"), on("b", "c")} {
		m, err := awayFrom("a", followers)
		if err != nil || m.pod.Spec.NodeName != "b" {
			t.Errorf("of %d followers, chose the one on %q (%v), want b", len(followers), m.pod.Spec.NodeName, err)
		}
	}
	if m, err := awayFrom("a", on("a", "a")); err == nil {
		t.Errorf("all followers are on the operator's node: chose the one on %q, want an error", m.pod.Spec.NodeName)
	}
}
