// Package etcdtest runs real etcd servers for tests and benchmarks, on ports of the loopback interface. Start gives a
// test one server that is ready. A Cluster has any number of members, which the test starts and kills itself.
package etcdtest

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc/connectivity"

	"github.com/quorate/quorate/test/verdict"
)

const (
	// patience is long enough for a busy machine.
	patience = 3 * time.Minute
	poll     = 50 * time.Millisecond
	// logTail is how many bytes of each member's log a failed test shows.
	logTail = 1500
)

// Cluster is a set of members that are killed when the test ends. It is not safe for concurrent use.
type Cluster struct {
	t *testing.T
	// Programs is the directory with the binaries. Dir has each member's data directory, under the member's name.
	Programs, Dir string
	// Members are those that Member has returned, by name.
	Members map[string]*Member
}

// NewCluster returns a cluster of a minor version, such as 3.6, that has no members yet.
func NewCluster(t *testing.T, minor string) *Cluster {
	t.Helper()
	c := &Cluster{t: t, Programs: Programs(t, minor), Dir: t.TempDir(), Members: map[string]*Member{}}
	t.Cleanup(func() {
		for name, m := range c.Members {
			if m.Kill(); t.Failed() && m.Process != nil {
				log := m.Log()
				verdict.Diagnose(t, "the log of %s ends with:\n%s", name, log[max(0, len(log)-logTail):])
			}
		}
	})
	return c
}

// Member returns the member with this name. A new one gets http URLs with unused ports, and is not started.
func (c *Cluster) Member(name string) *Member {
	c.t.Helper()
	if c.Members[name] == nil {
		c.Members[name] = &Member{
			Programs: c.Programs, Name: name, Dir: filepath.Join(c.Dir, name),
			ClientURL: "http://" + UnusedAddress(c.t), PeerURL: "http://" + UnusedAddress(c.t),
		}
	}
	return c.Members[name]
}

// InitialCluster returns the --initial-cluster flag that lists the named members.
func (c *Cluster) InitialCluster(names ...string) string {
	c.t.Helper()
	var members []*Member
	for _, name := range names {
		members = append(members, c.Member(name))
	}
	return InitialCluster(members...)
}

// Start starts or restarts a member; see Member.Start.
func (c *Cluster) Start(name string, flags ...string) {
	c.t.Helper()
	if err := c.Member(name).Start(flags...); err != nil {
		c.t.Fatal(err)
	}
}

// Bootstrap starts the named members as a new cluster. It does not wait until they serve.
func (c *Cluster) Bootstrap(names ...string) {
	c.t.Helper()
	for _, name := range names {
		c.Start(name, c.InitialCluster(names...))
	}
}

// Kill kills the named members.
func (c *Cluster) Kill(names ...string) {
	for _, name := range names {
		c.Members[name].Kill()
	}
}

// Client returns a new client of one member, without TLS. It is closed when the test ends.
func (c *Cluster) Client(name string) *clientv3.Client {
	c.t.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{c.Member(name).ClientURL}, Logger: zap.NewNop()})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}

// AwaitServing waits until a member answers a linearizable read.
func (c *Cluster) AwaitServing(name string) {
	c.t.Helper()
	client := c.Client(name)
	Until(c.t, name+" serves reads", func() bool {
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		_, err := client.Get(ctx, "x")
		return err == nil
	})
}

// AwaitDisconnect waits until a client has noticed that its only server was killed. Call it before the restart, if the
// client is used afterward: a write that is sent on the old connection fails, and etcd's client does not retry it.
// It sends no request, so the client keeps its token.
func AwaitDisconnect(t *testing.T, client *clientv3.Client) {
	t.Helper()
	Until(t, "the client has lost its connection", func() bool {
		return client.ActiveConnection().GetState() != connectivity.Ready
	})
}

// Until waits until done returns true, and otherwise fails the test with a timeout.
func Until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(poll) {
		if time.Now().After(end) {
			verdict.TimedOut(t, "timed out waiting until %s", what)
		}
	}
}
