package observe

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/slowness"
)

// tick is the step in which timeCall counts.
const tick = 10 * time.Millisecond

// timeCall makes a call, cancels it after the limit unless that is zero, and returns how long the operator waited for
// the answer. A tick that comes late counts no more than a punctual one: meanwhile the operator was throttled or had
// other work, and could not have seen the answer.
func timeCall(ctx context.Context, limit time.Duration, call func(context.Context) error) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(limit, time.Hour))
	defer cancel()
	answer := make(chan error)
	go func() { answer <- call(ctx) }()
	for waited := time.Duration(0); ; {
		began := time.Now()
		select {
		case err := <-answer:
			return waited + min(time.Since(began), tick), err
		case <-time.After(tick):
			waited += min(time.Since(began), tick+tick/5) // timers are never quite punctual
			runtime.Gosched()                             // an answer waits in the same queue
		}
	}
}

// timeRequests makes the clients time their requests, and returns a function that adds the times to the answers.
func (o *Observer) timeRequests(c *state.Cluster, pods []state.Pod, clients podClients) func(*etcdResponses) {
	history := &o.memoryOf(c).latency
	cutShort := history.MustCutShort(c.Now, pods)
	for _, p := range pods {
		if client := clients[p.UID]; client != nil {
			clients[p.UID] = &timedClient{Client: client, Timing: history.ChooseTiming(c, p, cutShort), time: o.Prober.Time}
		}
	}
	return func(a *etcdResponses) {
		a.etcd.CutShort = cutShort && (!a.etcd.Serving || !a.etcd.Listed)
		for uid, p := range a.probes {
			if timed, is := clients[uid].(*timedClient); is {
				p.Reads, p.ReadTime, p.PingTime = timed.reads, timed.read, timed.ping
				a.probes[uid] = p
			}
		}
	}
}

type timedClient struct {
	etcd.Client
	slowness.Timing

	time func(context.Context, time.Duration, func(context.Context) error) (time.Duration, error)

	reads              int
	status, read, ping time.Duration
}

// Status implements etcd.Client. A status waits for the database's lock, which a hung disk holds. A request for the
// member's own member list does not, so that request shows whether the process runs, and how fast its network and CPU
// are.
func (c *timedClient) Status(ctx context.Context) (s etcd.Status, err error) {
	var pinging sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if c.Pings {
		pinging.Go(func() { c.sendPing(ctx, c.Limit) })
	}
	status := func(ctx context.Context) (err error) { s, err = c.Client.Status(ctx); return err }
	if c.status, err = c.time(ctx, c.Limit, status); err != nil {
		cancel()
	}
	pinging.Wait()
	return s, err
}

func (c *timedClient) sendPing(ctx context.Context, limit time.Duration) {
	ping := func(ctx context.Context) error { _, err := c.OwnMembers(ctx); return err }
	if took, err := c.time(ctx, limit, ping); err == nil {
		c.ping = took
	}
}

// Members implements etcd.Client.
func (c *timedClient) Members(ctx context.Context) (l etcd.MemberList, err error) {
	_, err = c.time(ctx, c.Limit, func(ctx context.Context) (err error) { l, err = c.Client.Members(ctx); return err })
	return l, err
}

// Read implements etcd.Client. A lossy link delays only some requests, so it keeps the slowest of up to three.
func (c *timedClient) Read(ctx context.Context) error {
	if c.RepeatBelow > 0 {
		c.read = c.status // it has waited for the database's lock in this read's place
	}
	for {
		took, err := c.time(ctx, c.Limit, c.Client.Read)
		c.read, c.reads = max(c.read, took), c.reads+1
		if err != nil || c.reads >= 3 || took >= c.RepeatBelow {
			if !c.Pings && c.read >= c.Patience { // under a slow leader, the next observation may be many seconds away
				c.sendPing(ctx, c.Patience)
			}
			return err
		}
	}
}
