package archive

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// forwardingFollower answers requests for a TTL only once it can reach the leader. Each TTL equals the lease's ID.
type forwardingFollower struct {
	clientv3.Lease
	reachable chan struct{}
}

func (f forwardingFollower) TimeToLive(
	ctx context.Context, id clientv3.LeaseID, _ ...clientv3.LeaseOption,
) (*clientv3.LeaseTimeToLiveResponse, error) {
	select {
	case <-f.reachable:
		return &clientv3.LeaseTimeToLiveResponse{GrantedTTL: int64(id)}, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// A slow TTL lookup does not block the log. The TTL is stored later.
func TestLeases_LateTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		etcd := forwardingFollower{reachable: make(chan struct{})}
		l := newLeases(etcd)
		go l.retryAlways(t.Context())
		storage, err := store.NewDirectory(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		a := &Archiver{leases: l, outbox: &outbox{local: storage}}
		a.lineage.ID = "history"
		write := func(number, lease int64) {
			e, err := recordOf(&mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte("k"), ModRevision: number, Lease: lease}})
			if err == nil {
				err = a.write(t.Context(), Revision{Number: number, Time: time.Now(), Events: []Event{e}})
			}
			if err != nil {
				t.Fatal(err)
			}
		}

		began := time.Now()
		write(2, 100)
		write(3, 200)
		if waited := time.Since(began); waited != leaseWait {
			t.Errorf("the log waited for %s, want %s", waited, leaseWait)
		}
		time.Sleep(30 * time.Second)
		close(etcd.reachable)
		time.Sleep(time.Second)
		write(4, 300)
		if err := a.seal(t.Context()); err != nil {
			t.Fatal(err)
		}

		got := map[int64]int64{}
		v := visitor{lease: func(id, seconds int64) { got[id] = max(got[id], seconds) }}
		if err := readSegment(t.Context(), storage, "history/"+a.lastSegment.Name(), a.lastSegment, v); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(map[int64]int64{100: 100, 200: 200, 300: 300}, got); diff != "" {
			t.Errorf("TTLs in the segment (-want +got):\n%s", diff)
		}
	})
}

func TestWriteLeases_LateTTLReplacesOnlyPlaceholder(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	create := func(path string) *database {
		d, err := newDatabase(path)
		must(err)
		t.Cleanup(d.discard)
		must(d.bucket(leaseBucket))
		return d
	}
	key := func(id byte) []byte { return []byte{0, 0, 0, 0, 0, 0, 0, id} }
	from, to := filepath.Join(t.TempDir(), "base"), filepath.Join(t.TempDir(), "out")
	base := create(from)
	must(base.put(leaseBucket, key(1), leaseRecord(1, lostLease)))
	must(base.put(leaseBucket, key(2), leaseRecord(2, 90)))
	must(base.finish())
	f := &folding{base: from, out: create(to), leases: map[int64]int64{1: 3600, 2: 3600}}
	f.chosen.leases = map[int64]bool{1: true, 2: true, 3: true}
	must(f.writeLeases())
	must(f.out.finish())

	must(datadir.View(to, func(tx *bolt.Tx) error {
		for id, want := range map[byte]uint64{1: 3600, 2: 90, 3: lostLease} {
			if _, got := field(tx.Bucket([]byte(leaseBucket)).Get(key(id)), leaseTTLField); got != want {
				t.Errorf("lease %d has a TTL of %d s, want %d s", id, got, want)
			}
		}
		return nil
	}))
}
