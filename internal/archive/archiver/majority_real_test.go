//go:build integration

package archiver

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdtest"
)

// trio has the members a, b and c, behind Services with these names and a Service "client".
type trio struct {
	*etcdtest.Cluster
	t       *testing.T
	storage store.Store
	// routes has the member that a new connection to each Service reaches.
	routes sync.Map
	// statuses counts Status requests, which fail while muted is set.
	statuses atomic.Int64
	muted    atomic.Bool
	// balancedWatches, if set, is the client whose member gets every watch that is left to the load balancer.
	balancedWatches atomic.Pointer[clientv3.Client]
}

func newTrio(t *testing.T) *trio {
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := &trio{Cluster: etcdtest.NewCluster(t, "3.6"), t: t, storage: storage} // only 3.6 can get stale voters
	for _, name := range []string{"a", "b", "c"} {
		c.Member(name).Flags = []string{"--unsafe-no-fsync", "--strict-reconfig-check=false"}
	}
	c.route("a", "a", "a", "a")
	return c
}

func (c *trio) route(members ...string) {
	for i, service := range []string{"client", "a", "b", "c"} {
		c.routes.Store(service, c.Member(members[i]).Address())
	}
}

func (c *trio) options(services ...string) Options {
	dial := func(ctx context.Context, service string) (net.Conn, error) {
		address, _ := c.routes.Load(service)
		return new(net.Dialer).DialContext(ctx, "tcp", address.(string))
	}
	count := func(ctx context.Context, method string, in, out any, conn *grpc.ClientConn, call grpc.UnaryInvoker, o ...grpc.CallOption) error {
		if strings.HasSuffix(method, "/Status") {
			if c.statuses.Add(1); c.muted.Load() {
				return context.DeadlineExceeded
			}
		}
		return call(ctx, method, in, out, conn, o...)
	}
	var client *clientv3.Client
	steer := func(ctx context.Context, d *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, o ...grpc.CallOption) (grpc.ClientStream, error) {
		if to := c.balancedWatches.Load(); to != nil && strings.HasSuffix(method, "/Watch") && conn == client.ActiveConnection() {
			conn = to.ActiveConnection()
		}
		return open(ctx, d, conn, method, o...)
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: services, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial), grpc.WithChainUnaryInterceptor(count), grpc.WithChainStreamInterceptor(steer)},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	return Options{
		Client: client, Store: c.storage, Work: c.t.TempDir(), Interval: 300 * time.Millisecond, Buffer: 1 << 30,
		Log:       slog.New(slog.NewTextHandler(c.t.Output(), nil)),
		MetricsOf: func(m *pb.Member) string { return m.ClientURLs[0] + "/metrics" },
	}
}

// archive starts an archiver, and waits until its watch is open.
func (c *trio) archive(confirmed ...memberTerm) *Archiver {
	o := c.options("client")
	o.Members = &Members{Seeds: []string{"client"}, Endpoint: metadata.AnyMember}
	a, err := New(o)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, m := range confirmed {
		a.confirmed.Store(m, time.Time{})
	}
	var group sync.WaitGroup
	group.Go(func() { _ = a.Run(c.t.Context()) })
	c.t.Cleanup(group.Wait)
	for range 2 {
		reaches(c.t, a, c.put("b", "shared", ""))
	}
	return a
}

func (c *trio) retry(what string, try func(context.Context) error) {
	etcdtest.Until(c.t, what, func() bool {
		ctx, cancel := context.WithTimeout(c.t.Context(), 3*time.Second)
		defer cancel()
		return try(ctx) == nil
	})
}

func (c *trio) put(member, key, value string) (revision int64) {
	client := c.Client(member)
	c.retry(member+" accepts a write", func(ctx context.Context) error {
		r, err := client.Put(ctx, key, value)
		if err == nil {
			revision = r.Header.Revision
		}
		return err
	})
	return revision
}

func (c *trio) lead(name string) {
	client := c.Client(name)
	c.retry(name+" leads", func(ctx context.Context) error {
		s, err := client.Status(ctx, c.Member(name).ClientURL)
		if err != nil || s.Leader == s.Header.MemberId {
			return err
		}
		for other := range c.Members {
			_, _ = c.Client(other).MoveLeader(ctx, s.Header.MemberId) // only the leader accepts it
		}
		return fmt.Errorf("%x led", s.Leader)
	})
}

// formStale leaves a as a follower whose raft counts only itself. etcd replays its log in batches of 1 MB, and a
// snapshot after the first batch pairs the voters of that time with today's member list.
func (c *trio) formStale() {
	c.Bootstrap("a")
	for i := range 23 {
		c.put("a", "large", strings.Repeat("x", i/20*600_000))
	}
	names := []string{"a"}
	for _, name := range []string{"b", "c"} {
		if _, err := c.Client("a").MemberAdd(c.t.Context(), []string{c.Member(name).PeerURL}); err != nil {
			c.t.Fatal(err)
		}
		names = append(names, name)
		c.Start(name, c.InitialCluster(names...), "--initial-cluster-state=existing")
		c.AwaitServing(name)
	}
	c.lead("b")
	for range 2 {
		_ = c.Member("a").Signal(syscall.SIGTERM)
		<-c.Member("a").Done()
		c.Start("a", "--snapshot-count=22", "--election-timeout=3000", "--initial-election-tick-advance=false")
		etcdtest.Until(c.t, "a has started", func() bool {
			return strings.Contains(c.Member("a").Log(), "serving client traffic")
		})
	}
}

