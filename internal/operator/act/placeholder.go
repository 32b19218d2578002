package act

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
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

// dryRunReplacement reports whether Kubernetes would create the new member with one of these templates. If not, it
// returns the answer for the first.
func (e *Executor) dryRunReplacement(ctx context.Context, c *state.Cluster, launches []steps.Launch) *state.DryRun {
	var first *state.DryRun
	for _, l := range launches {
		answer := e.dryRunLaunch(ctx, c, l)
		if !answer.Refuses() {
			return answer
		}
		if first == nil {
			first = answer
		}
	}
	return first
}

// dryRunLaunch ignores a quota for the Pod, which still counts the Pod that it replaces. The old PVC is kept until the
// new member is a voter, so a quota must allow both.
func (e *Executor) dryRunLaunch(ctx context.Context, c *state.Cluster, l steps.Launch) *state.DryRun {
	volume := member.Volume(member.WithTemplate(c.Object, l.Start.Template), l.Incarnation)
	for _, obj := range []client.Object{volume, launchedPod(c.Object, l)} {
		err := e.Client.Create(ctx, obj, client.DryRunAll)
		_, isPod := obj.(*corev1.Pod)
		switch answer := dryrun.Classify(err); {
		case answer == dryrun.Accepted, answer == dryrun.Unsupported, answer == dryrun.OverQuota && isPod:
		default:
			unanswered := answer == dryrun.Unavailable || answer == dryrun.Unknown
			return &state.DryRun{Refusal: state.StripVarying(answerOf(err)), Unanswered: unanswered}
		}
	}
	return &state.DryRun{}
}
