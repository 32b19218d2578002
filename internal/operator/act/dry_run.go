package act

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/steps"
)

// replacementPods are the Pods that Kubernetes must accept to replace the one that the step deletes; none when the step
// restarts no member.
func replacementPods(c *state.Cluster, step steps.Step) []*corev1.Pod {
	s, deletes := step.(steps.DeletePod)
	if !deletes {
		return nil
	}
	l, restarts := launch.PrepareRestart(c, s)
	if !restarts {
		return nil
	}
	pods := []*corev1.Pod{buildMemberPod(c.Object, l)}
	if l.Start.HeldClass != nil {
		pods = append(pods, podWithOwnPriorityClass(c.Object, l))
	}
	return pods
}

// podWithOwnPriorityClass returns the launch's Pod with the PriorityClass of its own template. A member may start with
// another voter's class instead, so that it cannot preempt that voter. Its start still marks the template as working,
// so Kubernetes must accept this Pod first. Otherwise a mistyped class would become part of the template that every
// restart falls back on.
func podWithOwnPriorityClass(c *v1alpha1.EtcdCluster, l steps.Launch) *corev1.Pod {
	l.Start.HeldClass = nil
	return buildMemberPod(c, l)
}

// dryRunPod checks whether the API server would accept the Pod. Invariant: a running member is not stopped for a Pod
// that Kubernetes is known to reject. An answer that is not about the Pod blocks nothing: an exceeded quota still
// counts the running Pod. If there is no answer, the step fails, because the Pod may have been rejected a moment ago.
func (e *Executor) dryRunPod(ctx context.Context, pod *corev1.Pod, step steps.Step) error {
	return dryRunError(e.Client.Create(ctx, pod.DeepCopy(), client.DryRunAll), pod, step)
}

// dryRunError turns the answer to a dry run into an error, if the step must not be done.
func dryRunError(err error, pod *corev1.Pod, step steps.Step) error {
	switch answer := dryrun.Classify(err); {
	case answer == dryrun.NamespaceGone, isTransient(answer):
		return fmt.Errorf("dry-run the replacement of %s: %w", kindAndName(pod), err)
	case answer == dryrun.Refused:
		return &RefusedError{Step: step, Problems: reasons.Problems{reasons.OfError(err).ShownAs(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf("Kubernetes rejects the new Pod for %s: %s", pod.Name, sortedAPIErrorMessage(err)),
			"Nothing is stopped: all members keep running unchanged",
			"Fix the spec or the policy that rejects the Pod; the operator retries every few seconds",
			"Until then, the PodDisruptionBudget blocks node drains if the cluster has more than one member",
		)}}
	default:
		return nil
	}
}

// isTransient reports whether the API server, or a webhook that it depends on, is temporarily failing or overloaded.
func isTransient(answer dryrun.Answer) bool {
	return answer == dryrun.Unavailable || answer == dryrun.WebhookDown
}

// isPodRejection reports whether the error of a request is about the Pod itself. The error may be nil.
func isPodRejection(err error) bool { return dryrun.Classify(err) == dryrun.Refused }

// sortedAPIErrorMessage returns the API server's message, with the errors of an invalid object sorted by field. Errors
// for a map come in random order, which would cause a status write each time.
func sortedAPIErrorMessage(err error) string {
	var answer apierrors.APIStatus
	if !errors.As(err, &answer) {
		return err.Error()
	}
	s := answer.Status()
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
