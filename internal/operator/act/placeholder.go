package act

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// createPlaceholder remembers a refusal for the next decision, and does not fail with it: the member is then kept, and
// its own wait says why.
func (e *Executor) createPlaceholder(ctx context.Context, c *state.Cluster, s steps.CreatePlaceholder) error {
	w, mem, pod := e.writer(c), e.memoryOf(c), jobs.PlaceholderPod(c, s.Request)
	if c.OperatorImage == "" {
		mem.placeholderRefusal = "the operator does not know its own image"
		return nil
	}
	if s.Replaces != "" {
		if err := deleteHelper(ctx, w, c, steps.DeleteHelper{Name: pod.Name, UID: s.Replaces}); err != nil {
			return err
		}
	}
	err := w.create(ctx, pod)
	nameTaken := apierrors.IsAlreadyExists(err) && s.Replaces == ""
	if nameTaken || (rejected(err) && !apierrors.IsTooManyRequests(err)) {
		mem.placeholderRefusal = state.StripVarying(answerOf(err))
		return nil
	}
	return err
}
