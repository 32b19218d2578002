package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// clientOf returns a client of the server. Its pool is closed after the test.
func clientOf(t *testing.T, s *server) Client {
	t.Helper()
	pool := NewPool(PoolOptions{})
	t.Cleanup(pool.Close)
	return mustClient(t, pool, targetOf(s, "pod-a"))
}

func targetOf(s *server, uid string) Target {
	return Target{Cluster: "ns/demo", PodUID: uid, Address: s.address, ServerName: "demo-0.demo-peers.ns.svc"}
}

func mustClient(t *testing.T, p *Pool, target Target) Client {
	t.Helper()
	c, err := p.Client(target)
	if err != nil {
		t.Fatalf("client of %+v: %v", target, err)
	}
	return c
}

// calls are the methods of a Client, with the name under which the server sees them and the deadline they must have.
var calls = []struct {
	name    string
	request string
	timeout time.Duration
	do      func(context.Context, Client) error
}{
	{"Status", "Status", 2 * time.Second, func(ctx context.Context, c Client) error { _, err := c.Status(ctx); return err }},
	{"Members", "linearizable MemberList", 5 * time.Second,
		func(ctx context.Context, c Client) error { _, err := c.Members(ctx); return err }},
	{"Read", "linearizable Range", 5 * time.Second, func(ctx context.Context, c Client) error { return c.Read(ctx) }},
	{"Alarms", "Alarm", 5 * time.Second, func(ctx context.Context, c Client) error { _, err := c.Alarms(ctx); return err }},
	{"AddLearner", "MemberAdd learner", 10 * time.Second,
		func(ctx context.Context, c Client) error { _, err := c.AddLearner(ctx, "http://c:2380"); return err }},
	{"Promote", "MemberPromote", 10 * time.Second, func(ctx context.Context, c Client) error { return c.Promote(ctx, 1) }},
	{"Remove", "MemberRemove", 10 * time.Second, func(ctx context.Context, c Client) error { return c.Remove(ctx, 1) }},
	{"MoveLeader", "MoveLeader", 7 * time.Second, func(ctx context.Context, c Client) error { return c.MoveLeader(ctx, 1) }},
}

func TestClient_DeadlinePerCall(t *testing.T) {
	for _, call := range calls {
		t.Run(call.name, func(t *testing.T) { isGiven(t, call.timeout, call.do) })
	}
}

func TestClient_ShorterCallerDeadline(t *testing.T) {
	const less = 500 * time.Millisecond
	isGiven(t, less, func(ctx context.Context, c Client) error {
		ctx, cancel := context.WithTimeout(ctx, less)
		defer cancel()
		return c.Remove(ctx, 1)
	})
}

// isGiven checks how much time a server has for a call.
func isGiven(t *testing.T, want time.Duration, call func(context.Context, Client) error) {
	t.Helper()
	s := &server{}
	withFakeClock(t, s, func(t *testing.T, pool *Pool) {
		if err := call(t.Context(), mustClient(t, pool, targetOf(s, "pod-a"))); err != nil {
			t.Fatal(err)
		}
		if _, _, left := s.seen(); left != want {
			t.Errorf("the server was given %v, want %v", left, want)
		}
	})
}

func TestClient_SilentServerTimesOut(t *testing.T) {
	s := &server{block: true}
	withFakeClock(t, s, func(t *testing.T, pool *Pool) {
		c, start := mustClient(t, pool, targetOf(s, "pod-a")), time.Now()
		if _, err := c.Status(t.Context()); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got error %v, want it to be %v", err, context.DeadlineExceeded)
		}
		if took := time.Since(start); took != StatusTimeout {
			t.Errorf("Status took %v, want %v", took, StatusTimeout)
		}
	})
}

// A listener that accepts connections and stays silent is treated like an unreachable address.
func TestClient_FullTimeoutOnlyOnceWhenUnreachable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := &inMemory{}
		accept(t, silent.listen(), func(net.Conn) {})
		c := mustClient(t, poolOver(t, silent), Target{Cluster: "ns/demo", PodUID: "pod-a", Address: "silent"})
		asks := func(ctx context.Context) time.Duration {
			start := time.Now()
			if _, err := c.Status(ctx); err == nil {
				t.Error("got an answer")
			}
			return time.Since(start)
		}
		impatient, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		asks(impatient)
		if took := asks(t.Context()); took != StatusTimeout {
			t.Errorf("the first uncanceled request took %v, want %v", took, StatusTimeout)
		}
		if took := asks(t.Context()); took != absentTimeout {
			t.Errorf("the next took %v, want %v", took, absentTimeout)
		}
	})
}

// accept handles each connection until the test ends.
func accept(t *testing.T, listener net.Listener, each func(net.Conn)) {
	t.Helper()
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			each(conn)
		}
	}()
}

func TestClient_ServerDeadlineExceeded(t *testing.T) {
	c := clientOf(t, startServer(t, &server{fail: rpctypes.ErrGRPCDeadlineExceeded}))
	if err := c.Remove(context.Background(), 1); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got error %v, want it to be %v", err, context.DeadlineExceeded)
	}
}

