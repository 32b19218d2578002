package top

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// topRejections shows the clients that did not get in. It says that there were none only if all logs were read.
func topRejections(ctx context.Context, p *cli.Plugin, pods []corev1.Pod, o topOptions) {
	list, err := p.Source.Rejections(ctx, pods, o.since, mostLogLines)
	// gRPC's own server logs a failed handshake only at the level that etcd discards (embed/config_logging.go).
	unlogged := slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return member.HTTPPort(&pod) != 0 })
	switch {
	case len(list) > 0:
		fmt.Fprintf(p.Out, "\nRejected connections and logins in the last %s:\n", view.Age(o.since))
		writeRejections(p.Out, list, p.Source.Now(), func(ip string) string { return callerAt(ctx, p, ip) })
	case err == nil && unlogged:
		fmt.Fprintf(p.Out, "\nNo rejected logins in the last %s.\n", view.Age(o.since))
	case err == nil && len(pods) > 0:
		fmt.Fprintf(p.Out, "\nNo rejected connections or logins in the last %s.\n", view.Age(o.since))
	}
	if unlogged {
		fmt.Fprintln(p.Out, "With spec.etcd.httpPort, etcd does not log rejected certificates of gRPC clients. To see such "+
			"an error, run etcdctl endpoint health with the client's certificate.")
	}
	notShown(p, "rejected clients", err)
}

// writeRejections lists the most frequent rejections, and then the fix for each error.
func writeRejections(out io.Writer, list []view.Rejection, now time.Time, callerAt func(ip string) string) {
	table := newTable(out)
	fmt.Fprintln(table, "CLIENT\tCOUNT\tLAST\tERROR")
	var fixes []string
	for _, r := range list[:min(len(list), mostCallers)] {
		who, text := "user "+r.User, view.Clean(r.Error)
		if r.Address != "" {
			who = callerAt(r.Address)
		}
		if fix := r.Fix(); fix != "" {
			if !slices.Contains(fixes, fix) {
				fixes = append(fixes, fix)
			}
			text += fmt.Sprintf(" [%d]", slices.Index(fixes, fix)+1)
		}
		fmt.Fprintf(table, "%s\t%d\t%s ago\t%s\n", shortened(who), r.Count, view.Age(max(0, now.Sub(r.Last))), text)
	}
	_ = table.Flush() // the terminal is gone
	if more := len(list) - mostCallers; more > 0 {
		fmt.Fprintf(out, "and %d more\n", more)
	}
	for i, fix := range fixes {
		fmt.Fprintf(out, "  [%d] %s\n", i+1, fix)
	}
	fmt.Fprintln(out, "  more: kubectl quorate explain clients/rejected-connections")
}
