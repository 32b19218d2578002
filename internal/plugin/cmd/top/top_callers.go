package top

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// mostLogLines bounds what is read of each member's log, and mostCallers the rows of the table.
	mostLogLines = 5000
	mostCallers  = 8
	// noCaller stands for the caller of a request that was too fast for etcd to log it.
	noCaller = "(not logged)"
)

// slowKind is what slow requests are grouped by. The caller is an IP address until it has been looked up.
type slowKind struct{ caller, method, prefix string }

// slowGroup is the slow requests of one kind.
type slowGroup struct {
	slowKind

	count, bytes   int64
	total, longest time.Duration
}

// slowRequests reads the slow requests in the members' logs, the heaviest first.
func slowRequests(ctx context.Context, p *cli.Plugin, pods []corev1.Pod, since time.Duration) ([]slowGroup, error) {
	groups := map[slowKind]slowGroup{}
	var failed error
	for i := range pods {
		failed = cmp.Or(failed, readSlowRequests(ctx, p, &pods[i], since, groups))
	}
	list := slowest(groups)
	names := map[string]string{noCaller: noCaller}
	for i, g := range list {
		if names[g.caller] == "" {
			names[g.caller] = callerAt(ctx, p, g.caller)
		}
		list[i].caller = names[g.caller]
	}
	return list, failed
}

func readSlowRequests(
	ctx context.Context, p *cli.Plugin, pod *corev1.Pod, since time.Duration, groups map[slowKind]slowGroup,
) error {
	ctx, cancel := context.WithTimeout(ctx, 2*access.RequestTimeout)
	defer cancel()
	log, err := p.Source.LogStream(ctx, pod, &corev1.PodLogOptions{
		Container: member.EtcdContainer, SinceSeconds: new(int64(since.Seconds())), TailLines: new(int64(mostLogLines)),
	})
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // it was only read
	return countSlowRequests(log, groups)
}

var (
	requestKey   = regexp.MustCompile(`key:\s*"((?:[^"\\]|\\.)*)"`)
	responseSize = regexp.MustCompile(`size:(\d+)`)
)

// countSlowRequests adds the slow requests in a log. etcd logs the caller of a call that takes 300 ms
// (server/etcdserver/api/v3rpc/interceptor.go), and without the caller a read that executes for 100 ms.
func countSlowRequests(log io.Reader, groups map[slowKind]slowGroup) error {
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, mostBytes)
	for lines.Scan() {
		kind, took, size := slowRequestIn(etcdlog.Parse(lines.Text()))
		if took == 0 {
			continue
		}
		g := groups[kind]
		groups[kind] = slowGroup{kind, g.count + 1, g.bytes + size, g.total + took, max(g.longest, took)}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the log: %w", err)
	}
	return nil
}

// slowRequestIn reads the fields of a log line. The time is 0 if the line is about something else.
func slowRequestIn(f etcdlog.Line) (kind slowKind, took time.Duration, bytes int64) {
	number := func(text string) int64 {
		n, _ := strconv.ParseInt(text, 10, 64) // etcd logs -1 for a call without a size
		return max(0, n)
	}
	switch {
	case f.Get("msg") == "request stats":
		kind.caller, _, _ = net.SplitHostPort(f.Get("remote"))
		kind.caller, kind.method = cmp.Or(kind.caller, noCaller), path.Base(f.Get("response type"))
		took, _ = time.ParseDuration(f.Get("time spent"))
		bytes = number(f.Get("request size")) + number(f.Get("response size"))
	case f.Get("msg") == "apply request took too long" && f.Get("prefix") == "read-only range ":
		kind.caller, kind.method = noCaller, "Range"
		if took, _ = time.ParseDuration(f.Get("took")); took >= 300*time.Millisecond {
			return kind, 0, 0 // it has a line with its caller, too
		}
		if found := responseSize.FindStringSubmatch(f.Get("response")); found != nil {
			bytes = number(found[1])
		}
	}
	if found := requestKey.FindStringSubmatch(f.Get("request content") + f.Get("request")); found != nil {
		kind.prefix = parentOf(found[1], topOptions{depth: 2})
	}
	return kind, took, bytes
}

// slowest are the groups with the largest share of the time or of the bytes. The victims of a flood take time, too.
func slowest(groups map[slowKind]slowGroup) []slowGroup {
	total, bytes := 1.0, 1.0
	for _, g := range groups {
		total, bytes = total+float64(g.total), bytes+float64(g.bytes)
	}
	share := func(g slowGroup) float64 { return max(float64(g.total)/total, float64(g.bytes)/bytes) }
	list := slices.SortedFunc(maps.Values(groups), func(a, b slowGroup) int { return cmp.Compare(share(b), share(a)) })
	return list[:min(len(list), mostCallers)]
}

// callerAt names the Pod with this address. If the user may not list all Pods, only the namespace is searched.
func callerAt(ctx context.Context, p *cli.Plugin, ip string) string {
	if net.ParseIP(ip).IsLoopback() {
		return "(port-forward or exec)"
	}
	ctx, cancel := context.WithTimeout(ctx, access.RequestTimeout)
	defer cancel()
	var list corev1.PodList
	at := client.MatchingFields{"status.podIP": ip, "status.phase": string(corev1.PodRunning)}
	if p.Source.Client.List(ctx, &list, at) != nil {
		_ = p.Source.Client.List(ctx, &list, at, client.InNamespace(p.Namespace)) // the address is still worth showing
	}
	switch len(list.Items) {
	case 0:
		return ip
	case 1:
		return list.Items[0].Namespace + "/" + list.Items[0].Name
	default: // Pods in the node's network share its address
		return ip + " (node " + list.Items[0].Spec.NodeName + ")"
	}
}

// writeSlowRequests shows who sent slow requests. It says that there were none only if all logs were read.
func writeSlowRequests(out io.Writer, groups []slowGroup, o topOptions, complete bool) {
	if len(groups) == 0 {
		if complete {
			fmt.Fprintf(out, "\nNo slow requests in the last %s.\n", view.Age(o.since))
		}
		return
	}
	fmt.Fprintf(out, "\nSlow requests in the last %s. The callers with the most bytes usually delay the others:\n",
		view.Age(o.since))
	table := newTable(out)
	fmt.Fprintln(table, "CALLER\tCALL\tKEYS\tCOUNT\tBYTES\tLONGEST")
	for _, g := range groups {
		fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%s\t%s\n", view.Clean(g.caller), view.Clean(g.method),
			cmp.Or(shortened(view.Clean(g.prefix)), "-"), g.count, view.Bytes(g.bytes), view.Latency(g.longest.Seconds()))
	}
	_ = table.Flush() // the terminal is gone
	if slices.ContainsFunc(groups, func(g slowGroup) bool { return g.caller == noCaller }) {
		fmt.Fprintln(out, "  To log the callers of requests below 300 ms, lower warning-unary-request-duration in "+
			"spec.etcd.extraArgs")
	}
}
