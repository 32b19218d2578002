package act

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/steps"
)

// liftTimeout bounds the call that lifts the fence of a takeover, so that the source etcd accepts writes again.
const liftTimeout = 10 * time.Second

func beginTakeOver(ctx context.Context, w *writer, c *state.Cluster, s steps.BeginTakeOver) error {
	return changeTakeover(ctx, w, c, func(t *state.Takeover) {
		t.Trial, t.Fence = &s.Trial, records.FenceOf(c.Object, *c.Takeover())
	})
}

func recordFinalCopy(ctx context.Context, w *writer, c *state.Cluster, s steps.RecordFinalCopy) error {
	return changeTakeover(ctx, w, c, func(t *state.Takeover) {
		t.Copy, t.FencedAt = &s.Copy, pauseStart(c, c.Takeover(), s.Copy)
	})
}

func cancelTakeOver(ctx context.Context, w *writer, c *state.Cluster, s steps.CancelTakeOver) error {
	if err := changeTakeover(ctx, w, c, func(t *state.Takeover) { t.Canceled = s.Why }); err != nil {
		return err
	}
	return restartBootstrap(ctx, w, c, steps.RestartBootstrap{
		Generation: c.Latch.Generation + 1, Size: c.Replicas(), Version: c.Version(),
	})
}

func (e *Executor) liftFence(ctx context.Context, c *state.Cluster, s steps.LiftFence) error {
	if r := c.Takeover(); r != nil && s.Intact && !r.Takeover.Intact {
		// Lifting the fence destroys the proof that the source is intact. So the proof is recorded now, and the next
		// reconcile lifts the fence.
		return changeTakeover(ctx, e.writer(c), c, func(t *state.Takeover) { t.Intact = true })
	}
	if err := e.lift(ctx, c); err != nil {
		return err
	}
	return changeTakeover(ctx, e.writer(c), c, func(t *state.Takeover) { t.Lifted = true })
}

func recordReturn(ctx context.Context, w *writer, c *state.Cluster, _ steps.RecordReturn) error {
	return changeTakeover(ctx, w, c, func(t *state.Takeover) {
		t.Return = &state.SourceReturn{At: c.Now.UTC(), Generation: c.Object.Generation}
	})
}

func (e *Executor) resumeSource(ctx context.Context, c *state.Cluster, _ steps.ResumeSource) error {
	if err := e.lift(ctx, c); err != nil {
		return err
	}
	return changeTakeover(ctx, e.writer(c), c, func(t *state.Takeover) { t.Resumed = true })
}

// pauseStart returns the earliest known time at which the source etcd stopped accepting writes. The time that the
// copying Pod reports comes from its node's clock, so it counts as no earlier than the Pod's creation.
func pauseStart(c *state.Cluster, r *state.Reseed, copied podresult.SourceReport) time.Time {
	start := r.Takeover.FencedAt
	if start.IsZero() {
		start = c.Now
	}
	byPod := copied.FencedAt
	if s := r.SeedPod; s != nil && byPod.Before(s.Created) {
		byPod = s.Created
	}
	if byPod.Before(start) {
		start = byPod
	}
	return start.UTC()
}

func (e *Executor) lift(ctx context.Context, c *state.Cluster) error {
	r := c.Takeover()
	if r == nil {
		return errRecordGone
	}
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

// changeTakeover applies change to the takeover's record in the recovery ConfigMap, but only if the ConfigMap has not
// changed since it was observed.
func changeTakeover(ctx context.Context, w *writer, c *state.Cluster, change func(*state.Takeover)) error {
	r := c.Takeover()
	if r == nil {
		return errRecordGone
	}
	t := r.Takeover
	change(&t)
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
