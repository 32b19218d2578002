package framework

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Log is what the members of a cluster log that is of interest. It is followed from the start of each process, so that
// the logs of Pods that are replaced meanwhile count as well.
type Log struct {
	env  *Environment
	pods func(context.Context) ([]corev1.Pod, error)
	keep func(line string) bool
	stop context.CancelFunc
	done sync.WaitGroup

	mu    sync.Mutex
	lines []string
	// processes tells of each that was seen whether its log is followed, or was to its end.
	processes map[string]bool
	// unread tells why the logs of processes that run cannot be read.
	unread map[string]string
}

// Log starts to follow the logs of all members; only lines that contain one of the words are kept.
func (m *Members) Log(ctx context.Context, words ...string) *Log {
	return m.env.followLogs(ctx, interval, m.Pods, func(line string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(line, word) })
	})
}

func (e *Environment) followLogs(
	ctx context.Context, every time.Duration,
	pods func(context.Context) ([]corev1.Pod, error), keep func(line string) bool,
) *Log {
	ctx, stop := context.WithCancel(ctx)
	l := &Log{env: e, pods: pods, keep: keep, stop: stop, processes: map[string]bool{}, unread: map[string]string{}}
	l.done.Go(func() { l.run(ctx, every) })
	return l
}

// Lines are those so far, each with the name of its member in front, and what logs cannot be read.
func (l *Log) Lines() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Concat(l.lines, slices.Sorted(maps.Values(l.unread)))
}

// Processes is how many processes were seen so far.
func (l *Log) Processes() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.processes)
}

// Stop ends the following. It may be called more than once.
func (l *Log) Stop() {
	l.stop()
	l.done.Wait()
}

func (l *Log) run(ctx context.Context, every time.Duration) {
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		pods, err := l.pods(ctx)
		if err == nil { // else the next look finds them
			l.followAll(ctx, pods)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// followAll follows the logs of processes that are new, or whose log could not be read at the last look. It may have
// been one that just ended: then nobody misses the log.
func (l *Log) followAll(ctx context.Context, pods []corev1.Pod) {
	l.mu.Lock()
	defer l.mu.Unlock()
	unread := l.unread
	l.unread = map[string]string{}
	for _, p := range pods {
		for _, s := range p.Status.ContainerStatuses {
			process := fmt.Sprintf("%s/%d", p.UID, s.RestartCount)
			if s.State.Running == nil || l.processes[process] {
				continue
			}
			if why, failed := unread[process]; failed {
				l.unread[process] = why
			}
			l.processes[process] = true
			l.done.Go(func() { l.follow(ctx, &p, s.Name, process) })
		}
	}
}

func (l *Log) follow(ctx context.Context, pod *corev1.Pod, container, process string) {
	log, err := l.env.Clientset.CoreV1().Pods(pod.Namespace).
		GetLogs(pod.Name, &corev1.PodLogOptions{Container: container, Follow: true}).Stream(ctx)
	if l.cannotRead(ctx, process, pod.Name, err) {
		return
	}
	defer func() { _ = log.Close() }()
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if line := lines.Text(); l.keep(line) {
			l.add(pod.Name + ": " + line)
		}
	}
}

// cannotRead notes what became of an attempt to read the log of a process.
func (l *Log) cannotRead(ctx context.Context, process, pod string, err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.unread, process)
	if err != nil && ctx.Err() == nil {
		l.processes[process] = false
		l.unread[process] = fmt.Sprintf("%s: its log cannot be followed: %v", pod, err)
	}
	return err != nil
}

func (l *Log) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, line)
}
