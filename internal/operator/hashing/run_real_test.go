//go:build integration

package hashing

import (
	"errors"
	"syscall"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/recorder"
	"github.com/quorate/quorate/test/scope"
)

func TestHashInTurn_RealMemberLosesItsLastWrite(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			c := etcdtest.NewCluster(t, minor)
			c.Bootstrap("a", "b", "c")
			c.AwaitServing("a")
			writer := recorder.Start(t.Context(), recorder.Through(c.Client("a")), recorder.Options{Prefix: "/"})
			etcdtest.Until(t, "300 writes are acknowledged", func() bool {
				if got := hashRealMembers(t, c); !got.allEqual() {
					t.Fatalf("healthy members differ while a client writes: %v", got)
				}
				return len(writer.Record().Acknowledged) >= 300
			})
			writer.Finish()
			c.AwaitServing("b")
			dropLastWrite(t, c.Member("b"))
			c.Start("b")
			h := hashRealMembers(t, c)
			of := func(name string) state.Hash { return h[process{container: name}] }
			if of("a") != of("c") || of("b").Revision != of("a").Revision-1 {
				t.Errorf("got the hashes %v, want the second one to lack a revision", h)
			}
		})
	}
}

// hashRealMembers retries after errors, as the operator does.
func hashRealMembers(t *testing.T, c *etcdtest.Cluster) (got hashes) {
	t.Helper()
	pool := etcd.NewPool(etcd.PoolOptions{})
	defer pool.Close()
	etcdtest.Until(t, "all members are hashed", func() bool {
		var members []target
		var highest int64
		for _, name := range []string{"a", "b", "c"} {
			client, err := pool.Client(etcd.Target{Cluster: "ns/demo", PodUID: name, Address: c.Member(name).Address()})
			if err != nil {
				t.Fatal(err)
			}
			status, err := client.Status(t.Context())
			if err != nil {
				return false
			}
			members = append(members, target{process{container: name}, client, status.Revision})
			highest = max(highest, status.Revision)
		}
		var err error
		got, err = hashInTurn(t.Context(), members, state.HashAllData, highest)
		return err == nil
	})
	return got
}

// dropLastWrite stops a member, and leaves its applied index ahead of its data.
func dropLastWrite(t *testing.T, m *etcdtest.Member) {
	t.Helper()
	if err := m.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	etcdtest.Until(t, "the member has stopped", func() bool { _, exited := m.Exited(); return exited })
	db, err := bolt.Open(datadir.Database(m.Dir), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		revisions := tx.Bucket([]byte("key")).Cursor()
		revisions.Last()
		return revisions.Delete()
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}
