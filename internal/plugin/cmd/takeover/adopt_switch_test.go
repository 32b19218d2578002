package takeover

import (
	"errors"
	"maps"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/importer"
)

func TestAdopt_FailsWhileOperatorReportsUnswitchedAlias(t *testing.T) {
	t.Parallel()
	_, err := newTakeoverTest(t, oldEndpoint).run("", copied, func(c *v1alpha1.EtcdCluster) {
		switched(c)
		c.Status.Waits = []v1alpha1.Wait{{Reason: v1alpha1.ReasonAliasNotSwitched, Message: "it does not", Action: new("Patch it")}}
	})
	if err == nil || !strings.Contains(err.Error(), "Patch it") {
		t.Errorf("got %v, want the operator's advice", err)
	}
}

func TestAdopt_GatesSourceThatWasStoppedByHand(t *testing.T) {
	t.Parallel()
	m := newTakeoverTest(t, oldEndpoint)
	m.editSet(func(s *appsv1.StatefulSet) { s.Spec.Replicas = new(int32(0)) })
	if said, err := m.run("", switched); err != nil {
		t.Errorf("%v; said:\n%s", err, said)
	}
	m.expect("after the takeover", 0)
}

func TestAdopt_TerminatingPodLeavesServices(t *testing.T) {
	t.Parallel()
	m, key := newTakeoverTest(t, oldEndpoint), client.ObjectKey{Namespace: "shop", Name: "old-0"}
	var pod corev1.Pod
	err := m.api.Get(t.Context(), key, &pod)
	pod.Finalizers, pod.Labels["team"] = []string{"example.com/terminating"}, "a"
	if err := errors.Join(err, m.api.Update(t.Context(), &pod)); err != nil {
		t.Fatal(err)
	}
	_, _ = m.run("", copied)
	var now corev1.Pod
	if err := m.api.Get(t.Context(), key, &now); err != nil || !maps.Equal(now.Labels, map[string]string{"team": "a"}) {
		t.Errorf("the Pod has the labels %v: %v", now.Labels, err)
	}
}

// A sync during the pause scales the StatefulSet up again, which would never replace its gated Pod.
func TestAdopt_CancelDeletesGatedPods(t *testing.T) {
	t.Parallel()
	m, key := newTakeoverTest(t, oldEndpoint), client.ObjectKey{Namespace: "shop", Name: "old-0"}
	var pod corev1.Pod
	if err := m.api.Get(t.Context(), key, &pod); err != nil {
		t.Fatal(err)
	}
	_, _ = m.run("", copied)
	m.editSet(func(s *appsv1.StatefulSet) { s.Spec.Replicas = new(int32(1)) })
	pod.ResourceVersion, pod.Spec.SchedulingGates = "", []corev1.PodSchedulingGate{{Name: importer.Gate}}
	if err := m.api.Create(t.Context(), &pod); err != nil {
		t.Fatal(err)
	}
	_, _ = m.run("", canceling)
	m.expect("canceled", 1)
	if err := m.api.Get(t.Context(), key, &pod); !apierrors.IsNotFound(err) {
		t.Errorf("the gated Pod was not deleted: %v", err)
	}
}
