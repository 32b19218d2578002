//go:build integration

package etcd_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
	"github.com/quorate/quorate/test/verdict"
)

// A failed read makes the status report a healthy member as hung.
func TestClient_ReadsSurviveRealLeadershipTransfers(t *testing.T) {
	c, pool := etcdtest.NewCluster(t, scope.EtcdMinor()), etcd.NewPool(etcd.PoolOptions{})
	defer pool.Close()
	names := []string{"a", "b", "c"}
	c.Bootstrap(names...)
	clients := make([]etcd.Client, 0, len(names))
	for _, name := range names {
		c.AwaitServing(name)
		client, err := pool.Client(etcd.Target{Cluster: "ns/demo", PodUID: name, Address: c.Member(name).Address()})
		if err != nil {
			t.Fatal(err)
		}
		clients = append(clients, client)
	}
	for range 5 {
		if err := readDuring(t, clients, func() { transferLeadership(t, clients) }); err != nil {
			verdict.Fatal(t, err)
		}
	}
}

// readDuring keeps reading through every member while change runs, and returns the first error of each.
func readDuring(t *testing.T, clients []etcd.Client, change func()) error {
	t.Helper()
	changing, done := context.WithCancel(t.Context())
	failures := make([]error, len(clients))
	var readers sync.WaitGroup
	for i, client := range clients {
		readers.Go(func() {
			for changing.Err() == nil && failures[i] == nil {
				failures[i] = client.Read(t.Context())
			}
		})
	}
	change()
	done()
	readers.Wait()
	return errors.Join(failures...)
}

func transferLeadership(t *testing.T, clients []etcd.Client) {
	t.Helper()
	etcdtest.Until(t, "leadership is transferred", func() bool {
		for i, client := range clients {
			next, err := clients[(i+1)%len(clients)].Status(t.Context())
			if err == nil && client.MoveLeader(t.Context(), next.MemberID) == nil {
				return true
			}
		}
		return false
	})
}
