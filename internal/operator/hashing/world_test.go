package hashing

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// world has a scheduler whose tasks finish when the test says so.
type world struct {
	scheduler  Scheduler
	operations *etcd.Operations
	now        time.Time
	begun      []func()
}

func newWorld() *world {
	w := &world{now: statetest.Now}
	w.operations = &etcd.Operations{
		Now: func() time.Time { return w.now }, Go: func(f func()) { w.begun = append(w.begun, f) }, Ended: func(string) {},
	}
	return w
}

// reconcile updates the observation, and starts the tasks that are due. The clients are by the UID of their Pod.
func (w *world) reconcile(t *testing.T, c *state.Cluster, clients map[string]etcd.Client) {
	t.Helper()
	c.Now = w.now
	w.scheduler.Update(c, Readings{
		Operation: func(key string) etcd.Operation { return w.operations.Of("demo", key) },
		Compacted: func(m state.Member, revision int64) bool {
			compacted, _ := clients[string(m.Pod.UID)].Compacted(t.Context(), revision)
			return compacted
		},
	})
	connect := func(_ *state.Cluster, m state.Member) (etcd.Client, error) { return clients[string(m.Pod.UID)], nil }
	for _, task := range c.Etcd.HashesDue {
		if call, err := w.scheduler.Prepare(c, task, connect); err != nil || !w.operations.Start("demo", task.Key, call) {
			t.Fatalf("%+v is due, but did not start: %v", task, err)
		}
	}
}

func (w *world) finish() {
	for _, f := range w.begun {
		f()
	}
	w.begun = nil
}
