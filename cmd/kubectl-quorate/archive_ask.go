package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// jsonFlag requests JSON from quorate-archive. Older versions reject it and print only text.
const jsonFlag, unknownFlag = "-o=json", "flag provided but not defined"

// archiveTimeout is the default for how long reading an archive may take.
const archiveTimeout = 5 * time.Minute

// askStore lists the archive.
func (p *plugin) askStore(ctx context.Context, a wantedArchive, image string) (string, error) {
	output, err := p.runList(ctx, a, image, jsonFlag)
	if unknownTo(err) {
		return p.runList(ctx, a, image)
	}
	return output, err
}

// unknownTo reports whether quorate-archive is too old for a flag.
func unknownTo(err error) bool {
	refused, is := errors.AsType[*refusedError](err)
	return is && strings.Contains(refused.text, unknownFlag)
}

// runList runs quorate-archive list in the archiver Pod, or else in a temporary Pod.
func (p *plugin) runList(ctx context.Context, a wantedArchive, image string, flags ...string) (string, error) {
	if pod := p.archiver(ctx, a.name); pod != nil {
		output, err := p.askArchiver(ctx, pod, flags...)
		if err == nil || errors.As(err, new(*refusedError)) {
			return output, err
		}
		if ctx.Err() != nil {
			return "", cutShort(ctx, "")
		}
		fmt.Fprintf(p.err, "Cannot query the archiver (%s). Using a temporary Pod instead.\n", gather.Why(err))
	}
	return p.askInPod(ctx, a, image, flags...)
}

// withTimeout is context.WithTimeout, with 0 for none.
func withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, timeout)
}

// cutShort is the error for a context that has ended. The last known obstacle may be empty.
func cutShort(ctx context.Context, obstacle string) error {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errors.New("interrupted")
	}
	return errors.New(reasons.Join("the archive was not read in time", obstacle, "To wait longer, set --timeout"))
}

// refusedError is an error printed by quorate-archive.
type refusedError struct{ text string }

func (e *refusedError) Error() string {
	return strings.TrimPrefix(strings.TrimSpace(e.text), "quorate-archive: ")
}

// archiver is the Pod that archives, when it runs; nil when no Pod can be asked.
func (p *plugin) archiver(ctx context.Context, archive string) *corev1.Pod {
	if archive == "" {
		return nil
	}
	var pods corev1.PodList
	if err := p.source.Client.List(ctx, &pods, client.InNamespace(p.namespace),
		client.MatchingLabels(jobs.ArchiverPods(archive))); err != nil {
		return nil // another Pod does it as well
	}
	for i := range pods.Items {
		for _, s := range pods.Items[i].Status.ContainerStatuses {
			if s.Name == jobs.ArchiveContainer && s.State.Running != nil && pods.Items[i].DeletionTimestamp == nil {
				return &pods.Items[i]
			}
		}
	}
	return nil
}

// askArchiver runs a second quorate-archive process in the archiver Pod.
func (p *plugin) askArchiver(ctx context.Context, pod *corev1.Pod, flags ...string) (string, error) {
	var out, errOut bytes.Buffer
	status, err := p.source.Exec(ctx, pod, jobs.ArchiveContainer, listLike(pod, flags...), nil, &out, &errOut)
	if err != nil {
		return "", err
	}
	if status != 0 {
		return "", &refusedError{text: errOut.String()}
	}
	return out.String(), nil
}

// listLike builds a list command with the same storage flags as the Pod's archiver.
func listLike(pod *corev1.Pod, flags ...string) []string {
	return slices.Concat([]string{jobs.ArchiveProgram, "list"},
		flagsOf(pod, "destination", "folder", "identity", "credentials"), flags)
}

// flagsOf returns the named flags with which an archive's Pod was started.
func flagsOf(pod *corev1.Pod, names ...string) []string {
	var flags []string
	for _, argument := range archiveContainer(pod).Command {
		if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(argument, "--"+name+"=") }) {
			flags = append(flags, argument)
		}
	}
	return flags
}

// archiveContainer returns the container of quorate-archive, as opposed to injected ones.
func archiveContainer(pod *corev1.Pod) corev1.Container {
	for _, container := range pod.Spec.Containers {
		if container.Name == jobs.ArchiveContainer {
			return container
		}
	}
	return corev1.Container{}
}
