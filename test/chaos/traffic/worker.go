package traffic

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chaos/cluster"
)

const (
	// keys are few, because etcd's model copies all of them with each write.
	keys = 8
	// leaseSeconds outlasts every scenario, because etcd's model has no clock.
	leaseSeconds = 24 * 60 * 60
)

// worker is a client that reads and writes at random.
type worker struct {
	*recorder
	random *rand.Rand
	// revision and changed are what it last read: of the cluster, and of each key.
	revision int64
	changed  map[string]int64
	leaseKey string
}

// work only reads after a failure, until it gets an answer. So a dead member costs one unknown result, not hundreds.
func (w *worker) work(ctx context.Context) {
	w.changed = map[string]int64{}
	turn, failed := w.client, false
	for cluster.Sleep(ctx, time.Duration(w.random.Int64N(int64(2*w.traffic.pace)))) {
		if w.traffic.idle.Load() {
			continue
		}
		var err error
		switch w.etcd, err = w.traffic.voter(turn); {
		case err != nil:
		case failed:
			err = w.ask(ctx, clientv3.OpGet(Prefix, clientv3.WithPrefix()))
		case w.random.IntN(25) == 0:
			err = w.lease(ctx)
		default:
			err = w.ask(ctx, w.draw())
		}
		failed = err != nil
		if failed && !w.loyal() || !failed && w.random.IntN(100) == 0 {
			turn++
		}
	}
}

// unique is a value that no other write has, not even in another chapter.
func (w *worker) unique() string {
	return fmt.Sprintf("%.0f.%d", w.traffic.chapter.From.Seconds(), w.traffic.ids.NewRequestID())
}

func (w *worker) draw() clientv3.Op {
	key, mark := fmt.Sprint(Prefix, w.random.IntN(keys)), Prefix+"mark"
	switch roll := w.random.IntN(100); {
	case roll < 10:
		return clientv3.OpGet(Prefix, clientv3.WithPrefix())
	case roll < 30:
		return clientv3.OpGet(key)
	case roll < 35:
		return clientv3.OpGet(Prefix, clientv3.WithPrefix(), clientv3.WithRev(w.revision))
	case roll < 70:
		return clientv3.OpPut(key, w.value())
	case roll < 80:
		return clientv3.OpDelete(key)
	case roll < 85:
		all := []clientv3.Op{clientv3.OpDelete(key), clientv3.OpPut(mark, w.unique()), clientv3.OpGet(mark)}
		return clientv3.OpTxn(nil, all, nil)
	default:
		unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", w.changed[key])
		return clientv3.OpTxn([]clientv3.Cmp{unchanged}, []clientv3.Op{clientv3.OpPut(key, w.unique())}, nil)
	}
}

func (w *worker) ask(ctx context.Context, op clientv3.Op) error {
	answer, err := w.do(ctx, op)
	if err == nil && op.IsGet() {
		w.revision = answer.Get().Header.Revision
		for _, kv := range answer.Get().Kvs {
			w.changed[string(kv.Key)] = kv.ModRevision
		}
	}
	return err
}

// lease puts a key of its own under a lease, and revokes the lease. After a failure it takes another key, because the
// failed write may still arrive.
func (w *worker) lease(ctx context.Context) error {
	ctx, cancel := w.limit(ctx)
	defer cancel()
	lease, err := w.etcd.Grant(ctx, leaseSeconds)
	if err != nil {
		return err
	}
	w.leaseKey = cmp.Or(w.leaseKey, Prefix+"lease"+w.unique())
	if _, err = w.do(ctx, clientv3.OpPut(w.leaseKey, w.unique(), clientv3.WithLease(lease.ID))); err == nil {
		err = w.revoke(ctx, lease.ID, w.leaseKey)
	}
	if err != nil {
		w.leaseKey = ""
	}
	return err
}
