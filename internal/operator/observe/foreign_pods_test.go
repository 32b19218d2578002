package observe

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// fullNodeReader has a node that the Pod "member" fills. It lists an empty page of waiting Pods, and then the second one.
func fullNodeReader(second []corev1.Pod, secondErr error) client.Reader {
	node := &corev1.Node{Name: "node", Status: corev1.NodeStatus{
		Allocatable: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")},
	}}
	list := func(_ context.Context, _ client.WithWatch, into client.ObjectList, opts ...client.ListOption) error {
		pods, asked := into.(*corev1.PodList), new(client.ListOptions).ApplyOptions(opts)
		switch on, _ := asked.FieldSelector.RequiresExactMatch("spec.nodeName"); {
		case on == node.Name:
			pods.Items = []corev1.Pod{{UID: "member"}}
		case asked.Continue == "":
			pods.Continue = "second"
		default:
			pods.Items = second
			return secondErr
		}
		return nil
	}
	return fake.NewClientBuilder().WithObjects(node).WithInterceptorFuncs(interceptor.Funcs{List: list}).Build()
}

func TestWaitingPodTakesRoom(t *testing.T) {
	c := statetest.Formed(3).Build()
	own := corev1.Pod{OwnerReferences: []metav1.OwnerReference{{UID: c.Object.UID, Controller: new(true)}}}
	for name, row := range map[string]struct {
		waiting []corev1.Pod
		err     error
		taken   bool
	}{
		"no Pod waits":                    {},
		"a Pod waits, on the second page": {waiting: []corev1.Pod{{}}, taken: true},
		"the cluster's own Pod waits":     {waiting: []corev1.Pod{own}},
		"the second page cannot be read":  {err: errors.New("timeout")},
	} {
		o := &Observer{Nodes: true, Live: fullNodeReader(row.waiting, row.err)}
		taken, err := o.WaitingPodTakesRoom(t.Context(), c, state.Pod{UID: "member", Node: "node"})
		if taken != row.taken || !errors.Is(err, row.err) {
			t.Errorf("%s: the room is taken: %t, with the error %v", name, taken, err)
		}
	}
}
