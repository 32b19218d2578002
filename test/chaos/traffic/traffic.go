// Package traffic runs clients that write, read and watch, and records their operations in the format of etcd's own
// tests.
package traffic

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
)

const (
	// Prefix is where all keys are.
	Prefix = "/c/"
	// Pace is the usual mean pause between two calls. The memory of etcd's validators grows with the square of the calls.
	Pace = 80 * time.Millisecond

	clients  = 6
	watchers = 2
)

// Traffic is the clients of one chapter.
type Traffic struct {
	// Start is what the cluster held before the first write.
	Start model.EtcdResponse

	cluster *cluster.Cluster
	pool    *cluster.Pool
	pace    time.Duration
	ids     identity.Provider
	stop    context.CancelFunc
	running sync.WaitGroup

	idle      atomic.Bool
	largeLeft atomic.Int64

	mu      sync.Mutex
	chapter history.Chapter
}

// Begin reads all keys, and then starts the clients. It fails while no member serves.
func Begin(
	ctx context.Context, c *cluster.Cluster, pool *cluster.Pool, seed uint64, pace time.Duration,
) (*Traffic, error) {
	t := &Traffic{cluster: c, pool: pool, pace: pace, ids: identity.NewIDProvider()}
	if err := t.readStart(ctx); err != nil {
		return nil, err
	}
	t.chapter.From = c.Now()
	ctx, t.stop = context.WithCancel(context.WithoutCancel(ctx))
	for i := range clients {
		t.running.Go(func() {
			w := &worker{recorder: t.recorder(i), random: rand.New(rand.NewPCG(seed, uint64(i)))}
			w.work(ctx)
			t.keep(w.recorder)
		})
	}
	for i := range watchers {
		t.running.Go(func() { t.watch(ctx, i) })
	}
	return t, nil
}

func (t *Traffic) readStart(ctx context.Context) error {
	r := t.recorder(0)
	var err error
	if r.etcd, err = t.connect(t.cluster.Look().Serving(), 0); err != nil {
		return err
	}
	if _, err := r.do(ctx, clientv3.OpGet(Prefix, clientv3.WithPrefix())); err != nil {
		return err
	}
	t.keep(r)
	t.Start = t.chapter.Calls[0].Answer.EtcdResponse
	return nil
}

func (t *Traffic) keep(r *recorder) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, op := range r.calls.Operations() {
		t.chapter.Calls = append(t.chapter.Calls, history.Call{
			From: time.Duration(op.Call), To: time.Duration(op.Return),
			Client: r.client, Stream: op.ClientId,
			Request: op.Input.(model.EtcdRequest), Answer: op.Output.(model.MaybeEtcdResponse),
		})
	}
}

// voter connects to the voter whose turn it is, whether it serves or not.
func (t *Traffic) voter(turn int) (*clientv3.Client, error) {
	return t.connect(t.cluster.Look().Voters(), turn)
}

// connect takes turns among the members and those of the source. So if both clusters ever serve at the same time,
// clients use both, and the history shows it.
func (t *Traffic) connect(members []history.Member, turn int) (*clientv3.Client, error) {
	names := t.cluster.Objects().SourceMembers()
	for _, m := range members {
		names = append(names, m.Name)
	}
	if len(names) == 0 {
		return nil, errors.New("no member serves")
	}
	return t.pool.Client(names[turn%len(names)])
}

// End stops the clients, and returns what they saw.
func (t *Traffic) End() history.Chapter {
	t.stop()
	t.running.Wait()
	t.chapter.To = t.cluster.Now()
	return t.chapter
}
