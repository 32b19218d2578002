package act

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
)

// The operator protects some Pods from eviction, with karpenter.sh/do-not-disrupt, tolerations and the label for the
// default spread. Some platforms forbid those. No one has asked for them, so a refusal is a notice and no failure.

// protectionRetry is the delay before the operator tries again to change a protection, after Kubernetes has refused the
// change. No event signals a changed policy.
const protectionRetry = 5 * time.Minute

// refusedProtection is the API server's refusal to change one protection of one Pod.
type refusedProtection struct {
	notice reasons.Problem
	// retry is when the change is tried again, and needed is the time of the last reconcile that wanted the change.
	retry, needed time.Time
}

// RefusedProtections returns a notice for each protection that this reconcile could not change. Call it after the
// reconcile's steps have run, because it forgets the refusals that did not come up again in this reconcile.
func (e *Executor) RefusedProtections(c *state.Cluster) (notices reasons.Problems) {
	refused := e.memoryOf(c).refusedProtections
	maps.DeleteFunc(refused, func(_ string, r refusedProtection) bool { return !r.needed.Equal(c.Now) })
	for _, key := range slices.Sorted(maps.Keys(refused)) {
		notices = append(notices, refused[key].notice)
	}
	return notices
}

// changeProtection writes the wanted Pod, and returns it. If Kubernetes rejects that, or did so recently, it records
// the notice and returns the Pod as it was.
func (e *Executor) changeProtection(
	ctx context.Context, c *state.Cluster, pod client.Object, notice *reasons.Cause,
	want func(client.Object) client.Object,
) (client.Object, error) {
	w, changed := e.writer(c), pod
	refused, err := e.tryProtection(c, pod.GetName(), pod.GetUID(), notice, func() (err error) {
		changed, err = w.reconciler.Change(pod, want, w.optimisticWriteFunc(ctx))
		return err
	})
	if refused {
		return pod, nil
	}
	return changed, err
}

// tryProtection calls write, unless Kubernetes has refused it recently. It reports a refusal, and records the notice.
func (e *Executor) tryProtection(
	c *state.Cluster, pod string, uid types.UID, notice *reasons.Cause, write func() error,
) (bool, error) {
	refused, key := e.memoryOf(c).refusedProtections, string(uid)+notice.Reason
	refusal := refused[key]
	if !c.Now.Before(refusal.retry) {
		err := write()
		if dryrun.Classify(err) != dryrun.Refused {
			return false, err
		}
		refusal.notice = notice.With(pod + ": " + describeRefusal(err))
		refusal.retry = c.Now.Add(protectionRetry)
	}
	refusal.needed = c.Now
	refused[key] = refusal
	return true, nil
}

// changeDoNotDisrupt writes the metadata of a Pod whose do-not-disrupt annotation must change. If Kubernetes rejects
// that, only the other labels and annotations are written. A rejection of those is an error.
func (e *Executor) changeDoNotDisrupt(ctx context.Context, c *state.Cluster, pod client.Object) (client.Object, error) {
	all := func(seen client.Object) client.Object { return copyWithWantedMetadata(c, seen) }
	others := func(seen client.Object) client.Object {
		wanted := all(seen)
		member.CopyDoNotDisrupt(wanted.GetAnnotations(), seen.GetAnnotations())
		return wanted
	}
	changed, err := e.changeProtection(ctx, c, pod, reasons.DoNotDisruptRefused, all)
	if err != nil || changed != pod {
		return changed, err
	}
	w := e.writer(c)
	return w.reconciler.Change(pod, others, w.optimisticWriteFunc(ctx))
}

// changeTolerations lets the Pod with the only copy of the data wait for its node, until another voter has the data.
// The tolerations are not in the template, because the archiver would inherit them.
func (e *Executor) changeTolerations(ctx context.Context, c *state.Cluster, pod *corev1.Pod) error {
	wanted := *pod
	setTolerations(c, &wanted)
	if equality.Semantic.DeepEqual(wanted.Spec.Tolerations, pod.Spec.Tolerations) {
		return nil
	}
	_, err := e.changeProtection(ctx, c, pod, reasons.TolerationsRefused, func(seen client.Object) client.Object {
		changed, _ := seen.DeepCopyObject().(*corev1.Pod)
		setTolerations(c, changed)
		return changed
	})
	return err
}

// setTolerations replaces what it changes, so the Pod may be a shallow copy.
func setTolerations(c *state.Cluster, pod *corev1.Pod) {
	for _, m := range c.Members {
		switch {
		case m.Pod == nil || m.Pod.UID != pod.UID || pod.DeletionTimestamp != nil:
		case nodes.AnotherVoterHasData(c, m):
			member.RestoreTolerations(pod)
		case nodes.HasOnlyCopy(c, m):
			member.TolerateDeadNode(pod)
		}
	}
}
