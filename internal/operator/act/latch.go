package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (e *Executor) beginBootstrap(ctx context.Context, c *state.Cluster, s steps.CreateLatch) error {
	l := records.NewLatch(c.Object, 1, state.Token(e.NewToken(), 1), s.Size, s.Version)
	l.Since, l.Origin = c.Now, restores.DescribeOrigin(nil, c.Now)
	return createBootstrapRecord(ctx, e.writer(c), l)
}

func recreateBootstrapRecord(ctx context.Context, w *writer, c *state.Cluster, s steps.RestoreLatch) error {
	s.Latch.Since = c.Now
	return createBootstrapRecord(ctx, w, s.Latch)
}

func restartBootstrap(ctx context.Context, w *writer, c *state.Cluster, s steps.RestartBootstrap) error {
	return updateBootstrapRecord(ctx, w, c, func(old *state.Latch) state.Latch {
		token := state.Token(state.BaseToken(old.Token), s.Generation)
		l := records.NewLatch(c.Object, s.Generation, token, s.Size, s.Version)
		l.UID, l.ResourceVersion, l.Since = old.UID, old.ResourceVersion, c.Now
		l.Origin = restores.DescribeOrigin(nil, c.Now)
		l.Template, l.Canaries = old.Template, old.Canaries
		return l
	})
}

func withoutIDs(ids, others []uint64) []uint64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return slices.Contains(others, id) })
}

func setEtcdVersion(l *state.Latch, version string) {
	l.Version = version
	recordOldestRaftLogVersion(l, releases.Minor(version))
}

// recordOldestRaftLogVersion records in the bootstrap record (the latch ConfigMap) that the members' raft logs may get
// entries from this minor version of etcd, if it is older than the recorded one.
func recordOldestRaftLogVersion(l *state.Latch, minor string) {
	if releases.Older(minor, l.LogSince) {
		l.LogSince, l.Snapshots = minor, nil
	}
}

// createBootstrapRecord creates the bootstrap record (state.Latch), the ConfigMap with the cluster's identity. The
// creation is exclusive: when two operators try, one wins and the other observes again.
func createBootstrapRecord(ctx context.Context, w *writer, l state.Latch) error {
	err := w.create(ctx, records.Latch(w.cluster, l))
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	var seen corev1.ConfigMap
	key := clientKey(w.cluster.Namespace, metadata.LatchName(w.cluster.Name))
	if liveErr := w.live.Get(ctx, key, &seen); liveErr != nil {
		return fmt.Errorf("read the latch ConfigMap: %w", liveErr)
	}
	if seen.Labels[metadata.LabelCluster] != w.cluster.Name {
		return &reasons.AdvisedError{
			Err: conflictError(fmt.Sprintf("ConfigMap %s is missing the label %s=%s: restore it, or an empty cluster may "+
				"start next to the existing data", seen.Name, metadata.LabelCluster, w.cluster.Name)),
			Advice: reasons.DeleteForeignLatch,
		}
	}
	return err
}

// updateBootstrapRecord applies change to the bootstrap record (the ConfigMap with the cluster's identity) as it was
// observed, not as the cache holds it by now, and writes that at the observed resource version: when two operators try,
// one wins and the other observes again.
func updateBootstrapRecord(
	ctx context.Context, w *writer, c *state.Cluster, change func(*state.Latch) state.Latch,
) error {
	if c.Latch == nil {
		return fmt.Errorf("the latch ConfigMap no longer exists: %w", errChanged)
	}
	observed := *c.Latch
	return w.update(ctx, records.Latch(w.cluster, change(&observed)))
}
