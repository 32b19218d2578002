// Package top has the top command.
package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// dataTime bounds all reads of keys from one member.
const dataTime = 2 * time.Minute

type topOptions struct {
	prefix          string
	depth, rows     int
	depthChosen     bool
	interval, since time.Duration
}

// NewTopCommand returns the top command.
func NewTopCommand(p *cli.Plugin) *cobra.Command {
	var o topOptions
	cmd := &cobra.Command{
		Use:   "top CLUSTER",
		Short: "Show what slows a cluster down or fills it, and which clients and keys cause that",
		Long: "Show each member's latency, resources and load, the Pods that were rejected or sent slow requests,\n" +
			"the keys that are written most, and the size of each key prefix and of the history. Members that are\n" +
			"down are skipped.\n\n" +
			"Key counts are exact; sizes are estimated from a sample of values. READ is one linearizable read, and\n" +
			"includes the way from your machine. etcd logs the caller of a request only if it took over 300 ms.",
		Example: "  kubectl quorate top demo\n  kubectl quorate top demo --prefix /registry/ --depth 2",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.depthChosen = cmd.Flags().Changed("depth")
			return showTop(cmd.Context(), p, o, args[0])
		},
	}
	cmd.Flags().StringVar(&o.prefix, "prefix", "", "include only keys with this prefix")
	cmd.Flags().IntVar(&o.depth, "depth", 2, "number of /-separated key segments to group by")
	cmd.Flags().IntVar(&o.rows, "rows", 20, "number of groups to show, largest first")
	cmd.Flags().DurationVar(&o.interval, "interval", 2*time.Second, "how long to measure the load, up to 4m")
	cmd.Flags().DurationVar(&o.since, "since", 5*time.Minute, "how far back to look for rejections and slow requests")
	return cmd
}

func showTop(ctx context.Context, p *cli.Plugin, o topOptions, name string) error {
	if o.rows < 0 || o.interval <= 0 || o.interval > 4*time.Minute || o.since < time.Second {
		return errors.New("--rows must not be negative, --interval must be from 1s to 4m, and --since at least 1s")
	}
	if err := p.Connect(); err != nil {
		return err
	}
	defer p.Source.Close()
	known, err := p.Source.Known(ctx, gather.Scope{Namespace: p.Namespace, Name: name})
	if err != nil {
		return err
	}
	reads, err := measure(ctx, p, &known, o.interval)
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	c := view.Build(known).Clusters[0]
	writeLoads(p.Out, c, reads, err)
	for _, fix := range c.Fixes {
		fmt.Fprint(p.Out, view.Fold("  FIX:  ", fix, known.Time, p.Width()))
	}
	notShown(p, "the load of a member", err)
	// The log of a member that did not answer would cost another timeout if its node is down.
	pods := slices.DeleteFunc(known.Pods, func(pod corev1.Pod) bool {
		return !slices.ContainsFunc(c.Measured(), func(m view.Member) bool { return m.Name == pod.Name })
	})
	topLogs(ctx, p, pods, o)
	return topData(ctx, p, c, o, quickest(c, reads))
}

// topLogs shows what only the warnings in the members' logs reveal.
func topLogs(ctx context.Context, p *cli.Plugin, pods []corev1.Pod, o topOptions) {
	if slices.ContainsFunc(pods, hidesWarnings) {
		notShown(p, "rejected clients and slow requests",
			errors.New("etcd does not log them while log-level in spec.etcd.extraArgs is above warn"))
		return
	}
	topRejections(ctx, p, pods, o)
	slow, err := slowRequests(ctx, p, pods, o.since)
	writeSlowRequests(p.Out, slow, o, err == nil && len(pods) > 0)
	notShown(p, "slow requests", err)
}

func hidesWarnings(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == member.EtcdContainer && etcdlog.Hides(c.Args, "warn")
	})
}

// topData shows the keys, as one member has them.
func topData(ctx context.Context, p *cli.Plugin, c view.Cluster, o topOptions, from view.Member) error {
	ctx, cancel := context.WithTimeout(ctx, dataTime)
	defer cancel()
	member := cmp.Or(from.Name, access.AnyMember)
	return access.WithClient(ctx, p, c.Name, member, func(etcd *clientv3.Client, _ []access.Member) error {
		return writeData(ctx, p, etcd, c, o, from)
	})
}

// writeData shows each section as far as it can be read in time.
func writeData(
	ctx context.Context, p *cli.Plugin, etcd *clientv3.Client, c view.Cluster, o topOptions, from view.Member,
) error {
	groups, unread := groupsOf(ctx, etcd, &o, from)
	if unread != nil && len(groups) == 0 && !errors.Is(unread, context.DeadlineExceeded) {
		return unread
	}
	writes, err := recentWrites(ctx, etcd, o)
	writeWrites(p.Out, writes, o.rows)
	notShown(p, "recent writes", err)
	fmt.Fprintln(p.Out)
	writeGroups(p.Out, groups, o.rows, unread == nil)
	notShown(p, "the remaining keys", unread)
	if from.Database != nil {
		writeSpace(p.Out, c, *from.Database, groups, unread == nil && o.prefix == "")
	}
	notShown(p, "the number of leases", writeLeases(ctx, p.Out, etcd))
	if unread != nil && !errors.Is(unread, errManyGroups) {
		return errors.New("the table of keys is incomplete")
	}
	return ctx.Err()
}

// quickest is the member that answered a read soonest or, without a quorum, one that answers at all. If none does, it
// has no name, which stands for any member.
func quickest(c view.Cluster, reads map[string]time.Duration) view.Member {
	var best view.Member
	for _, m := range slices.DeleteFunc(c.Measured(), func(m view.Member) bool { return m.Role == view.RoleLearner }) {
		took := reads[m.Name]
		if best.Name == "" || best.DiskStalled || (took > 0 && (reads[best.Name] == 0 || took < reads[best.Name])) {
			best = m
		}
	}
	return best
}

// writeLeases counts the leases. etcd lists them only for a user with the root role.
func writeLeases(ctx context.Context, out io.Writer, etcd clientv3.Lease) error {
	ctx, cancel := context.WithTimeout(ctx, access.RequestTimeout)
	defer cancel()
	list, err := etcd.Leases(ctx)
	if err != nil {
		return access.ExplainAuth(err)
	}
	fmt.Fprintf(out, "Leases: %d\n", len(list.Leases))
	return nil
}

// notShown says what is left out, and why. The rest is still worth reading.
func notShown(p *cli.Plugin, what string, err error) {
	if err != nil {
		fmt.Fprintf(p.Err, "not shown  %s: %s\n", what, view.Clean(gather.Why(err)))
	}
}

func newTable(out io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(out, 0, 0, 2, ' ', 0) }
