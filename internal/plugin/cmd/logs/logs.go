// Package logs has the logs command.
package logs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/times"
)

// lastLines is how much of each member's log is shown by default.
const lastLines = 100

type logsOptions struct {
	follow, previous bool
	since            time.Duration
	tail             int64
	output           string
}

// NewLogsCommand returns the logs command.
func NewLogsCommand(p *cli.Plugin) *cobra.Command {
	o := logsOptions{}
	cmd := &cobra.Command{
		Use:   "logs CLUSTER [MEMBER]",
		Short: "Show the merged logs of a cluster's members",
		Long: "Show the etcd logs of all members, or of one, in time order, with member IDs replaced by names.\n" +
			"With --follow, keep streaming across member restarts and additions.\n\n" +
			"With --output json, print etcd's original lines with the member's name added in the field pod.",
		Example: "  kubectl quorate logs demo --follow\n  kubectl quorate logs demo --since 1h\n" +
			"  kubectl quorate logs demo demo-1 --previous",
		Args: cobra.MaximumNArgs(2), ValidArgsFunction: p.CompleteMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.since > 0 && !cmd.Flags().Changed("tail") {
				o.tail = -1
			}
			return showLogs(cmd.Context(), p, o, args[0], strings.Join(args[1:], ""))
		},
	}
	cmd.Flags().BoolVarP(&o.follow, "follow", "f", false, "stream the logs until you press Ctrl-C")
	cmd.Flags().BoolVarP(&o.previous, "previous", "p", false, "show the previous container's logs, as after a crash")
	cmd.Flags().Func("since", `show only logs after this time, such as 10m, 2d or "12:00"`, func(text string) (err error) {
		o.since, err = ageOf(text, time.Now())
		return err
	})
	cmd.Flags().Int64Var(&o.tail, "tail", lastLines, "lines to show per member; -1 or --since shows all")
	cmd.Flags().StringVarP(&o.output, "output", "o", "text", "output format: text or json")
	return cmd
}

// ageOf returns how long ago a time was. As in kubectl, a duration of zero means no limit.
func ageOf(text string, now time.Time) (time.Duration, error) {
	if age, err := time.ParseDuration(text); err == nil {
		return age, nil
	}
	at, err := times.Parse(text, now)
	return now.Sub(at), err
}

func (o logsOptions) check() error {
	switch {
	case o.output != "text" && o.output != "json":
		return fmt.Errorf("unknown output format %q: choose text or json", o.output)
	case o.follow && o.previous:
		return errors.New("use --follow or --previous, not both")
	case o.since < 0:
		return errors.New("--since must be a positive duration such as 10m")
	case o.tail < -1:
		return errors.New("--tail must be a number of lines, or -1 for all")
	}
	return nil
}

func showLogs(ctx context.Context, p *cli.Plugin, o logsOptions, name, member string) error {
	if err := o.check(); err != nil {
		return err
	}
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	l := &logReader{Plugin: p, options: o, cluster: c, member: member, last: map[string]time.Time{}}
	pods, err := l.pods(ctx)
	if err != nil {
		return err
	}
	if len(pods) == 0 && member != "" {
		return fmt.Errorf("%s has no member %s with a Pod: kubectl quorate status %s", name, member, name)
	}
	if len(pods) == 0 {
		return fmt.Errorf("no member of %s has a Pod: kubectl quorate status %s", name, name)
	}
	l.name(c, pods)
	started := p.Source.Now()
	if err := l.past(ctx, pods); err != nil || !o.follow {
		return err
	}
	for _, pod := range pods {
		if l.last[pod.Name].IsZero() && started.After(pod.CreationTimestamp.Time) {
			l.last[pod.Name] = started
		}
	}
	return l.goOn(ctx)
}

