package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
	etcdsource "github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/test/etcdmodel"
)

// sourceClient is the etcdsource.Client of one operator process.
type sourceClient struct {
	world   *world
	op      *operator
	watches map[watchKey]*heldWatch
	// highest is the highest revision, and last the last answer, that this process was given.
	highest map[*source]int64
	last    map[*source]givenAnswer
}

// givenAnswer is an answer, and how many copies had been taken before it.
type givenAnswer struct {
	etcdsource.Answer
	copies int
}

type watchKey struct {
	url string
	id  uint64
}

type heldWatch struct {
	etcdsource.Presence
	connection connection
	// shown is the last revision that each source has shown. One that has lost its data keeps its ID.
	shown map[*source]int64
}

func newSourceClient(w *world, op *operator) *sourceClient {
	return &sourceClient{
		world: w, op: op, watches: map[watchKey]*heldWatch{}, highest: map[*source]int64{}, last: map[*source]givenAnswer{},
	}
}

func (c *sourceClient) open(a etcdsource.Access, id uint64) (connection, error) {
	if s := c.world.takeover.current(); s.cutOff || s.denies {
		return connection{}, errRefused
	}
	conn, err := c.world.takeover.current().open(a.URLs)
	if err == nil && id != 0 && conn.source.id != id {
		return connection{}, fmt.Errorf("%w: its ID is %x, not %x", etcdsource.ErrOtherCluster, conn.source.id, id)
	}
	return conn, err
}

// Ask implements etcdsource.Client.
func (c *sourceClient) Ask(_ context.Context, a etcdsource.Access, id uint64) (etcdsource.Answer, error) {
	conn, err := c.open(a, id)
	if err != nil {
		return etcdsource.Answer{}, err
	}
	answer, err := conn.ask()
	if err == nil {
		c.last[conn.source] = givenAnswer{answer, c.world.takeover.copies}
		c.highest[conn.source] = answer.Revision
		if m := c.world.takeover; m.taken != nil && m.taken.source == conn.source && conn.source.fenced() {
			m.shown = true
		}
	}
	return answer, err
}

// Lift implements etcdsource.Client. It is subject to the same faults as a write to the API server.
func (c *sourceClient) Lift(_ context.Context, a etcdsource.Access, id, fence uint64) error {
	w := c.world
	w.checkLift(fence)
	fault, refusal := w.faultAt(c.op, fmt.Sprintf("lift the fence %x", fence))
	if refusal != "" || fault == etcdmodel.DropRequest {
		return errNoQuorum
	}
	w.interrupt(false)
	conn, err := c.open(a, id)
	if err == nil {
		err = conn.propose()
	}
	if err == nil {
		w.writes++
		conn.source.disarm(func(a etcd.Alarm) bool { return a == etcdsource.Fence(fence) })
	}
	w.crashAfter(c.op)
	if fault == etcdmodel.LoseReply {
		return errNoQuorum
	}
	return err
}

// Watch implements etcdsource.Client.
func (c *sourceClient) Watch(_ context.Context, _ string, a etcdsource.Access, id uint64) []etcdsource.Presence {
	maps.DeleteFunc(c.watches, func(k watchKey, _ *heldWatch) bool {
		return k.id != id || !slices.Contains(a.URLs, k.url)
	})
	for _, url := range a.URLs {
		if key := (watchKey{url, id}); c.watches[key] == nil {
			c.watches[key] = &heldWatch{URL: url, shown: map[*source]int64{}}
		}
	}
	c.poll()
	var found []etcdsource.Presence
	for _, url := range a.URLs {
		watch := c.watches[watchKey{url, id}]
		found = append(found, watch.Presence)
		for s, revision := range watch.shown {
			c.highest[s] = max(c.highest[s], revision)
		}
	}
	return found
}

// poll is what the watches do in the background: they redial if their stream has ended, and read the revision.
func (c *sourceClient) poll() {
	for key, watch := range c.watches {
		if s := c.world.takeover.current(); !watch.connection.alive() && s.id == key.id && !s.cutOff {
			watch.connection, _ = s.dial(key.url)
		}
		watch.Stopping = watch.connection.alive() && !watch.connection.member.runs
		if watch.Answers = watch.connection.alive(); watch.Answers {
			revision := watch.connection.member.revision
			watch.Proven, watch.Revision, watch.shown[watch.connection.source] = true, max(watch.Revision, revision), revision
		}
	}
}

// Forget implements etcdsource.Client.
func (c *sourceClient) Forget(string) { clear(c.watches) }
