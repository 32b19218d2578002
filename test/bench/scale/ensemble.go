package main

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/test/etcdmodel"
)

const (
	// tick is how often time works in the models, and electionTicks are the second after which etcd elects by default.
	tick          = 100 * time.Millisecond
	electionTicks = 10
	// settled is how long after a start or an end no time has to work any more: all is elected and published.
	settled = 15 * time.Second
)

// ensemble is the etcd of one EtcdCluster: the model that its members share, which takes one call at a time.
type ensemble struct {
	key string
	// hangs tells that its members accept connections and answer nothing.
	hangs atomic.Bool

	mu       sync.Mutex
	model    *etcdmodel.Model
	restless time.Time
}

func newEnsemble(key string) *ensemble {
	pace := etcdmodel.ModelOptions{Now: time.Now, ElectionTicks: electionTicks}
	return &ensemble{key: key, model: etcdmodel.NewModel(pace)}
}

// change starts or ends processes.
func (e *ensemble) change(do func(*etcdmodel.Model)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	do(e.model)
	e.restless = time.Now().Add(settled)
}

// pass lets time work, while there is something for it to do.
func (e *ensemble) pass(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.Before(e.restless) {
		e.model.Tick()
	}
}

func (e *ensemble) state(podUID string) etcdmodel.ProcessState {
	e.mu.Lock()
	defer e.mu.Unlock()
	s, _ := e.model.State(podUID)
	return s
}
