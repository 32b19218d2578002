package undo

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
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

func successor(key []byte) []byte { return append(key[:len(key):len(key)], 0) }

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
// a watch that starts before it, and a watch that does not would scan the whole history.
func (c *Cluster) oldestRevision(ctx context.Context, keys query.Range, s query.Span) (int64, error) {
	for next := s.First; s.First < s.Last; next = s.First + (s.Last-s.First)/2 {
		has, err := c.hasRevision(ctx, keys, next)
		if err != nil {
			return 0, err
		}
		if has {
			s.Last = next
		} else {
			s.First = next + 1
		}
	}
	return s.First, nil
}

// keysAt streams the keys of a revision in order, a page at a time.
func (c *Cluster) keysAt(ctx context.Context, keys query.Range, revision int64) stream[query.Key] {
	return func(each func(query.Key) error) error {
		start, end := bounds(keys)
		for limit := firstPage; ; {
			request := &pb.RangeRequest{Key: start, RangeEnd: end, Revision: revision, Limit: int64(limit)}
			page, err := call(ctx, c.kv.Range, request, limit)
			if isTooLarge(err) && limit > 1 {
				limit = max(1, min(firstPage, limit/2))
				continue
			}
			if err != nil {
				return fmt.Errorf("read %s at revision %d: %w", Quote(keys.Prefix), revision, err)
			}
			size := 1
			for _, kv := range page.GetKvs() {
				size, start = size+len(kv.Key)+len(kv.Value), kv.Key
				if err := each(query.Key{Key: kv.Key, Value: kv.Value, Lease: kv.Lease, ModRevision: kv.ModRevision}); err != nil {
					return err
				}
			}
			if !page.GetMore() {
				return nil
			}
			start, limit = successor(start), max(1, min(maxPage, limit*pageGrowth, pageBytes/(size/limit+1)))
		}
	}
}
