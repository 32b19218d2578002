package archiver

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/cluster/quorum"
)

// hashTimeout bounds the request for a member's cached hash.
const hashTimeout = 10 * time.Second

// compactions tracks the compactions of one member. The member caches the hash of a compaction that finished before the
// next one began.
// Invariant: it is never asked for any other hash. It would then read its whole database, and no write would complete
// meanwhile (etcd server/storage/mvcc/hash.go, HashByRev).
type compactions struct{ last, resting compaction }

// detectCachedHash returns the revision whose hash the member has just cached, or 0 if there is none. A member is idle
// when two consecutive readings are equal.
func (c *compactions) detectCachedHash(now compaction) int64 {
	before, rests := c.resting, now == c.last
	c.last = now
	if !rests {
		return 0
	}
	c.resting = now
	if before.process != now.process || before.finished+1 != now.finished {
		return 0
	}
	return now.revision
}

// hashes collects the data hashes that members compute when they compact.
type hashes struct {
	members map[string]*compactions // by the URL of their metrics
	read    MetricsReader
	votes   map[archive.Hash]int
}

// pollMembers reads the metrics of all members concurrently, and requests the hash from those that have a new one. A
// hash is agreed if a majority has it.
func (h *hashes) pollMembers(
	ctx context.Context, client *clientv3.Client, metrics []string,
) (seen []memberMetrics, agreed *archive.Hash) {
	var mu sync.Mutex
	var group sync.WaitGroup
	for _, address := range metrics {
		if h.members[address] == nil {
			h.members[address] = &compactions{}
		}
		member := h.members[address]
		group.Go(func() {
			m, err := h.read.readMember(ctx, address)
			if err != nil {
				return // it is unreachable
			}
			hash, has := fetchCachedHash(ctx, client, address, member.detectCachedHash(m.compaction))
			mu.Lock()
			defer mu.Unlock()
			seen = append(seen, m)
			if has {
				h.countVote(hash)
			}
		})
	}
	group.Wait()
	for hash, votes := range h.votes {
		if votes >= quorum.Majority(len(metrics)) {
			clear(h.votes)
			return seen, &hash
		}
	}
	return seen, nil
}

// countVote counts a hash. Hashes of earlier compactions no longer matter.
func (h *hashes) countVote(hash archive.Hash) {
	for other := range h.votes {
		if other.Revision < hash.Revision {
			delete(h.votes, other)
		}
	}
	h.votes[hash]++
}

// fetchCachedHash returns the cached compaction hash of the member with these metrics.
func fetchCachedHash(
	ctx context.Context, client *clientv3.Client, metrics string, revision int64,
) (archive.Hash, bool) {
	endpoint := endpointOf(metrics, client.Endpoints())
	if revision == 0 || endpoint == "" {
		return archive.Hash{}, false
	}
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	r, err := client.HashKV(ctx, endpoint, revision)
	if err != nil || r.CompactRevision >= revision {
		return archive.Hash{}, false
	}
	return archive.Hash{Revision: revision, Compacted: max(0, r.CompactRevision), Sum: r.Hash}, true
}

// endpointOf is the client URL of the member with these metrics: the same address, or another Service with the name of
// the same member. It is empty when there is none.
func endpointOf(metrics string, endpoints []string) string {
	of := func(address string) (host, member string) {
		u, err := url.Parse(address)
		if err != nil {
			return "", ""
		}
		member, _, _ = strings.Cut(u.Hostname(), ".")
		return u.Host, member
	}
	host, member := of(metrics)
	i := slices.IndexFunc(endpoints, func(e string) bool { other, _ := of(e); return other == host })
	if i < 0 {
		i = slices.IndexFunc(endpoints, func(e string) bool { _, other := of(e); return other == member })
	}
	if i < 0 {
		return ""
	}
	return endpoints[i]
}
