package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

const (
	// aimTime is how long a fault waits for its target. Another fault may have taken the target or the API server away.
	aimTime  = time.Minute
	healTime = 3 * time.Minute
)

// Fault is a planned fault.
type Fault struct {
	Kind   Kind
	Target Role
	// Start counts from the beginning of its step.
	Start, Length time.Duration
}

func (f Fault) String() string {
	text := f.Kind.Name
	if f.Kind.Is(Member) {
		text += fmt.Sprintf(" (%s)", f.Target)
	}
	text += fmt.Sprintf(" at %s", f.Start)
	if f.Kind.Is(Permanent) {
		text += fmt.Sprintf(" with a deadline of %s", f.Length)
	} else if f.Length > 0 {
		text += fmt.Sprintf(" for %s", f.Length)
	}
	return text
}

// scene is one attempt to cause a fault.
type scene struct {
	*cluster.Cluster
	// pod is the target, for kinds that have one.
	pod    *corev1.Pod
	length time.Duration
	record history.Fault
	cures  []func(context.Context) error
	// manual are the actions that the administrator can take when the status describes them in words.
	manual []manualAction
}

// Run causes the fault and heals it, even if the context ends. An error means that something is not healed.
func (f Fault) Run(ctx context.Context, c *cluster.Cluster) (history.Fault, error) {
	var s *scene
	var unhealed error
	missed := cluster.Retry(ctx, aimTime, func(context.Context) error {
		s = &scene{Cluster: c, length: f.Length, record: history.Fault{Kind: f.Kind.Name}}
		err := f.cause(ctx, s)
		if err != nil {
			unhealed = errors.Join(unhealed, s.heal(ctx))
		}
		return err
	})
	switch {
	case missed != nil:
		s.record.Missed, s.record.Members = missed.Error(), nil
	case f.Kind.Is(Permanent):
		if s.record.Slow != "" {
			s.awaitAvoidance(ctx)
		} else {
			s.attend(ctx)
		}
		s.record.To = c.Now() // what follows is cleanup, and must not count as a recovery
		return s.record, errors.Join(unhealed, s.heal(ctx))
	default:
		cluster.Sleep(ctx, s.left())
		unhealed = errors.Join(unhealed, s.heal(ctx))
	}
	s.record.To = c.Now()
	return s.record, unhealed
}

func (f Fault) cause(ctx context.Context, s *scene) error {
	s.record.From = s.Now()
	if f.Kind.Is(Member) {
		if s.pod = f.Target.find(s.Cluster); s.pod == nil {
			return fmt.Errorf("%s does not run", f.Target)
		}
		s.record.Members = []string{s.pod.Name}
	}
	return f.Kind.cause(s, ctx)
}

// left is how long the fault still lasts.
func (s *scene) left() time.Duration { return s.record.From + s.length - s.Now() }

// cure notes what ends the fault. It must do no harm when it runs again.
func (s *scene) cure(cure func(context.Context) error) { s.cures = append(s.cures, cure) }

// undoLater makes the undo of a fault its cure, if it was caused.
func (s *scene) undoLater(undo framework.Undo, err error) error {
	if err == nil {
		s.cure(func(context.Context) error { return undo() })
	}
	return err
}

func (s *scene) heal(ctx context.Context) error {
	var failures []error
	for _, cure := range slices.Backward(s.cures) {
		if err := cluster.Retry(context.WithoutCancel(ctx), healTime, cure); err != nil {
			failures = append(failures, fmt.Errorf("heal %q: %w", s.record.Kind, err))
		}
	}
	return errors.Join(failures...)
}

// kube runs a command of the local Kubernetes to its end, because half of a fault cannot be healed.
func (s *scene) kube(ctx context.Context, args ...string) error {
	_, err := s.Run(context.WithoutCancel(ctx), s.Tool(args...)...)
	return err
}
