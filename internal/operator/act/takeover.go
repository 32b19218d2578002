package act

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/steps"
)

// liftTimeout bounds the call that lifts a fence.
const liftTimeout = 10 * time.Second

// takeover carries out steps of which only LiftFence and ResumeSource change the source.
func (e *Executor) takeover(ctx context.Context, w *writer, c *state.Cluster, step steps.Step) error {
	r := c.Takeover()
	if r == nil {
		return fmt.Errorf("the recovery ConfigMap no longer exists: %w", errChanged)
	}
	t := r.Takeover
	switch s := step.(type) {
	case steps.BeginTakeOver:
		t.Trial, t.Fence = &s.Trial, records.FenceOf(c.Object, *r)
	case steps.RecordFence:
		t.FencedAt = s.At.UTC()
	case steps.RecordFinalCopy:
		t.Copy, t.FencedAt = &s.Copy, pauseStart(c, r, s.Copy)
	case steps.RecordLaterWrites:
		t.LaterWrites = true
	case steps.CancelTakeOver:
		t.Canceled = s.Why
		if err := recordTakeover(ctx, w, r, t); err != nil {
			return err
		}
		return e.latch(ctx, w, c, steps.RestartBootstrap{
			Generation: c.Latch.Generation + 1, Size: c.Replicas(), Version: c.Version(),
		})
	case steps.LiftFence:
		if s.Intact && !t.Intact {
			t.Intact = true // lifting the fence destroys the proof, so that waits for the next reconcile
			break
		}
		if err := e.lift(ctx, c, r); err != nil {
			return err
		}
		t.Lifted = true
	case steps.RecordReturn:
		t.Return = &state.SourceReturn{At: c.Now.UTC(), Generation: c.Object.Generation}
	case steps.RecordRollBack:
		t.RolledBack = true
	case steps.ResumeSource:
		if err := e.lift(ctx, c, r); err != nil {
			return err
		}
		t.Resumed = true
	default:
		return noExecutor(step)
	}
	return recordTakeover(ctx, w, r, t)
}

// pauseStart is the earliest known time of the fence. The Pod's own time comes from its node's clock, so it only counts
// if it is plausible.
func pauseStart(c *state.Cluster, r *state.Recovery, copied state.SourceReport) time.Time {
	start := r.Takeover.FencedAt
	if start.IsZero() {
		start = c.Now
	}
	byPod := copied.FencedAt
	if s := r.Salvage; s != nil && byPod.Before(s.Created) {
		byPod = s.Created
	}
	if byPod.Before(start) {
		start = byPod
	}
	return start.UTC()
}

func (e *Executor) lift(ctx context.Context, c *state.Cluster, r *state.Recovery) error {
	access, _, err := observe.SourceAccess(ctx, e.Live, c, r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, liftTimeout)
	defer cancel()
	if err := e.Sources.Lift(ctx, access, r.Takeover.Trial.ClusterID, r.Takeover.Fence); err != nil {
		return fmt.Errorf("lift the fence of the source: %w", err)
	}
	return nil
}

// recordTakeover changes the record only if it is still as it was observed.
func recordTakeover(ctx context.Context, w *writer, r *state.Recovery, t state.Takeover) error {
	record := &corev1.ConfigMap{}
	record.Namespace, record.Name = w.cluster.Namespace, r.Object
	current := false
	err := w.uncached().change(ctx, record, r.UID, func() {
		if current = record.ResourceVersion == r.ResourceVersion; current {
			records.RecordTakeover(record, t)
		}
	})
	if err == nil && !current {
		return fmt.Errorf("the recovery ConfigMap was changed: %w", errChanged)
	}
	return err
}
