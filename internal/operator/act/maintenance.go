package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/steps"
)

// compact compacts the history of all members.
func (e *Executor) compact(ctx context.Context, c *state.Cluster, s steps.Compact) error {
	asked, err := e.asked(c, s)
	if err != nil {
		return err
	}
	revision := state.CompactionRevision(c.Etcd.History.Revision, s.Keep)
	e.inBackground(ctx, c, observe.CompactionKey, s, func(ctx context.Context) error {
		return asked.Compact(ctx, revision)
	})
	return nil
}

// recordCopy records the database copy that the member is about to create, in a location where nothing deletes it if
// the member is killed meanwhile. The record is removed when the defragmentation has finished.
func recordCopy(ctx context.Context, w *writer, m *state.Member) error {
	if m == nil || m.Volume == nil || m.Pod == nil || !state.LeavesCopies(m.Probe.Version) {
		return nil
	}
	copies := m.Copies()
	copies.Begun, copies.Container = m.Probe.DBSizeInUse, m.Pod.ContainerID
	return changeVolume(ctx, w, m.Volume.Name, func(v *corev1.PersistentVolumeClaim) { member.RecordCopies(v, copies) })
}

func (e *Executor) defragment(ctx context.Context, c *state.Cluster, s steps.Defragment) error {
	m := c.MemberByID(s.ID)
	if m == nil || m.Pod == nil || m.Pod.UID != s.PodUID {
		return fmt.Errorf("member %s: %w", s.Member, errChanged)
	}
	client, err := e.connect(c, *m)
	if err != nil {
		return err
	}
	size := m.Probe.DBSize
	e.inBackground(ctx, c, string(s.PodUID), s, func(ctx context.Context) error { return client.Defragment(ctx, size) })
	return nil
}

// inBackground starts a call unless it is already running, and logs its result. Such a call takes minutes, and in the
// background it blocks no other cluster. Its completion wakes the reconciler.
func (e *Executor) inBackground(
	ctx context.Context, c *state.Cluster, key string, step steps.Step, call func(context.Context) error,
) {
	logger := log.FromContext(ctx)
	e.Operations.Start(c.Object.Namespace+"/"+c.Object.Name, key, func(ctx context.Context) error {
		err := call(ctx)
		if err != nil {
			logger.Error(err, "Background operation failed", "step", step.String())
			return err
		}
		logger.Info("Background operation finished", "step", step.String())
		return nil
	})
}

// Forget drops the in-memory state of a deleted cluster ("namespace/name").
func (e *Executor) Forget(cluster string) {
	e.Operations.Forget(cluster)
	e.Anticipation.forget(cluster)
	e.refusals.Forget(cluster)
	e.requests.Forget(cluster)
	e.refusedChanges.Forget(cluster)
}
