package act

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
)

// Some platforms forbid karpenter.sh/do-not-disrupt, because the annotation holds up their node upgrades. No one has
// asked the operator to set it, so a refusal is a notice and no failure.

// annotationRetry is the delay before the operator tries again to change karpenter.sh/do-not-disrupt on a Pod, after
// Kubernetes has refused the change. No event signals a changed policy.
const annotationRetry = 5 * time.Minute

// refusedAnnotation is the API server's refusal to change do-not-disrupt on one Pod.
type refusedAnnotation struct {
	notice reasons.Problem
	// retry is when the change is tried again, and needed is the time of the last reconcile that wanted the change.
	retry, needed time.Time
}

// RefusedAnnotations returns a notice for each Pod whose annotation karpenter.sh/do-not-disrupt this reconcile could
// not change. Call it after the reconcile's steps have run, because it forgets the refusals that did not come up again
// in this reconcile.
func (e *Executor) RefusedAnnotations(c *state.Cluster) (notices reasons.Problems) {
	refused := e.memoryOf(c).refusedAnnotations
	maps.DeleteFunc(refused, func(_ types.UID, r refusedAnnotation) bool { return !r.needed.Equal(c.Now) })
	for _, uid := range slices.Sorted(maps.Keys(refused)) {
		notices = append(notices, refused[uid].notice)
	}
	return notices
}

// changeDoNotDisrupt writes the metadata of a Pod whose do-not-disrupt annotation must change. If Kubernetes rejects
// that, or did so recently, only the other labels and annotations are written. A rejection of those is an error.
func (e *Executor) changeDoNotDisrupt(ctx context.Context, c *state.Cluster, pod client.Object) error {
	w, refused := e.writer(c), e.memoryOf(c).refusedAnnotations
	all := func(seen client.Object) client.Object { return copyWithWantedMetadata(c, seen) }
	others := func(seen client.Object) client.Object {
		wanted := all(seen)
		member.CopyDoNotDisrupt(wanted.GetAnnotations(), seen.GetAnnotations())
		return wanted
	}
	refusal := refused[pod.GetUID()]
	if !c.Now.Before(refusal.retry) {
		_, err := w.reconciler.Change(pod, all, w.optimisticWriteFunc(ctx))
		if dryrun.Classify(err) != dryrun.Refused {
			return err
		}
		refusal.notice = reasons.DoNotDisruptRefused.With(pod.GetName() + ": " + describeRefusal(err))
		refusal.retry = c.Now.Add(annotationRetry)
	}
	if _, err := w.reconciler.Change(pod, others, w.optimisticWriteFunc(ctx)); err != nil {
		return err
	}
	refusal.needed = c.Now
	refused[pod.GetUID()] = refusal
	return nil
}
