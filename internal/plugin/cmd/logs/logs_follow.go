package logs

import (
	"bufio"
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// goOn follows the members' logs from now on. When a container exits, it looks for the next container's log.
func (l *logReader) goOn(ctx context.Context) error {
	var open sync.Map // members whose log is being read
	var all sync.WaitGroup
	defer all.Wait()
	said := map[string]string{}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		pods, err := l.pods(ctx)
		if c, clusterErr := l.Source.Cluster(ctx, l.Key(l.cluster.Name)); clusterErr == nil {
			l.name(c, pods)
		}
		l.sayOnce(ctx, said, l.cluster.Name, err)
		for _, pod := range pods {
			if _, isOpen := open.LoadOrStore(pod.Name, true); isOpen {
				continue
			}
			all.Go(func() {
				defer open.Delete(pod.Name)
				l.sayOnce(ctx, said, pod.Name, l.followPod(ctx, &pod))
			})
		}
	}, cli.RefreshInterval)
	return nil // Ctrl-C is the normal way to stop --follow
}

// sayOnce reports why a member's log cannot be read now. A container that has not started yet has no log.
func (l *logReader) sayOnce(ctx context.Context, said map[string]string, about string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	why := ""
	if err != nil {
		why = gather.Why(err)
	}
	if why != "" && why != said[about] && ctx.Err() == nil {
		fmt.Fprintf(l.Err, "%s: %s\n", about, why)
	}
	said[about] = why
}

// followPod shows what is newer than the last line of this member.
func (l *logReader) followPod(ctx context.Context, pod *corev1.Pod) error {
	l.mu.Lock()
	last := l.last[pod.Name]
	l.mu.Unlock()
	options := &corev1.PodLogOptions{Container: member.EtcdContainer, Follow: true, Timestamps: true}
	if !last.IsZero() {
		options.SinceTime = &metav1.Time{Time: last}
	}
	stream, err := l.Source.LogStream(ctx, pod, options)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }() // it was only read
	for lines := bufio.NewReader(stream); ; {
		line, err := lines.ReadString('\n')
		// Kubernetes takes the time in whole seconds, so some lines come twice.
		if e := parseEntry(pod.Name, line); line != "" && (e.time.IsZero() || e.time.After(last)) {
			l.show(e)
		}
		if err != nil {
			return nil // the container exited or the connection closed, so reopen the log
		}
	}
}
