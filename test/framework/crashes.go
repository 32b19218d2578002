package framework

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// goCrashCode is the exit code of a Go program after a panic or a fatal error of the runtime. The operator exits with 1
// when it loses its Lease, and tests kill it with SIGKILL. Neither is a crash.
const goCrashCode = 2

// ReportsPanic reports whether a line of the operator's log is about its own panic, recovered or not. Its other lines
// may quote a panic of etcd.
func ReportsPanic(line string) bool {
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") ||
		strings.Contains(line, `"msg":"Observed a panic`)
}

// Crashes describes the containers of these Pods that crashed or ran out of memory.
func Crashes(pods []corev1.Pod) []string {
	var crashes []string
	for _, p := range pods {
		for _, s := range p.Status.ContainerStatuses {
			for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
				if exit != nil && (exit.ExitCode == goCrashCode || exit.Reason == "OOMKilled") {
					crashes = append(crashes, fmt.Sprintf("%s: exited with code %d (%s)", p.Name, exit.ExitCode, exit.Reason))
				}
			}
		}
	}
	return crashes
}

// WatchForCrashes follows the operator's Pods in all namespaces, because tests delete them and their logs with them.
// The function that it returns stops watching and lists the panics and crashes.
func (e *Environment) WatchForCrashes(ctx context.Context) func() []string {
	var mu sync.Mutex
	found := map[string]bool{}
	pods := func(ctx context.Context) ([]corev1.Pod, error) {
		var list corev1.PodList
		err := e.Client.List(ctx, &list, OperatorSelector())
		mu.Lock()
		defer mu.Unlock()
		for _, crash := range Crashes(list.Items) {
			found[crash] = true
		}
		return list.Items, err
	}
	log := e.followLogs(ctx, slowInterval, pods, ReportsPanic)
	return func() []string {
		log.Stop()
		// A stream breaks when its node fails, so read the logs of the remaining Pods once more.
		last, err := pods(ctx)
		if err != nil {
			found["the operator's Pods cannot be listed: "+err.Error()] = true
		}
		for _, line := range slices.Concat(log.lines, e.panicsIn(ctx, last)) {
			found[line] = true
		}
		return slices.Sorted(maps.Keys(found))
	}
}

func (e *Environment) panicsIn(ctx context.Context, pods []corev1.Pod) []string {
	var panics []string
	for _, p := range pods {
		// A Pod that is starting or terminating has no log to read.
		log, _ := e.Clientset.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{}).DoRaw(ctx)
		for line := range strings.Lines(string(log)) {
			if ReportsPanic(line) {
				panics = append(panics, p.Name+": "+strings.TrimSuffix(line, "\n"))
			}
		}
	}
	return panics
}