func TestClient_RetriesOnlyReadsAfterElection(t *testing.T) {
	for _, answer := range []error{
		rpctypes.ErrGRPCCanceled, // clientv3 retries any call after these two
		rpctypes.ErrGRPCDeadlineExceeded,
		rpctypes.ErrGRPCTimeout, // after the rest it retries calls that it considers idempotent, including MoveLeader
		rpctypes.ErrGRPCLeaderChanged,
		rpctypes.ErrGRPCUnhealthy,
		status.Error(codes.Unavailable, "there is no connection available"),
	} {
		for _, call := range calls {
			t.Run(fmt.Sprintf("%s answered with %q", call.name, rpctypes.ErrorDesc(answer)), func(t *testing.T) {
				s := startServer(t, &server{fail: answer})
				if err := call.do(context.Background(), clientOf(t, s)); err == nil {
					t.Error("got no error")
				}
				want := []string{call.request}
				if errors.Is(answer, rpctypes.ErrGRPCLeaderChanged) && strings.HasPrefix(call.request, "linearizable") {
					want = append(want, call.request)
				}
				got, _, _ := s.seen()
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("requests that the server saw (-want +got):\n%s", diff)
				}
			})
		}
	}
}

func TestClient_ClassifiesErrors(t *testing.T) {
	meanings := []error{ErrLater, ErrNotFound, ErrExists, ErrNotLearner, ErrTooManyLearners, ErrNotLeader}
	for _, test := range []struct {
		name   string
		call   string
		answer error
		want   error // nil when the outcome is unknown
	}{
		{"members are not connected for 5 s", "AddLearner", rpctypes.ErrGRPCUnhealthy, ErrLater},
		{"too few members are started, as 3.7 answers it", "Remove", rpctypes.ErrMemberNotEnoughStarted, ErrLater},
		{"too few members are started", "Remove", rpctypes.ErrGRPCMemberNotEnoughStarted, ErrLater},
		{"the learner is not in sync", "Promote", rpctypes.ErrGRPCLearnerNotReady, ErrLater},
		{"the member is gone", "Remove", rpctypes.ErrGRPCMemberNotFound, ErrNotFound},
		{"the new ID was removed before", "AddLearner", rpctypes.ErrGRPCMemberNotFound, ErrLater},
		{"the peer URL is taken", "AddLearner", rpctypes.ErrGRPCPeerURLExist, ErrExists},
		{"the ID is taken", "AddLearner", rpctypes.ErrGRPCMemberExist, ErrExists},
		{"the member votes already", "Promote", rpctypes.ErrGRPCMemberNotLearner, ErrNotLearner},
		{"there is a learner already", "AddLearner", rpctypes.ErrGRPCTooManyLearners, ErrTooManyLearners},
		{"another member leads", "MoveLeader", rpctypes.ErrGRPCNotLeader, ErrNotLeader},
		{"the leader changed", "Remove", rpctypes.ErrGRPCLeaderChanged, nil},
		{"the request timed out", "AddLearner", rpctypes.ErrGRPCTimeout, nil},
		{"the server stopped", "Promote", rpctypes.ErrGRPCStopped, nil},
		{"a learner is asked", "Members", rpctypes.ErrGRPCNotSupportedForLearner, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clientOf(t, startServer(t, &server{fail: test.answer}))
			err := callNamed(t, test.call)(context.Background(), c)
			for _, meaning := range meanings {
				if got, want := errors.Is(err, meaning), errors.Is(test.want, meaning); got != want {
					t.Errorf("errors.Is(%q, %q) = %v, want %v", err, meaning, got, want)
				}
			}
			if cause := rpctypes.ErrorDesc(test.answer); err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("got error %v, want its cause %q to be readable", err, cause)
			}
		})
	}
}

func callNamed(t *testing.T, name string) func(context.Context, Client) error {
	t.Helper()
	for _, call := range calls {
		if call.name == name {
			return call.do
		}
	}
	t.Fatalf("no call is named %q", name)
	return nil
}

func TestClientRead_PermissionDeniedProvesQuorum(t *testing.T) {
	c := clientOf(t, startServer(t, &server{fail: rpctypes.ErrGRPCPermissionDenied}))
	if err := c.Read(context.Background()); err != nil {
		t.Errorf("got error %v, want none", err)
	}
}

func TestClient_DecodesResponses(t *testing.T) {
	c := clientOf(t, startServer(t, &server{}))
	ctx := context.Background()

	gotStatus, err := c.Status(ctx)
	wantStatus := Status{
		ClusterID: 7, MemberID: 11, Version: "3.6.16", Leader: 12, Term: 3, Committed: 40, Applied: 39, Learner: true,
		DBSize: 2048, DBSizeInUse: 1024, Errors: []string{"etcdserver: no leader"}, StorageVersion: "3.6.0",
	}
	requireEqual(t, "Status", err, wantStatus, gotStatus)

	gotMembers, err := c.Members(ctx)
	wantMembers := MemberList{ClusterID: 7, Members: []Member{
		{ID: 11, Name: "demo-0", PeerURLs: []string{"http://a:2380"}, ClientURLs: []string{"http://a:2379"}},
		{ID: 12, PeerURLs: []string{"http://b:2380"}, Learner: true},
	}}
	requireEqual(t, "Members", err, wantMembers, gotMembers)

	gotAlarms, err := c.Alarms(ctx)
	requireEqual(t, "Alarms", err, []Alarm{{MemberID: 11, Type: AlarmNoSpace}, {Type: AlarmCorrupt}}, gotAlarms)

	gotID, err := c.AddLearner(ctx, "http://c:2380")
	requireEqual(t, "AddLearner", err, uint64(13), gotID)
}

func requireEqual(t *testing.T, what string, err error, want, got any) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: got error %v", what, err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}
