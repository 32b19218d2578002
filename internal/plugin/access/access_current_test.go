package access

import (
	"context"
	"net"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
)

// fakeMember reports its revision, and answers a linearizable read with its error.
type fakeMember struct {
	pb.UnimplementedKVServer
	pb.UnimplementedMaintenanceServer
	revision int64
	read     error
}

func (m *fakeMember) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Header: &pb.ResponseHeader{Revision: m.revision}}, nil
}

func (m *fakeMember) Range(_ context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	if r.Serializable {
		return &pb.RangeResponse{}, nil
	}
	return &pb.RangeResponse{}, m.read
}

func (m *fakeMember) serve(t *testing.T, options ...grpc.ServerOption) Member {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(options...)
	pb.RegisterKVServer(server, m)
	pb.RegisterMaintenanceServer(server, m)
	go func() { _ = server.Serve(listener) }() // until it is stopped
	t.Cleanup(server.Stop)
	return Member{address: listener.Addr().String()}
}

func TestPreferCurrent(t *testing.T) {
	t.Parallel()
	cutOff, denied := rpctypes.ErrGRPCNoLeader, rpctypes.ErrGRPCPermissionDenied
	for name, tt := range map[string]struct {
		reads   []error // of the members with the revisions 1, 2 and 3
		want    []int64
		current bool
	}{
		"the order stays, so followers are first": {[]error{nil, nil, nil}, []int64{1, 2, 3}, true},
		"a member that is cut off is left out":    {[]error{cutOff, nil, nil}, []int64{2, 3}, true},
		"a denied read has reached the quorum":    {[]error{cutOff, denied, denied}, []int64{2, 3}, true},
		"without a quorum, the newest is first":   {[]error{cutOff, cutOff, cutOff}, []int64{3, 2, 1}, false},
		"the only member that runs has no quorum": {[]error{cutOff}, []int64{1}, false},
	} {
		var a Connection
		for i, err := range tt.reads {
			a.Members = append(a.Members, (&fakeMember{revision: int64(i + 1), read: err}).serve(t))
		}
		current := a.PreferCurrent(t.Context())
		var got []int64
		for _, m := range a.Members {
			got = append(got, m.revision)
		}
		if current != tt.current || !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v and %t, want %v and %t", name, got, current, tt.want, tt.current)
		}
	}
}
