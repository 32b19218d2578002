package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

// awayFrom chooses a follower on another node than the operator's, which is to see the loss and not to be lost itself.
func awayFrom(node string, followers []memberState) (memberState, error) {
	for _, m := range followers {
		if m.pod.Spec.NodeName != node {
			return m, nil
		}
	}
	return memberState{}, fmt.Errorf("all %d followers run on %s, the operator's node", len(followers), node)
}

// lose takes the Pod's node away for good, as when a machine breaks and a cloud's controller deletes its Node.
// Kubernetes must have noticed before: what became of a Pod that is still called ready, nobody knows.
func (s *stage) lose(ctx context.Context, pod *corev1.Pod) error {
	if err := s.env.Node(ctx, "kill", pod.Spec.NodeName); err != nil {
		return err
	}
	err := repeat(ctx, "lose "+pod.Spec.NodeName, func(ctx context.Context) error {
		var now corev1.Pod
		err := s.env.Client.Get(ctx, client.ObjectKeyFromObject(pod), &now)
		if err == nil && framework.PodReady(&now) {
			err = fmt.Errorf("the Pod %s is still ready by its last status", pod.Name)
		}
		return err
	})
	if err == nil {
		err = repeat(ctx, "wait for kube-proxy", s.serviceAnswers)
	}
	if err != nil {
		return err
	}
	return s.env.Client.Delete(ctx, &corev1.Node{Name: pod.Spec.NodeName})
}

// serviceAnswers fails while the client Service still leads to a dead Pod. kube-proxy lags up to a second behind the
// Pod's status, and a client that starts in that time can wait 20 s for its connection, with or without the operator.
func (s *stage) serviceAnswers(ctx context.Context) error {
	const dials = 25 // all of them miss one of three Pods once in 25,000 times
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for range dials {
		conn, err := s.network.Dial(ctx, s.serviceAddress())
		if err != nil {
			return err
		}
		_ = conn.Close() // nothing was sent
	}
	return nil
}

// bringBack boots the node and waits until it can run Pods again, also when ctx was cancelled.
func bringBack(ctx context.Context, e *framework.Environment, node string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	err := e.Node(ctx, "start", node)
	if err == nil {
		err = e.AwaitNode(ctx, node)
	}
	if err != nil {
		return fmt.Errorf("bring %s back (\"make kube-down kube-up\" starts afresh): %w", node, err)
	}
	return nil
}
