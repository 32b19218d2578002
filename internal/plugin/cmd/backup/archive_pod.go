package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/helperpod"
)

// askInPod runs quorate-archive in a temporary Pod and returns its output. The given image may be empty.
func askInPod(
	ctx context.Context, p *cli.Plugin, a wantedArchive, given string, flags ...string,
) (output string, err error) {
	if a.at, err = helperpod.CheckNeeds(ctx, p, a.at); err != nil {
		return "", err
	}
	err = helperpod.WithImage(ctx, p, given, a.name, func(image helperpod.Image) (err error) {
		output, err = runPod(ctx, p, a, image, flags...)
		return err
	})
	return output, err
}

// runPod is one attempt of askInPod. It always deletes the Pod.
func runPod(
	ctx context.Context, p *cli.Plugin, a wantedArchive, image helperpod.Image, flags ...string,
) (output string, err error) {
	pod, err := listPod(ctx, p, a, image.Name, flags...)
	if err != nil {
		return "", err
	}
	// An interrupt can arrive while the Pod is being created. Creation continues, so that the deletion finds the Pod.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), helperpod.CleanupTimeout)
	defer cancel()
	err = p.Source.Client.Create(last, pod)
	if refused := apierrors.APIStatus(nil); errors.As(err, &refused) {
		return "", fmt.Errorf("create a Pod to read the archive: %w", helperpod.ExplainRefusal(err))
	}
	defer func() { err = errors.Join(err, helperpod.Delete(ctx, p, pod)) }()
	if err != nil {
		return "", fmt.Errorf("create a Pod to read the archive: %w", err)
	}
	fmt.Fprintf(p.Err, "Reading the archive with Pod %s.\n", pod.Name)
	worked, err := awaitEnd(ctx, p, pod, image)
	if err != nil {
		return "", err
	}
	log, err := p.Source.Log(ctx, pod, &corev1.PodLogOptions{Container: jobs.ArchiveContainer})
	switch text := string(log); {
	case worked:
		return text, err
	case err != nil || strings.TrimSpace(text) == "": // it may never have started
		return "", fmt.Errorf("the Pod that reads the archive failed: %s %s", pod.Status.Reason, pod.Status.Message)
	default:
		return "", &helperpod.RefusedError{Text: text}
	}
}

// listPod builds the temporary Pod.
func listPod(ctx context.Context, p *cli.Plugin, a wantedArchive, image string, flags ...string) (*corev1.Pod, error) {
	cluster, operator, err := helperpod.Settings(ctx, p, a.cluster, image)
	if err != nil {
		return nil, err
	}
	pod := jobs.ArchiveList(cluster, operator, "quorate-archive-list-"+rand.String(5), a.at, flags...)
	diagnosis.New(p.Source.Client).AvoidMultiAttach(ctx, pod.Namespace, &pod.Spec)
	if deadline, has := ctx.Deadline(); has {
		*pod.Spec.ActiveDeadlineSeconds = max(*pod.Spec.ActiveDeadlineSeconds, int64(time.Until(deadline).Seconds()))
	}
	return pod, nil
}

// awaitEnd waits for the archive container to exit, ignoring injected sidecars, and reports delays.
func awaitEnd(ctx context.Context, p *cli.Plugin, pod *corev1.Pod, image helperpod.Image) (worked bool, err error) {
	said := ""
	for {
		if err := p.Source.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil && ctx.Err() == nil {
			return false, fmt.Errorf("get the Pod that reads the archive: %w", err)
		}
		if err := helperpod.CheckProgram(pod); err != nil {
			return false, err
		}
		if end := podresult.MainContainerState(pod).Terminated; end != nil {
			return end.ExitCode == 0, nil
		}
		if pod.Status.Phase == corev1.PodFailed {
			return false, nil
		}
		if err := helperpod.ReportDelay(ctx, p, pod, image, &said); err != nil {
			return false, err
		}
		if !etcd.Sleep(ctx, cli.PollInterval) {
			return false, cutShort(ctx, said)
		}
	}
}
