// Package helperpod prepares, awaits and deletes the Pods that work for a command.
package helperpod

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// AwaitStart waits until a Pod is no longer pending, and reports delays.
func AwaitStart(ctx context.Context, p *cli.Plugin, pod *corev1.Pod, image Image) error {
	said := ""
	err := wait.PollUntilContextCancel(ctx, cli.PollInterval, true, func(ctx context.Context) (bool, error) {
		if err := p.Source.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return false, err
		}
		if err := CheckProgram(pod); err != nil {
			return false, err
		}
		return pod.Status.Phase != corev1.PodPending, ReportDelay(ctx, p, pod, image, &said)
	})
	if err != nil {
		return fmt.Errorf("wait for Pod %s: %w", pod.Name, err)
	}
	return nil
}

// CleanupTimeout is the timeout for API calls that must finish even after an interrupt.
const CleanupTimeout = 15 * time.Second

// Settings returns what a temporary Pod is built from, and prints its image.
func Settings(
	ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, image string,
) (*v1alpha1.EtcdCluster, state.PodSettings, error) {
	fmt.Fprintf(p.Err, "Using the image %s for a temporary Pod.\n", view.Clean(image))
	c = c.DeepCopy()
	c.Namespace = p.Namespace
	return c, state.PodSettings{OperatorImage: image, PlatformIDs: platformChoosesIDs(ctx, p)}, p.Pod.ApplyTo(c)
}

// Delete deletes a temporary Pod, even after an interrupt.
func Delete(ctx context.Context, p *cli.Plugin, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), CleanupTimeout)
	defer cancel()
	if err := client.IgnoreNotFound(p.Source.Client.Delete(ctx, pod)); err != nil {
		return fmt.Errorf("delete the Pod: %w. To clean up, run kubectl -n %s delete pod "+
			"%s", err, pod.Namespace, pod.Name)
	}
	return nil
}

// DeleteAndWait deletes a temporary Pod, and waits until its volumes and its room on the node are free.
func DeleteAndWait(ctx context.Context, p *cli.Plugin, pod *corev1.Pod) error {
	if err := Delete(ctx, p, pod); err != nil {
		return err
	}
	const interval, timeout = cli.PollInterval / 4, 5 * time.Minute
	err := wait.PollUntilContextTimeout(ctx, interval, timeout, true, func(ctx context.Context) (bool, error) {
		err := p.Source.Client.Get(ctx, client.ObjectKeyFromObject(pod), &corev1.Pod{})
		return err != nil, client.IgnoreNotFound(err)
	})
	if err != nil {
		return fmt.Errorf("wait for the deletion of Pod %s: %w", pod.Name, err)
	}
	return nil
}

// ReportDelay prints why a temporary Pod has not started, unless that was said last. It returns an error if the Pod
// will not start without a fix, or if its image is not pulled and another one can be tried.
func ReportDelay(ctx context.Context, p *cli.Plugin, pod *corev1.Pod, image Image, said *string) error {
	problem := diagnosis.New(p.Source.Client).Pending(ctx, pod, p.Source.Now())
	if problem == nil {
		return nil
	}
	message, advice := view.Clean(problem.Message), view.Clean(problem.Advice().String())
	lasting := !problem.Cause.MayClear
	// Admission may have rewritten the image's name, and may have added containers.
	if reasons.AboutImage(problem.Reason) && problem.Subject == ArchiveContainer(pod).Image {
		if lasting || (image.hasFallback != nil && image.hasFallback()) {
			return &imageError{pod: pod.Name, why: message, advice: advice}
		}
		advice = reasons.Join(advice, setImage)
	}
	why := reasons.Join(message, advice)
	if lasting {
		return fmt.Errorf("the Pod %s cannot start: %s", pod.Name, why)
	}
	if why != *said {
		fmt.Fprintf(p.Err, "Waiting for the Pod: %s\n", message)
		*said = why
	}
	return nil
}

// platformChoosesIDs reports whether this is OpenShift, which assigns user IDs to Pods.
func platformChoosesIDs(ctx context.Context, p *cli.Plugin) bool {
	_, err := p.Source.Raw(ctx, "/apis/security.openshift.io")
	return err == nil
}

// ExplainRefusal adds what to do if a policy of the namespace rejects a temporary Pod.
func ExplainRefusal(err error) error {
	switch reasons.OfError(err).Reason {
	case reasons.LimitExceeded.Reason, reasons.QuotaExceeded.Reason, reasons.PolicyViolated.Reason:
		return fmt.Errorf("%w. To make the Pod comply, set --pod-labels, or resources and serviceAccountName in "+
			"--helper-pods", err)
	default:
		return err
	}
}
