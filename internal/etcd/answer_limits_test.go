package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

// answering starts a server that answers each call with the message for its method, or with an empty one.
func answering(t *testing.T, answers map[string]proto.Message) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		if answers[method] == nil {
			return stream.SendMsg(&emptypb.Empty{})
		}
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
		pb.Watch_Watch_FullMethodName: &pb.WatchResponse{Events: []*mvccpb.Event{{Kv: &mvccpb.KeyValue{Value: make([]byte, maxAnswer)}}}},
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

func TestHashWrite_DeletionOfManyKeys(t *testing.T) {
	t.Parallel()
	hashOf := func(first string, others int) uint32 {
		events := slices.Repeat([]*mvccpb.Event{{Kv: &mvccpb.KeyValue{Key: []byte("z")}}}, 1+others)
		events[0] = &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte(first)}}
		c := clientOf(t, &server{address: answering(t, map[string]proto.Message{
			pb.Watch_Watch_FullMethodName: &pb.WatchResponse{Events: events},
		})})
		eventually(t, func() error { return c.Read(t.Context()) })
		hash, err := c.HashWrite(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		return hash
	}
	if many := hashOf("a", 200_000); many != hashOf("a", 0) || many == hashOf("b", 0) {
		t.Error("the hash is not that of the first key")
	}
}

// Many calls run outside of a reconcile, where nothing recovers from a panic.
func TestClient_SurvivesIncompleteAnswers(t *testing.T) {
	t.Parallel()
	for _, answers := range []map[string]proto.Message{
		{pb.KV_Range_FullMethodName: &pb.RangeResponse{Count: 9}},
		{
			pb.KV_Range_FullMethodName:           &pb.RangeResponse{Count: 9, Kvs: []*mvccpb.KeyValue{{}}},
			pb.Cluster_MemberList_FullMethodName: &pb.MemberListResponse{Members: []*pb.Member{{}}},
			pb.Maintenance_Alarm_FullMethodName:  &pb.AlarmResponse{Alarms: []*pb.AlarmMember{{}}},
			pb.Watch_Watch_FullMethodName:        &pb.WatchResponse{Events: []*mvccpb.Event{{}}},
		},
	} {
		c := clientOf(t, &server{address: answering(t, answers)})
		eventually(t, func() error { return c.Read(t.Context()) })
		for method := range reflect.TypeFor[Client]().Methods() {
			t.Run(method.Name, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				defer func() {
					if cause := recover(); cause != nil {
						t.Errorf("it panics: %v", cause)
					}
				}()
				var args []reflect.Value
				for kind := range method.Type.Ins() {
					args = append(args, reflect.Zero(kind))
				}
				args[0] = reflect.ValueOf(ctx)
				reflect.ValueOf(c).MethodByName(method.Name).Call(args)
			})
		}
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
	f.Add([]byte("\x38\x01\x5a\x00\x5a\x00")) // a fragment with two events
	f.Add(bytes.Repeat(member, limit))
	f.Fuzz(func(t *testing.T, wire []byte) {
		var watch pb.WatchResponse
		if decodeLimited(wire, &watch, limit) == nil && len(watch.Events) > 1 {
			t.Errorf("%q has %d events", wire, len(watch.Events))
		}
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
