package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
)

// answering starts a server that answers each call with the message for its method.
func answering(t *testing.T, answers map[string]proto.Message) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		return stream.SendMsg(answers[method])
	}))
	t.Cleanup(s.Stop)
	go func() { _ = s.Serve(listener) }()
	return listener.Addr().String()
}

func TestClient_LimitsEntriesOfAnswers(t *testing.T) {
	t.Parallel()
	c := clientOf(t, &server{address: answering(t, map[string]proto.Message{
		pb.Maintenance_Status_FullMethodName: &pb.StatusResponse{Errors: make([]string, maxEntries+1)},
		pb.Cluster_MemberList_FullMethodName: &pb.MemberListResponse{
			Members: []*pb.Member{{PeerURLs: make([]string, maxEntries)}},
		},
		pb.Watch_Watch_FullMethodName: &pb.WatchResponse{Events: slices.Repeat([]*mvccpb.Event{{}}, maxEvents+1)},
	})})
	for name, call := range map[string]func(context.Context) error{
		"a list":           func(ctx context.Context) error { _, err := c.Status(ctx); return err },
		"a list in a list": func(ctx context.Context) error { _, err := c.Members(ctx); return err },
		"a stream":         func(ctx context.Context) error { _, err := c.HashWrite(ctx, 1); return err },
	} {
		eventually(t, func() error {
			if err := call(t.Context()); err == nil || Reason(err) != ErrAnswerTooLarge.Error() {
				return fmt.Errorf("%s: the error is %s, want ErrAnswerTooLarge", name, fmt.Sprint(err))
			}
			return nil
		})
	}
}

func TestUsers_LimitsTheSumOfAnswers(t *testing.T) {
	t.Parallel()
	users, err := DialUsers(Target{Address: answering(t, map[string]proto.Message{
		pb.Auth_AuthStatus_FullMethodName: &pb.AuthStatusResponse{},
		pb.Auth_UserList_FullMethodName:   &pb.AuthUserListResponse{Users: make([]string, maxAuthEntries)},
		pb.Auth_UserGet_FullMethodName:    &pb.AuthUserGetResponse{Roles: make([]string, maxAuthEntries)},
	})}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer users.Close()
	eventually(t, func() error {
		const want = "read the users and roles: the answer exceeds the operator's limit of 32 MiB"
		if _, err := users.Read(t.Context(), nil); fmt.Sprint(err) != want {
			return fmt.Errorf("the error is %s, want %q", fmt.Sprint(err), want)
		}
		return nil
	})
}

// The limit is checked on the bytes, and must agree with what protobuf makes of them.
func FuzzDecodeLimited(f *testing.F) {
	const limit = 8
	member := []byte("\x12\x05\x08\x01\x1a\x01a")
	f.Add(member)
	f.Add(bytes.Repeat(member, limit))
	f.Fuzz(func(t *testing.T, wire []byte) {
		var list pb.MemberListResponse
		err := decodeLimited(wire, &list, limit)
		if errors.Is(err, ErrAnswerTooLarge) {
			return
		}
		entries := len(list.Members)
		for _, m := range list.Members {
			entries += len(m.GetPeerURLs()) + len(m.GetClientURLs())
		}
		if err == nil && entries > limit {
			t.Errorf("%q has %d entries", wire, entries)
		}
	})
}
