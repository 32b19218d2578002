package etcd

import (
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
)

// The operator samples a revision while the members apply a mass deletion, and its timeout would not stop etcd's work.
func TestHashWrite_AsksForNoFragments(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		var r pb.WatchRequest
		if err := stream.RecvMsg(&r); err != nil {
			return err
		}
		if r.GetCreateRequest().GetFragment() {
			t.Error("the watch asks for fragments")
		}
		return stream.SendMsg(&pb.WatchResponse{Events: []*mvccpb.Event{{}}})
	}))
	t.Cleanup(s.Stop)
	go func() { _ = s.Serve(listener) }()
	c := clientOf(t, &server{address: listener.Addr().String()})
	eventually(t, func() error {
		_, err := c.HashWrite(t.Context(), 1)
		return err
	})
}