// electWithoutA restarts b and c, which elect a leader in a's term, or in a higher one that makes a step down.
func (c *trio) electWithoutA(higher bool) {
	_ = c.Member("a").Signal(syscall.SIGSTOP)
	c.Start("b")
	c.Start("c")
	c.put("b", "majority", "")
	if higher {
		c.Kill("b", "c")
		c.Start("b")
		c.Start("c")
		c.put("b", "majority", "")
	}
	_ = c.Member("a").Signal(syscall.SIGCONT)
}

// wantDataOf checks that the archive has one lineage, which ends with a member's data.
func (c *trio) wantDataOf(member string) {
	c.t.Helper()
	if lineages, err := archive.Lineages(c.t.Context(), c.storage); len(lineages) != 1 {
		c.t.Fatalf("got lineages %+v (%v), want one", lineages, err)
	}
	again, _ := restored(c.t, "3.6", c.storage, archive.Target{})
	if diff := cmp.Diff(everything(c.t, c.Client(member), 0), everything(c.t, again.Client(), 0)); diff != "" {
		c.t.Error(diff)
	}
}

func TestArchiver_StaleVoters(t *testing.T) {
	t.Parallel()
	t.Run("the member keeps leading", func(t *testing.T) { testStaleVoters(t, false) })
	t.Run("the member steps down", func(t *testing.T) { testStaleVoters(t, true) })
}

func testStaleVoters(t *testing.T, stepsDown bool) {
	t.Parallel()
	c := newTrio(t)
	c.formStale()
	c.put("b", "large", "")
	c.route("b", "a", "b", "c") // as a follower, a serves watches but no linearizable reads
	c.balancedWatches.Store(c.Client("a"))
	s, err := c.Client("a").Status(t.Context(), c.Member("a").ClientURL)
	if err != nil {
		t.Fatal(err)
	}
	// The archiver would leave this follower before it elects itself, but not one whose raft knows the leader.
	a := c.archive(memberTerm{s.Header.MemberId, s.RaftTerm})

	c.route("a", "a", "a", "a")
	c.Kill("b", "c")
	lost := c.put("a", "only on a", "")
	etcdtest.Until(t, "the archiver says why it waits", func() bool {
		if a.State().Revision >= lost {
			t.Fatal("the archiver stored a write that only a has")
		}
		return strings.Contains(a.State().Problem, "stale voters")
	})
	if _, err := TakeSnapshot(t.Context(), c.options("a"), false); err == nil || !strings.Contains(err.Error(), "stale voters") {
		t.Fatalf("a backup without a majority: got %v, want a refusal", err)
	}

	c.electWithoutA(stepsDown)
	time.Sleep(5 * confirmTime) // all Services still lead to a
	c.wantNoAgreementWithoutMetrics("a", s.Header.MemberId)
	c.route("b", "a", "b", "c")
	for range 3 {
		want := c.put("b", "majority", "")
		reaches(t, a, want)
		if got, err := TakeSnapshot(t.Context(), c.options("client", "a", "b", "c"), false); err != nil || got.Full.Revision != want {
			t.Fatalf("got a backup of revision %d (%v), want %d", got.Full.Revision, err, want)
		}
	}
	c.wantDataOf("b")
}

// wantNoAgreementWithoutMetrics checks that the other members' metrics do not vouch for one whose own are unreadable.
func (c *trio) wantNoAgreementWithoutMetrics(name string, id uint64) {
	o, nowhere := c.options(name), "http://"+etcdtest.UnusedAddress(c.t)
	o.MetricsOf = func(m *pb.Member) string {
		return strings.Replace(m.ClientURLs[0], c.Member(name).ClientURL, nowhere, 1) + "/metrics"
	}
	a, err := New(o)
	if err != nil {
		c.t.Fatal(err)
	}
	if _, agrees, _ := a.findMajority(c.t.Context(), id); agrees {
		c.t.Fatalf("%s counts as part of the majority, because the metrics of the others show a leader", name)
	}
}

func TestArchiver_OneMemberInServices(t *testing.T) {
	t.Parallel()
	c := newTrio(t)
	c.Bootstrap("a", "b", "c")
	c.lead("a")
	c.Kill("c")
	c.archive()
	if _, err := TakeSnapshot(t.Context(), c.options("a", "b", "c"), false); err != nil {
		t.Fatal(err)
	}
	c.wantDataOf("a")
	before := c.statuses.Load()
	time.Sleep(2 * confirmTime)
	if n := c.statuses.Load() - before; n > 0 {
		t.Errorf("the idle archiver sent %d Status requests", n)
	}
}

func TestArchiver_QuorumLossInUnconfirmedTerm(t *testing.T) {
	t.Parallel()
	for _, lost := range [][]string{{"b", "c"}, {"a", "b", "c"}} {
		t.Run(fmt.Sprint(len(lost), " members are lost"), func(t *testing.T) {
			t.Parallel()
			c := newTrio(t)
			c.Bootstrap("a", "b", "c")
			c.lead("b")
			a := c.archive()
			c.muted.Store(true)
			c.lead("a")
			last := puts(t, c.Client("a"), 10)
			c.Kill("b", "c")
			c.muted.Store(false)
			time.Sleep(time.Second) // for a to send the events
			c.Kill(lost...)
			reaches(t, a, last)
		})
	}
}
