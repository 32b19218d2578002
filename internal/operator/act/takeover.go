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

// liftTimeout bounds the call that unblocks writes to the etcd that is being taken over (spec.adopt).
const liftTimeout = 10 * time.Second

func beginTakeOver(ctx context.Context, w *writer, c *state.Cluster, s steps.BeginTakeOver) error {
	return updateTakeoverRecord(ctx, w, c, func(t *state.Takeover) {
		t.Trial, t.Fence = &s.Trial, records.FenceOf(c.Object, *c.Takeover())
	})
}

func recordFinalCopy(ctx context.Context, w *writer, c *state.Cluster, s steps.RecordFinalCopy) error {
	return updateTakeoverRecord(ctx, w, c, func(t *state.Takeover) {
		t.Copy, t.FencedAt = &s.Copy, writePauseStartTime(c, c.Takeover(), s.Copy)
	})
}

func cancelTakeOver(ctx context.Context, w *writer, c *state.Cluster, s steps.CancelTakeOver) error {
	if err := updateTakeoverRecord(ctx, w, c, func(t *state.Takeover) { t.Canceled = s.Why }); err != nil {
		return err
	}
	return restartBootstrap(ctx, w, c, steps.RestartBootstrap{
		Generation: c.Latch.Generation + 1, Size: c.Replicas(), Version: c.Version(),
	})
}

func (e *Executor) unblockSourceAndRecord(ctx context.Context, c *state.Cluster, s steps.LiftFence) error {
	if r := c.Takeover(); r != nil && s.Intact && !r.Takeover.Intact {
		// Unblocking writes destroys the proof that the etcd being taken over is intact. So the proof is recorded now, and
		// the next reconcile unblocks the writes.
		return updateTakeoverRecord(ctx, e.writer(c), c, func(t *state.Takeover) { t.Intact = true })
	}
	if err := e.unblockSourceWrites(ctx, c); err != nil {
		return err
	}
	return updateTakeoverRecord(ctx, e.writer(c), c, func(t *state.Takeover) { t.Lifted = true })
}

func recordSourceReachableForRollback(ctx context.Context, w *writer, c *state.Cluster, _ steps.RecordReturn) error {
	return updateTakeoverRecord(ctx, w, c, func(t *state.Takeover) {
		t.Return = &state.RollbackSourceProof{At: c.Now.UTC(), Generation: c.Object.Generation}
	})
}

func (e *Executor) resumeSourceAfterRollback(ctx context.Context, c *state.Cluster, _ steps.ResumeSource) error {
	if err := e.unblockSourceWrites(ctx, c); err != nil {
		return err
	}
	return updateTakeoverRecord(ctx, e.writer(c), c, func(t *state.Takeover) { t.Resumed = true })
}

// writePauseStartTime returns the earliest known time at which the source etcd stopped accepting writes. The time that
// the copying Pod reports comes from its node's clock, so it counts as no earlier than the Pod's creation.
func writePauseStartTime(c *state.Cluster, r *state.Reseed, copied podresult.SourceReport) time.Time {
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

func (e *Executor) unblockSourceWrites(ctx context.Context, c *state.Cluster) error {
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

// updateTakeoverRecord applies change to the takeover's record in the recovery ConfigMap, but only if the ConfigMap has
// not changed since it was observed.
func updateTakeoverRecord(ctx context.Context, w *writer, c *state.Cluster, change func(*state.Takeover)) error {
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
