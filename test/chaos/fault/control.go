package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

const operatorProgram = "quorate"

func (s *scene) killAPIServer(ctx context.Context) error {
	s.cure(func(ctx context.Context) error { return s.kube(ctx, "apiserver", "start") })
	return s.kube(ctx, "apiserver", "kill")
}

func (s *scene) removeOperator(ctx context.Context) error {
	s.cure(s.StartOperator)
	ctx, cancel := context.WithTimeout(ctx, aimTime)
	defer cancel()
	return s.ScaleOperator(ctx, 0)
}

// cutOperator leaves the leading operator with the API server, and without the members.
func (s *scene) cutOperator(ctx context.Context) error {
	pod, err := s.OperatorPod(ctx)
	if err != nil {
		return err
	}
	return s.drop(ctx, pod.Spec.NodeName,
		fmt.Sprintf("ip saddr %s tcp dport %d-%d", pod.Status.PodIP, metadata.ClientPort, metadata.MetricsPort))
}

// addOperator runs a second operator that ignores the Lease, like one that has not noticed that it lost the Lease.
func (s *scene) addOperator(ctx context.Context) error {
	first, err := s.OperatorPod(ctx)
	if err != nil {
		return err
	}
	second := &corev1.Pod{Namespace: first.Namespace, Name: "second", Spec: first.Spec}
	manager := &second.Spec.Containers[0]
	manager.Args = slices.DeleteFunc(manager.Args, func(arg string) bool { return arg == "--leader-elect" })
	s.cure(func(ctx context.Context) error { return client.IgnoreNotFound(s.Client.Delete(ctx, second)) })
	if err := s.Client.Create(ctx, second); err != nil {
		return err
	}
	return cluster.Retry(ctx, aimTime, func(context.Context) error {
		_, err := framework.Process(second, operatorProgram)
		s.record.From = s.Now()
		return err
	})
}

// killOperatorAfterSteps kills each operator as soon as it logs a step, and the last one in any case.
func (s *scene) killOperatorAfterSteps(ctx context.Context) error {
	kills, seen := 0, len(s.Acts())
	var err error
	for s.left() > 0 && ctx.Err() == nil {
		if err = s.killOperatorAfter(ctx, seen); err == nil {
			kills++
		}
		cluster.Sleep(ctx, 200*time.Millisecond)
		if err == nil {
			seen = len(s.Acts())
		}
	}
	s.record.Note = fmt.Sprintf("%d times", kills)
	if kills == 0 {
		return errors.Join(errors.New("no operator was killed"), err)
	}
	return nil
}

// killOperatorAfter waits for one more act. Pods and Lease go, too, or the next operator would wait for 15 s or longer.
func (s *scene) killOperatorAfter(ctx context.Context, acts int) error {
	pod, err := s.OperatorPod(ctx)
	if err != nil {
		return err
	}
	process, err := framework.Process(pod, operatorProgram)
	if err != nil {
		return err
	}
	for len(s.Acts()) == acts && s.left() > 0 && ctx.Err() == nil {
		time.Sleep(5 * time.Millisecond)
	}
	if err := process.Kill(); err != nil {
		return err
	}
	s.killStandbys(ctx)
	lease := &coordinationv1.Lease{Namespace: pod.Namespace, Name: metadata.OperatorLease}
	return errors.Join(s.KillOperator(ctx), client.IgnoreNotFound(s.Client.Delete(ctx, lease)))
}

// killStandbys keeps a standby from taking the Lease just before its Pod is deleted, after which it cannot release it.
// One that is missed can only delay the next operator.
func (s *scene) killStandbys(ctx context.Context) {
	pods, _ := s.OperatorPods(ctx)
	for _, pod := range pods {
		if process, err := framework.Process(&pod, operatorProgram); err == nil {
			_ = process.Kill()
		}
	}
}
