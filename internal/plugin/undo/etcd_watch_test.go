package undo

import (
	"context"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/archive/query"
)

// failingMember answers each watch once, given its first revision, and then loses its leader.
type failingMember func(first int64) *pb.WatchResponse

func (m failingMember) Watch(context.Context, ...grpc.CallOption) (pb.Watch_WatchClient, error) {
	return &failingStream{member: m}, nil
}

type failingStream struct {
	grpc.ClientStream
	member  failingMember
	pending *pb.WatchResponse
}

func (s *failingStream) Send(r *pb.WatchRequest) error {
	if create := r.GetCreateRequest(); create != nil {
		s.pending = s.member(create.GetStartRevision())
	}
	return nil
}

func (*failingStream) Recv() (*pb.WatchResponse, error) { return &pb.WatchResponse{Created: true}, nil }

func (s *failingStream) RecvMsg(into any) error {
	if s.pending == nil {
		return rpctypes.ErrGRPCNoLeader
	}
	encoded, err := proto.Marshal(s.pending)
	if s.pending = nil; err != nil {
		return err
	}
	return proto.Unmarshal(encoded, into.(proto.Message))
}

// A revert that missed a write would overwrite it.
func TestWatch_CompleteOrFails(t *testing.T) {
	t.Parallel()
	event := func(revision int64) []*mvccpb.Event {
		return []*mvccpb.Event{{Kv: &mvccpb.KeyValue{ModRevision: revision}}}
	}
	ahead := &pb.ResponseHeader{Revision: 9}
	for name, tc := range map[string]struct {
		member failingMember
		// want is nil if the watch must fail.
		want []int64
	}{
		"resumes after a whole revision": {func(n int64) *pb.WatchResponse { return &pb.WatchResponse{Events: event(n)} }, []int64{5, 6}},
		"fails within a revision":        {member: func(n int64) *pb.WatchResponse { return &pb.WatchResponse{Events: event(n), Fragment: n == 5} }},
		"compacted":                      {member: func(int64) *pb.WatchResponse { return &pb.WatchResponse{Header: ahead, CompactRevision: 8} }},
		"canceled":                       {member: func(int64) *pb.WatchResponse { return &pb.WatchResponse{Header: ahead, Canceled: true} }},
		"never has a leader":             {member: func(int64) *pb.WatchResponse { return nil }},
	} {
		var got []int64
		w := watch{client: tc.member, rest: query.Span{First: 5, Last: 6}, each: func(k query.Key) error {
			got = append(got, k.ModRevision)
			return nil
		}}
		if err := w.complete(t.Context()); (err != nil) != (tc.want == nil) || err == nil && !slices.Equal(got, tc.want) {
			t.Errorf("%s: got the revisions %v and the error %v", name, got, err)
		}
	}
}