// logReader shows what the members of one cluster log.
type logReader struct {
	*cli.Plugin
	options logsOptions
	cluster *v1alpha1.EtcdCluster
	member  string // empty for all

	mu sync.Mutex
	// names replace member IDs, and width is the length of the longest name.
	names *strings.Replacer
	width int
	// last is the time of the newest line of each member that was shown.
	last map[string]time.Time
}

func (l *logReader) pods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := l.Source.Client.List(ctx, &list, client.InNamespace(l.cluster.Namespace),
		client.MatchingLabels(metadata.Selector(l.cluster.Name)))
	if err != nil {
		return nil, fmt.Errorf("list the members' Pods: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		return l.member != "" && pod.Name != l.member
	}), nil
}

// name looks up the members' names.
func (l *logReader) name(c *v1alpha1.EtcdCluster, pods []corev1.Pod) {
	var replace []string
	for _, m := range c.Status.Members {
		// raft writes some of them as decimal numbers.
		if id, err := metadata.ParseID(ptr.Deref(m.ID, "")); err == nil {
			replace = append(replace, metadata.FormatID(id), m.Name, strconv.FormatUint(id, 10), m.Name)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.names = strings.NewReplacer(replace...)
	for _, pod := range pods {
		l.width = max(l.width, len(pod.Name))
	}
}

func (l *logReader) show(e logEntry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !e.time.IsZero() {
		l.last[e.member] = e.time
	}
	if l.options.output == "json" {
		fmt.Fprint(l.Out, e.raw())
		return
	}
	fmt.Fprint(l.Out, e.readable(l.names, l.width, time.Local))
}

// past shows the existing log lines in time order. Each log is read line by line, because it may be long.
func (l *logReader) past(ctx context.Context, pods []corev1.Pod) error {
	var logs []*memberLog
	defer func() {
		for _, log := range logs {
			log.close()
		}
	}()
	var problems []error
	for i := range pods {
		log, err := l.open(ctx, &pods[i])
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %s", pods[i].Name, gather.Why(err)))
			continue
		}
		logs = append(logs, log)
	}
	if len(logs) == 0 && !l.options.follow {
		return errors.Join(problems...)
	}
	for _, problem := range problems {
		fmt.Fprintln(l.Err, problem)
	}
	for {
		var next *memberLog
		for _, log := range logs {
			if log.more && (next == nil || log.head.time.Before(next.head.time)) {
				next = log
			}
		}
		if next == nil {
			return nil
		}
		l.show(next.head)
		if err := next.advance(); err != nil {
			return err
		}
	}
}

func (l *logReader) open(ctx context.Context, pod *corev1.Pod) (*memberLog, error) {
	options := &corev1.PodLogOptions{Container: member.EtcdContainer, Previous: l.options.previous, Timestamps: true}
	if l.options.tail >= 0 {
		options.TailLines = &l.options.tail
	}
	if l.options.since > 0 {
		options.SinceSeconds = new(max(1, int64(l.options.since.Seconds())))
	}
	if l.options.previous && !slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == member.EtcdContainer && s.RestartCount > 0
	}) {
		return nil, errors.New("the Pod has no previous container")
	}
	stream, err := l.Source.LogStream(ctx, pod, options)
	if err != nil {
		return nil, err
	}
	log := &memberLog{member: pod.Name, stream: stream, lines: bufio.NewReader(stream)}
	return log, log.advance()
}

// memberLog is the log of one member, and its next line.
type memberLog struct {
	member string
	stream io.Closer
	lines  *bufio.Reader
	head   logEntry
	more   bool
}

// advance reads the next line, if there is one.
func (m *memberLog) advance() error {
	line, err := m.lines.ReadString('\n')
	m.more = line != ""
	if m.more {
		former := m.head.time
		m.head = parseEntry(m.member, line)
		if m.head.time.IsZero() {
			m.head.time = former
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("read the log of %s: %w", m.member, err)
	}
	return nil
}

func (m *memberLog) close() { _ = m.stream.Close() } // it was only read
