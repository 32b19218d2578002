package top

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// mostGroups limits the number of requests to etcd.
	mostGroups = 500
	// sampled is the number of values per group from which its size is estimated.
	sampled = 20
)

// group is all keys that begin with the same parts. The size and the keys with a lease are estimates.
type group struct {
	prefix              string
	keys, bytes, leased int64
}

// fewGroupsOf is groupsOf, at a lower depth if there are too many groups and the user has chosen none. It returns the
// options that it used.
func fewGroupsOf(ctx context.Context, etcd clientv3.KV, o topOptions) ([]group, topOptions, bool, error) {
	for {
		groups, whole, err := groupsOf(ctx, etcd, o)
		if whole || err != nil || o.depthChosen || o.depth <= 1 {
			return groups, o, whole, err
		}
		o.depth--
	}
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
			return groups, false, fmt.Errorf("look for keys: %w", access.ExplainAuth(err))
		}
		if len(first.Kvs) == 0 {
			return groups, true, nil
		}
		prefix := prefixOf(string(first.Kvs[0].Key), o.prefix, o.depth)
		if parent := parentOf(prefix, o); !o.depthChosen && crowded(groups, parent, o) {
			groups = slices.DeleteFunc(groups, func(g group) bool { return strings.HasPrefix(g.prefix, parent) })
			prefix = parent
		}
		g, next, err := sampleGroup(ctx, etcd, prefix)
		if err != nil {
			return groups, false, err
		}
		groups, from = append(groups, g), next
		if next == end {
			return groups, true, nil
		}
	}
	return groups, false, nil
}

// crowded reports whether many keys directly below the parent are groups of their own. The parent then becomes one
// group, or a leak would cost a request for each key, and fill the table with rows that each look small.
func crowded(groups []group, parent string, o topOptions) bool {
	const many = 10
	alone := 0
	for _, g := range groups {
		if g.prefix != parent && parentOf(g.prefix, o) == parent {
			alone++
		}
	}
	return alone >= many && len(parent) > len(o.prefix)+1
}

// sampleGroup measures a group, and returns the first key after it.
func sampleGroup(ctx context.Context, etcd clientv3.KV, prefix string) (g group, next string, err error) {
	if next = clientv3.GetPrefixRangeEnd(prefix); !strings.HasSuffix(prefix, "/") {
		next = prefix + "\x00" // a key alone
	}
	some, err := etcd.Get(ctx, prefix, clientv3.WithRange(next), clientv3.WithLimit(sampled), clientv3.WithSerializable())
	if err != nil {
		return g, next, fmt.Errorf("sample the keys of %s: %w", prefix, err)
	}
	g = group{prefix: prefix, keys: some.Count}
	for _, kv := range some.Kvs {
		g.bytes += int64(len(kv.Key) + len(kv.Value))
		if kv.Lease != 0 {
			g.leased++
		}
	}
	seen := int64(max(1, len(some.Kvs)))
	g.bytes, g.leased = g.bytes*g.keys/seen, g.leased*g.keys/seen
	return g, next, nil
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
	table := newTable(out)
	fmt.Fprintln(table, "PREFIX\tKEYS\t\tEST. SIZE\t\tEST. LEASED")
	for _, g := range groups[:min(rows, len(groups))] {
		fmt.Fprintf(table, "%s\t%d\t%d %%\t%s\t%d %%\t%d\n", view.Clean(g.prefix), g.keys, 100*g.keys/max(1, keys),
			view.Bytes(g.bytes), 100*g.bytes/max(1, bytes), g.leased)
	}
	fmt.Fprintf(table, "all\t%d\t\t%s\t\t\n", keys, view.Bytes(bytes))
	_ = table.Flush() // the terminal is gone
}

// writeSpace says how much of the database is current data. The rest of what is in use is history, and etcd's overhead.
func writeSpace(out io.Writer, c view.Cluster, d view.Database, groups []group, whole bool) {
	share := func(n int64) string { return fmt.Sprintf("%s (%d %%)", view.Bytes(n), 100*n/max(1, d.Size)) }
	fmt.Fprintf(out, "\nThe database file has %s, and the quota is %s. ", view.Bytes(d.Size), view.Bytes(d.Quota))
	if !whole {
		fmt.Fprintf(out, "%s of the file is free.\n", share(d.Size-d.InUse))
		return
	}
	// overhead is about what etcd stores with each key: its revisions, version and lease, and bbolt's element header.
	const overhead = 56
	current := int64(0)
	for _, g := range groups {
		current += g.bytes + overhead*g.keys
	}
	current = min(current, d.InUse)
	fmt.Fprintf(out, "Of the file, about\n  %s is current data, %s is history, and %s is free.\n", share(current),
		share(d.InUse-current), share(d.Size-d.InUse))
	if d.InUse-current > d.Quota/4 {
		fmt.Fprintf(out, "To drop the history: kubectl quorate compact %s -n %s\n", c.Name, c.Namespace)
	}
}
