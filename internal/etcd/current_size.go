package etcd

import (
	"cmp"
	"context"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// etcd does not report how much of its database is history, and reading all keys would take minutes. So the keys are
// split into a few ranges, each of which is counted in etcd's in-memory index, and represented by its first keys.
const (
	sampledRanges = 16
	sampledKeys   = 4
	// sampleRequests bounds the requests that only find out that keys have a common prefix. They cost almost nothing.
	sampleRequests = 400
	sampleTimeout  = 5 * time.Second
)

// keyRange holds the keys from its first sample up to end.
type keyRange struct {
	end     string
	count   int64
	samples []keySample
	// shared is how many bytes all its keys are known to have in common.
	shared int
}

type keySample struct {
	key   string
	bytes int64
}

// CurrentSize implements Client. It always splits the range that seems largest, which corrects an estimate that a few
// large values have inflated.
func (c *memberClient) CurrentSize(ctx context.Context) (int64, error) {
	ctx, cancel := c.begin(ctx, sampleTimeout)
	defer cancel()
	all, err := c.sample(ctx, "\x00", "\x00")
	ranges := []*keyRange{all}
	for requests := 0; err == nil && len(ranges) < sampledRanges && requests < sampleRequests; requests++ {
		r := slices.MaxFunc(ranges, func(a, b *keyRange) int { return cmp.Compare(a.unsampled(), b.unsampled()) })
		if r.unsampled() == 0 {
			break
		}
		var upper *keyRange
		if upper, err = c.split(ctx, r); err == nil && upper.count > 0 {
			ranges = append(ranges, upper)
		}
	}
	if err != nil {
		return 0, c.failed("sample the keys", classify(err))
	}
	var size int64
	for _, r := range ranges {
		size += r.sampled() + r.unsampled()
	}
	return size, nil
}

// split leaves in r the keys that share one more byte with its first key, and returns the others.
func (c *memberClient) split(ctx context.Context, r *keyRange) (*keyRange, error) {
	first := r.samples[0].key
	cut := first + "\x00"
	if r.shared < len(first) {
		if first[r.shared] == 0xff { // no byte follows it
			r.shared++
			return &keyRange{}, nil
		}
		cut = clientv3.GetPrefixRangeEnd(first[:r.shared+1])
	}
	upper, err := c.sample(ctx, cut, r.end)
	if err != nil {
		return nil, err
	}
	upper.shared = r.shared
	r.end, r.count, r.shared = cut, r.count-upper.count, r.shared+1
	r.samples = slices.DeleteFunc(r.samples, func(s keySample) bool { return s.key >= cut })
	return upper, nil
}

func (c *memberClient) sample(ctx context.Context, from, end string) (*keyRange, error) {
	got, err := c.etcd.Get(ctx, from, clientv3.WithRange(end), clientv3.WithLimit(sampledKeys),
		clientv3.WithSerializable())
	if err != nil {
		return nil, err
	}
	r := &keyRange{end: end, count: got.Count}
	for _, kv := range got.Kvs {
		// Each request splits one byte further in, so the rest of a long key would only take memory.
		key := kv.Key[:min(len(kv.Key), sampleRequests+1)]
		r.samples = append(r.samples, keySample{string(key), footprint(kv)})
	}
	return r, nil
}

func (r *keyRange) sampled() (bytes int64) {
	for _, s := range r.samples {
		bytes += s.bytes
	}
	return bytes
}

// unsampled estimates the size of the keys that were only counted.
func (r *keyRange) unsampled() int64 {
	n := int64(len(r.samples))
	return max(0, r.count-n) * r.sampled() / max(1, n)
}

// footprint is what a key takes in the database among others of its size. bbolt fills a leaf to 90% of a page, but with
// at least two records, and rounds it up to whole pages (node.go, splitIndex).
func footprint(kv *mvccpb.KeyValue) int64 {
	const page, overhead = 4096, 48 // the leaf element, the revision, and the numbers in the record
	record := int64(len(kv.Key) + len(kv.Value) + overhead)
	records := max(2, page*9/10/record)
	return (records*record + page - 1) / page * page / records
}
