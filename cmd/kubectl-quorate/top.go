package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// mostGroups limits the number of requests to etcd.
	mostGroups = 500
	// sampled is the number of values per group from which its size is estimated.
	sampled = 20
)

type topOptions struct {
	prefix string
	depth  int
	rows   int
}

func topCommand(p *plugin) *cobra.Command {
	var o topOptions
	cmd := &cobra.Command{
		Use:   "top CLUSTER",
		Short: "Show database usage by key prefix, and member load",
		Long: "Show the number of keys under each prefix and their approximate size. Key counts are exact; sizes\n" +
			"are estimated from a sample of values. Uncompacted history is not included.",
		Example: "  kubectl quorate top demo\n  kubectl quorate top demo --prefix /registry/ --depth 2",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return p.top(cmd.Context(), o, args[0]) },
	}
	cmd.Flags().StringVar(&o.prefix, "prefix", "", "include only keys with this prefix")
	cmd.Flags().IntVar(&o.depth, "depth", 2, "number of /-separated key segments to group by")
	cmd.Flags().IntVar(&o.rows, "rows", 20, "number of groups to show, largest first")
	return cmd
}

// group is all keys that begin with the same parts.
type group struct {
	prefix      string
	keys, bytes int64
}

func (p *plugin) top(ctx context.Context, o topOptions, name string) error {
	a, err := p.reach(ctx, name, "")
	if err != nil {
		return err
	}
	defer a.close()
	loads, err := p.loads(ctx, a)
	if err != nil {
		fmt.Fprintln(p.err, "cannot read the members' load: "+err.Error())
	}
	writeLoads(p.out, loads)
	a.members = a.members[:1]
	etcd, err := a.client()
	if err != nil {
		return err
	}
	defer func() { _ = etcd.Close() }() // everything was read
	groups, whole, err := groupsOf(ctx, etcd, o)
	if err != nil {
		return err
	}
	fmt.Fprintln(p.out)
	writeGroups(p.out, groups, o.rows)
	if !whole {
		fmt.Fprintf(p.err, "There are more than %d groups: choose a lower --depth, or a --prefix.\n", mostGroups)
	}
	return nil
}

// groupsOf skips from prefix to prefix, with a few serializable reads for each, however many keys it has.
func groupsOf(ctx context.Context, etcd clientv3.KV, o topOptions) (groups []group, whole bool, err error) {
	from, end := o.prefix, clientv3.GetPrefixRangeEnd(o.prefix)
	if from == "" {
		from, end = "\x00", "\x00"
	}
	for len(groups) < mostGroups {
		first, err := etcd.Get(ctx, from, clientv3.WithRange(end), clientv3.WithLimit(1), clientv3.WithKeysOnly(),
			clientv3.WithSerializable())
		if err != nil {
			return groups, false, fmt.Errorf("look for keys: %w", explained(err))
		}
		if len(first.Kvs) == 0 {
			return groups, true, nil
		}
		g, next := group{prefix: prefixOf(string(first.Kvs[0].Key), o.prefix, o.depth)}, ""
		next = clientv3.GetPrefixRangeEnd(g.prefix)
		if !strings.HasSuffix(g.prefix, "/") {
			next = g.prefix + "\x00" // a key alone
		}
		some, err := etcd.Get(ctx, g.prefix, clientv3.WithRange(next), clientv3.WithLimit(sampled),
			clientv3.WithSerializable())
		if err != nil {
			return groups, false, fmt.Errorf("sample the keys of %s: %w", g.prefix, err)
		}
		g.keys = some.Count
		for _, kv := range some.Kvs {
			g.bytes += int64(len(kv.Key) + len(kv.Value))
		}
		g.bytes = g.bytes * g.keys / int64(max(1, len(some.Kvs)))
		groups, from = append(groups, g), next
		if next == end {
			return groups, true, nil
		}
	}
	return groups, false, nil
}

// prefixOf is the beginning of a key with so many parts after the prefix; all of a key that has no more.
func prefixOf(key, prefix string, depth int) string {
	end := len(prefix)
	if strings.HasPrefix(key[end:], "/") {
		end++
	}
	for range max(1, depth) {
		part := strings.Index(key[end:], "/")
		if part < 0 {
			return key
		}
		end += part + 1
	}
	return key[:end]
}

func writeGroups(out io.Writer, groups []group, rows int) {
	keys, bytes := int64(0), int64(0)
	for _, g := range groups {
		keys, bytes = keys+g.keys, bytes+g.bytes
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(b.bytes, a.bytes) })
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PREFIX\tKEYS\t\tEST. SIZE\t")
	for _, g := range groups[:min(rows, len(groups))] {
		fmt.Fprintf(table, "%s\t%d\t%d %%\t%s\t%d %%\n", view.Clean(g.prefix), g.keys, 100*g.keys/max(1, keys),
			view.Bytes(g.bytes), 100*g.bytes/max(1, bytes))
	}
	fmt.Fprintf(table, "all\t%d\t\t%s\t\n", keys, view.Bytes(bytes))
	_ = table.Flush() // the terminal is gone
}

// interval is how long the members are watched.
const interval = 2 * time.Second
