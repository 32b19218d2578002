//go:build integration

package etcd_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func TestPool_ReportsRealCrashAndRestart(t *testing.T) {
	c, pool := etcdtest.NewCluster(t, scope.EtcdMinor()), etcd.NewPool(etcd.PoolOptions{})
	defer pool.Close()
	reported := func(what string) {
		t.Helper()
		select {
		case <-pool.Changed():
		case <-time.After(2 * time.Minute):
			t.Fatalf("not reported: %s", what)
		}
	}
	c.Bootstrap("a")
	if _, err := pool.Client(etcd.Target{Cluster: "ns/demo", PodUID: "a", Address: c.Member("a").Address()}); err != nil {
		t.Fatal(err)
	}
	reported("the member serves")
	c.Kill("a")
	reported("the member died")
	c.Start("a")
	reported("the member serves again")
}
