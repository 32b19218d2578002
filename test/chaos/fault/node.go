package fault

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/quorate/quorate/test/chaos/cluster"
)

// hitNodes records that the fault hits all members of the nodes, and returns their Pods.
func (s *scene) hitNodes(nodes ...string) []*corev1.Pod {
	var pods []*corev1.Pod
	s.record.Members, s.record.Note = nil, strings.Join(nodes, ", ")
	for _, pod := range s.Objects().Pods.Items {
		if slices.Contains(nodes, pod.Spec.NodeName) {
			pods, s.record.Members = append(pods, pod.DeepCopy()), append(s.record.Members, pod.Name)
		}
	}
	return pods
}

// hitNode returns the node of the target.
func (s *scene) hitNode() string {
	s.hitNodes(s.pod.Spec.NodeName)
	return s.pod.Spec.NodeName
}

func (s *scene) blackoutOne(ctx context.Context) error { return s.blackout(ctx, s.pod.Spec.NodeName) }

func (s *scene) blackoutAll(ctx context.Context) error {
	var nodes corev1.NodeList
	if err := s.Client.List(ctx, &nodes); err != nil {
		return err
	}
	var names []string
	for _, node := range nodes.Items {
		names = append(names, node.Name)
	}
	return s.blackout(ctx, names...)
}

func (s *scene) blackout(ctx context.Context, nodes ...string) error {
	s.hitNodes(nodes...)
	for _, node := range nodes {
		s.cure(func(ctx context.Context) error { return s.Node(ctx, "start", node) })
	}
	return s.kube(ctx, append([]string{"node", "blackout"}, nodes...)...)
}

// drainNode evicts the members of a node, as far as the disruption budget allows it in time.
func (s *scene) drainNode(ctx context.Context) error {
	pods := s.hitNodes(s.pod.Spec.NodeName)
	s.cure(func(ctx context.Context) error { return s.Cordon(ctx, s.pod.Spec.NodeName, false) })
	if err := s.Cordon(ctx, s.pod.Spec.NodeName, true); err != nil {
		return err
	}
	for s.left() > 0 && len(pods) > 0 && cluster.Sleep(ctx, time.Second/2) {
		pods = slices.DeleteFunc(pods, func(pod *corev1.Pod) bool {
			return s.Client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{}) == nil
		})
	}
	s.record.Note += fmt.Sprintf(", %d evicted", len(s.record.Members)-len(pods))
	return nil
}
