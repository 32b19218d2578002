package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/undo"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// mostGroups limits the number of samples.
	mostGroups = 1000
	// sampled is the number of values per group from which its size is estimated, for several groups at once.
	sampled, fewSamples, mostSamples = 20, 8, 32
	// A page has smallPage to largePage keys, without values.
	smallPage, largePage = 128, 50_000
	// findTime bounds the search for groups, and keysTime their samples too. The rest of dataTime is for other sections.
	findTime, keysTime = time.Minute, 90 * time.Second
)

var errManyGroups = fmt.Errorf("there are more than %d groups: choose a lower --depth, or a --prefix", mostGroups)

// group is all keys that begin with the same parts. The size and the keys with a lease are estimates.
type group struct {
	prefix              string
	keys, bytes, leased int64
}

// largestReads returns how many keys and samples a member may be asked for at once, because one response could have all
// values of the database. Before 3.7, etcd loads even those it omits (storage/mvcc/kvstore_txn.go, FastKeysOnly).
func largestReads(m view.Member) (page int64, samples int) {
	const harmless = 256 << 20
	switch {
	case m.Database != nil && m.Database.InUse <= harmless:
		return largePage, mostSamples
	case releases.Older("3.6", releases.Minor(m.Version)):
		return largePage, fewSamples
	default:
		return smallPage, fewSamples
	}
}

// groupsOf measures the groups with serializable reads, and may lower the depth. With an error, it has the first ones.
func groupsOf(ctx context.Context, etcd clientv3.KV, o *topOptions, from view.Member) ([]group, error) {
	ctx, cancel := context.WithTimeout(ctx, keysTime)
	defer cancel()
	page, samples := largestReads(from)
	prefixes, notFound := findPrefixes(ctx, etcd, o, page)
	groups, notSampled := sampleGroups(ctx, etcd, prefixes, samples)
	return groups, access.ExplainAuth(cmp.Or(notSampled, notFound))
}

// findPrefixes reads pages of keys, and skips the rest of the group in which a page ends. For each page, etcd counts
// all remaining keys. So pages stay small only while that is cheap, and then cover the keys in a fixed number of steps.
func findPrefixes(ctx context.Context, etcd clientv3.KV, o *topOptions, largest int64) (prefixes []string, _ error) {
	const cheapPasses, steps = 3, 20
	ctx, cancel := context.WithTimeout(ctx, findTime)
	defer cancel()
	from, end := cmp.Or(o.prefix, "\x00"), clientv3.GetPrefixRangeEnd(o.prefix)
	for limit, total, counted := int64(smallPage), int64(0), int64(0); ; {
		page, err := etcd.Get(ctx, from, clientv3.WithRange(end), clientv3.WithLimit(limit), clientv3.WithKeysOnly(),
			clientv3.WithSerializable())
		if err != nil {
			return prefixes, fmt.Errorf("look for keys: %w", err)
		}
		for _, kv := range page.Kvs {
			if key := string(kv.Key); key >= from {
				prefixes = addPrefix(prefixes, key, o)
				from = endOf(prefixes[len(prefixes)-1])
			}
			if len(prefixes) > mostGroups {
				return prefixes[:mostGroups], errManyGroups
			}
		}
		if !page.More || from == end {
			return prefixes, nil
		}
		total, counted = max(total, page.Count), counted+page.Count
		if counted > cheapPasses*total {
			limit = min(largest, max(smallPage, total/steps))
		}
	}
}

// addPrefix adds the group of a key. Unless the user has chosen a depth, it merges groups that are too many.
func addPrefix(prefixes []string, key string, o *topOptions) []string {
	prefix := prefixOf(key, o.prefix, o.depth)
	if parent := parentOf(prefix, *o); !o.depthChosen && crowded(prefixes, parent, *o) {
		prefixes = slices.DeleteFunc(prefixes, func(p string) bool { return strings.HasPrefix(p, parent) })
		prefix = parent
	}
	prefixes = append(prefixes, prefix)
	if len(prefixes) > mostGroups && !o.depthChosen && o.depth > 1 {
		o.depth--
		for i, p := range prefixes {
			prefixes[i] = prefixOf(p, o.prefix, o.depth)
		}
	}
	return slices.Compact(prefixes)
}

// crowded reports whether many keys directly below the parent are groups of their own. The parent then becomes one
// group, or a leak would fill the table with rows that each look small.
func crowded(prefixes []string, parent string, o topOptions) bool {
	const many = 10
	alone := 0
	for _, p := range prefixes {
		if p != parent && parentOf(p, o) == parent {
			alone++
		}
	}
	return alone >= many && len(parent) > len(o.prefix)+1
}

// endOf returns the first key after a group.
func endOf(prefix string) string {
	if strings.HasSuffix(prefix, "/") {
		return clientv3.GetPrefixRangeEnd(prefix)
	}
	return prefix + "\x00" // a key alone
}

// sampleGroups measures the groups in transactions, which grow while the values are small.
func sampleGroups(ctx context.Context, etcd clientv3.KV, prefixes []string, most int) (groups []group, _ error) {
	for n := 1; len(groups) < len(prefixes); {
		var reads []clientv3.Op
		for _, p := range prefixes[len(groups):min(len(groups)+n, len(prefixes))] {
			reads = append(reads,
				clientv3.OpGet(p, clientv3.WithRange(endOf(p)), clientv3.WithLimit(sampled), clientv3.WithSerializable()))
		}
		samples, err := etcd.Txn(ctx).Then(reads...).Commit()
		if errors.Is(err, rpctypes.ErrTooManyOps) && n > 1 {
			n, most = n/2, n/2
			continue
		}
		if err != nil {
			return groups, fmt.Errorf("sample the keys: %w", err)
		}
		for _, r := range samples.Responses {
			groups = append(groups, estimate(prefixes[len(groups)], r.GetResponseRange()))
		}
		n = max(1, min(most, 4*n, n*mostBytes/(1+proto.Size((*etcdserverpb.TxnResponse)(samples)))))
	}
	return groups, nil
}

func estimate(prefix string, some *etcdserverpb.RangeResponse) group {
	g := group{prefix: prefix, keys: some.Count}
	for _, kv := range some.Kvs {
		g.bytes += int64(len(kv.Key) + len(kv.Value))
		if kv.Lease != 0 {
			g.leased++
		}
	}
	seen := int64(max(1, len(some.Kvs)))
	g.bytes, g.leased = g.bytes*g.keys/seen, g.leased*g.keys/seen
	return g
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

func writeGroups(out io.Writer, groups []group, rows int, whole bool) {
	keys, bytes := int64(0), int64(0)
	for _, g := range groups {
		keys, bytes = keys+g.keys, bytes+g.bytes
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(b.bytes, a.bytes) })
	table := newTable(out)
	fmt.Fprintln(table, "PREFIX\tKEYS\t\tEST. SIZE\t\tEST. LEASED")
	for _, g := range groups[:min(rows, len(groups))] {
		fmt.Fprintf(table, "%s\t%d\t%d %%\t%s\t%d %%\t%d\n", shortened(undo.Quote([]byte(g.prefix))), g.keys,
			100*g.keys/max(1, keys), view.Bytes(g.bytes), 100*g.bytes/max(1, bytes), g.leased)
	}
	sum := "all"
	if !whole {
		sum = "all that were read"
	}
	fmt.Fprintf(table, "%s\t%d\t\t%s\t\t\n", sum, keys, view.Bytes(bytes))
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
