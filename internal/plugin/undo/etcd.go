package undo

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	requestTimeout = time.Minute
	// retryFor outlasts an election, or the restart of a member.
	retryFor   = time.Minute
	retryDelay = 250 * time.Millisecond
	// maxResponse bounds a response with several keys. gRPC rejects a larger one before it reads it.
	maxResponse = 24 << 20
	// A page aims at pageBytes, judging by the previous one. It starts small, because nothing is known about the values.
	pageBytes, firstPage, pageGrowth, maxPage = 4 << 20, 8, 4, 4096
)

// call sends a request, and repeats it while etcd is unavailable. Repeating a write is safe, because it is guarded.
func call[Request, Response any](
	ctx context.Context, method func(context.Context, Request, ...grpc.CallOption) (Response, error),
	request Request, keys int,
) (Response, error) {
	limit := maxResponse
	if keys == 1 {
		limit = math.MaxInt32 // it cannot be split
	}
	var end time.Time
	for {
		attempt, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), requestTimeout)
		response, err := method(attempt, request, grpc.MaxCallRecvMsgSize(limit))
		cancel()
		if err != nil && ctx.Err() != nil {
			return response, ctx.Err()
		}
		if end.IsZero() { // a member that hangs must not use up the time for the others
			end = time.Now().Add(retryFor)
		}
		if !isTemporary(err) || time.Now().After(end) {
			return response, rpctypes.Error(err)
		}
		if !etcd.Sleep(ctx, retryDelay) {
			return response, ctx.Err()
		}
	}
}

func isTemporary(err error) bool {
	code := status.Code(err)
	return code == codes.Unavailable || code == codes.DeadlineExceeded ||
		errors.Is(rpctypes.Error(err), rpctypes.ErrTooManyRequests)
}

// isTooLarge reports whether etcd or gRPC rejected a message for its size. A full database has the same gRPC code, but
// call has turned it into an error of its own.
func isTooLarge(err error) bool {
	return errors.Is(err, rpctypes.ErrRequestTooLarge) || status.Code(err) == codes.ResourceExhausted
}

// bounds returns a range as etcd takes it. An end of "\x00" means no end.
func bounds(keys query.Range) (start, end []byte) {
	switch {
	case keys.Exact:
		return keys.Prefix, successor(keys.Prefix)
	case len(keys.Prefix) == 0:
		return []byte{0}, []byte{0}
	default:
		return keys.Prefix, []byte(clientv3.GetPrefixRangeEnd(string(keys.Prefix)))
	}
}

func successor(key []byte) []byte { return append(slices.Clip(key), 0) }

// probe reads one key of the range, because a tenant may read no other. Revision 0 is the current one.
func (c *Cluster) probe(ctx context.Context, keys query.Range, revision int64) (*pb.ResponseHeader, error) {
	start, _ := bounds(keys)
	response, err := call(ctx, c.kv.Range, &pb.RangeRequest{Key: start, Revision: revision, CountOnly: true}, 1)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", Quote(keys.Prefix), err)
	}
	return response.GetHeader(), nil
}

// hasRevision reports whether etcd can still read a revision.
func (c *Cluster) hasRevision(ctx context.Context, keys query.Range, revision int64) (bool, error) {
	_, err := c.probe(ctx, keys, revision)
	if errors.Is(err, rpctypes.ErrCompacted) {
		return false, nil
	}
	return err == nil, err
}

// oldestRevision returns the first revision of a span that etcd can read. etcd reports its compaction revision only to
// a watch that starts before it. A watch that does not would scan the whole history, so a read comes first.
func (c *Cluster) oldestRevision(ctx context.Context, keys query.Range, s query.Span) (int64, error) {
	if has, err := c.hasRevision(ctx, keys, s.First); has || err != nil {
		return s.First, err
	}
	w := &watch{
		client: c.watches, keys: keys, filter: pb.WatchCreateRequest_NOPUT,
		rest: query.Span{First: s.First, Last: s.First}, each: func(query.Key) error { return nil },
	}
	err := w.complete(ctx)
	if compacted, is := errors.AsType[compactedError](err); is {
		return min(int64(compacted), s.Last), nil
	}
	return s.First, err // the watch reached a member that has not compacted yet
}

// keysAt streams the keys of a revision in order.
func (c *Cluster) keysAt(ctx context.Context, keys query.Range, revision int64) stream[query.Key] {
	start, end := bounds(keys)
	return paged(maxPage, func(limit int) ([]*mvccpb.KeyValue, bool, error) {
		request := &pb.RangeRequest{Key: start, RangeEnd: end, Revision: revision, Limit: int64(limit)}
		page, err := call(ctx, c.kv.Range, request, limit)
		if err != nil {
			return nil, false, fmt.Errorf("read %s at revision %d: %w", Quote(keys.Prefix), revision, err)
		}
		if page.GetMore() {
			start = successor(page.Kvs[len(page.Kvs)-1].Key)
		}
		return page.GetKvs(), page.GetMore(), nil
	})
}

// namedKeysAt streams those of some sorted keys that exist at a revision. A page is several concurrent transactions.
func (c *Cluster) namedKeysAt(ctx context.Context, names [][]byte, revision int64) stream[query.Key] {
	return paged(inFlight*batchKeys, func(limit int) ([]*mvccpb.KeyValue, bool, error) {
		page := names[:min(limit, len(names))]
		var found [inFlight][]*mvccpb.KeyValue
		var group errgroup.Group
		for i, batch := range slices.Collect(slices.Chunk(page, (limit+inFlight-1)/inFlight)) {
			group.Go(func() error {
				txn := &pb.TxnRequest{}
				for _, key := range batch {
					txn.Success = append(txn.Success, readKey(key, revision))
				}
				response, err := call(ctx, c.kv.Txn, txn, len(batch))
				for _, r := range response.GetResponses() {
					found[i] = append(found[i], r.GetResponseRange().GetKvs()...)
				}
				return err
			})
		}
		if err := group.Wait(); err != nil {
			return nil, false, fmt.Errorf("read %s at revision %d: %w", Quote(page[0]), revision, err)
		}
		names = names[len(page):]
		return slices.Concat(found[:]...), len(names) > 0, nil
	})
}

// paged streams the pages that next returns, once. It repeats a page that is rejected for its size with fewer keys.
func paged(most int, next func(limit int) (page []*mvccpb.KeyValue, more bool, err error)) stream[query.Key] {
	return func(each func(query.Key) error) error {
		for limit := firstPage; ; {
			page, more, err := next(limit)
			switch {
			case isTooLarge(err) && limit > 1:
				limit = max(1, min(firstPage, limit/2))
				continue
			case errors.Is(err, rpctypes.ErrTooManyOps) && limit > 1:
				limit, most = limit/2, limit/2
				continue
			case err != nil:
				return err
			}
			size := 1
			for _, kv := range page {
				size += len(kv.Key) + len(kv.Value)
				if err := each(query.Key{Key: kv.Key, Value: kv.Value, Lease: kv.Lease, ModRevision: kv.ModRevision}); err != nil {
					return err
				}
			}
			if !more {
				return nil
			}
			limit = max(1, min(most, limit*pageGrowth, pageBytes/(size/limit+1)))
		}
	}
}
