package act

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/steps"
)

// successor is the Pod that will replace the one that the step deletes; nil when the step restarts no member.
func successor(c *state.Cluster, step steps.Step) *corev1.Pod {
	s, deletes := step.(steps.DeletePod)
	if !deletes {
		return nil
	}
	l, restarts := launch.AfterRestart(c, s)
	if !restarts {
		return nil
	}
	return launchedPod(c.Object, l)
}

// try checks with a dry run whether the API server would accept the Pod. Invariant: a running member is not stopped for
// a Pod that Kubernetes is known to reject. The running Pod has the same name, so AlreadyExists is the best result: it
// comes after defaulting, admission and validation (k8s.io/apiserver pkg/registry/generic/registry, Store.create and
// DryRunnableStorage.Create). An error that is not about the Pod, such as from a webhook that does not support dry
// runs, blocks nothing. If there is no response, the step fails, because the Pod may have been rejected a moment ago.
func (e *Executor) try(ctx context.Context, pod *corev1.Pod, step steps.Step) error {
	if pod == nil {
		return nil
	}
	return judge(e.Client.Create(ctx, pod.DeepCopy(), client.DryRunAll), pod, step)
}

// judge turns the answer to a dry run into an error, if the step must not be done.
func judge(err error, pod *corev1.Pod, step steps.Step) error {
	var answer apierrors.APIStatus
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return nil
	case NamespaceGone(err), !errors.As(err, &answer), !refusesPod(err) && isTransient(err):
		return fmt.Errorf("dry-run the replacement of %s: %w", describe(pod), err)
	case refusesPod(err):
		return &RefusedError{Step: step, Problems: reasons.Problems{reasons.OfError(err).ShownAs(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf("Kubernetes rejects the new Pod for %s: %s", pod.Name, answerOf(answer.Status())),
			"Nothing is stopped: all members keep running unchanged",
			"Fix the spec or the policy that rejects the Pod; the operator retries every few seconds",
			"Until then, the PodDisruptionBudget blocks node drains if the cluster has more than one member",
		)}}
	default:
		return nil
	}
}

// isTransient reports whether the API server, or a webhook that it depends on, is temporarily failing or overloaded.
func isTransient(err error) bool {
	return apierrors.IsInternalError(err) || apierrors.IsServiceUnavailable(err) || apierrors.IsTimeout(err) ||
		apierrors.IsServerTimeout(err) || apierrors.IsTooManyRequests(err)
}

// refusesPod reports whether the answer to a dry run is about the Pod itself. Two refusals are not: an exceeded quota
// still counts the running Pod, and a webhook may not support dry runs (k8s.io/apiserver
// pkg/admission/plugin/webhook/errors, NewDryRunUnsupportedErr).
func refusesPod(err error) bool {
	switch {
	case apierrors.IsInvalid(err), apierrors.IsRequestEntityTooLargeError(err), apierrors.IsUnauthorized(err),
		strings.Contains(err.Error(), "denied the request"), strings.Contains(err.Error(), "denied request"):
		return true // admission chooses the code, even for denials
	case apierrors.IsBadRequest(err):
		return !strings.Contains(err.Error(), "does not support dry run")
	case apierrors.IsForbidden(err):
		return !strings.Contains(err.Error(), "exceeded quota")
	default:
		return false
	}
}

// answerOf returns the API server's message, with the errors of an invalid object sorted by field. Errors for a map
// come in random order, which would cause a status write each time.
func answerOf(s metav1.Status) string {
	if s.Details == nil || len(s.Details.Causes) < 2 {
		return s.Message
	}
	head := fmt.Sprintf("%s %q is invalid: ", s.Details.Kind, s.Details.Name)
	if !strings.HasPrefix(s.Message, head) {
		return s.Message
	}
	faults := make([]string, 0, len(s.Details.Causes))
	for _, cause := range s.Details.Causes {
		faults = append(faults, cause.Field+": "+cause.Message)
	}
	slices.Sort(faults)
	return head + strings.Join(slices.Compact(faults), ", ")
}
