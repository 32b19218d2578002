package observe

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// tick is the step in which ownClock counts.
const tick = 10 * time.Millisecond

// ownClock makes a call, cancels it after the limit unless that is zero, and returns how long the operator waited for
// the answer. A tick that comes late counts no more than a punctual one: meanwhile the operator was throttled or had
// other work, and could not have seen the answer.
func ownClock(ctx context.Context, limit time.Duration, call func(context.Context) error) (time.Duration, error) {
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

// timeRequests makes the clients time their requests, and returns a function that adds the times to the answers. Two
// steps are urgent, and must not wait for a slow member: moving its clients, and recreating another member's Pod.
func (o *Observer) timeRequests(c *state.Cluster, pods []state.Pod, clients podClients) func(*answers) {
	known := o.memoryOf(c).latency
	cutShort := known.lacksPod(pods) && c.Now.Sub(known.whole) < 2*quietGap
	for _, p := range pods {
		if clients[p.UID] == nil {
			continue
		}
		timed := &timedClient{Client: clients[p.UID], time: o.Prober.Time, pings: known.lateWithin(c.Now, lateWindow)}
		timed.patience = 4 * heartbeat(c)
		if timed.pings || c.Now.Sub(known.written) < watchInterval {
			timed.repeatBelow = heartbeat(c) / 2
		}
		blamed := known.leader != p.MemberID && (p.Clients == state.ClientsClosing || known.suspicion.holds(p.MemberID))
		if cutShort || blamed && c.Now.Sub(known.members[p.MemberID].firstLate) < urgentTime {
			timed.limit = timed.patience
		}
		clients[p.UID] = timed
	}
	return func(a *answers) {
		a.etcd.CutShort = cutShort && (!a.etcd.Serving || !a.etcd.Listed)
		for uid, p := range a.probes {
			if timed, is := clients[uid].(*timedClient); is {
				p.Reads, p.ReadTime, p.PingTime = timed.reads, timed.read, timed.ping
				a.probes[uid] = p
			}
		}
	}
}

// lacksPod reports whether a voter has lost its Pod while another one is slow, so that a quorum may include that one.
func (l latency) lacksPod(pods []state.Pod) bool {
	slow, lacks := false, false
	for id, m := range l.members {
		slow = slow || m.verdict.Outlier
		lacks = lacks || !m.verdict.Outlier &&
			!slices.ContainsFunc(pods, func(p state.Pod) bool { return p.MemberID == id && !p.Terminating })
	}
	return slow && lacks
}

type timedClient struct {
	etcd.Client

	time               func(context.Context, time.Duration, func(context.Context) error) (time.Duration, error)
	pings              bool
	limit, repeatBelow time.Duration
	// patience is how long an urgent observation waits for one request.
	patience time.Duration

	reads              int
	status, read, ping time.Duration
}

// Status implements etcd.Client. A status waits for the database's lock, which a hung disk holds. The member's own list
// does not, so it shows whether the process runs, and how fast its network and CPU are.
func (c *timedClient) Status(ctx context.Context) (s etcd.Status, err error) {
	var pinging sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if c.pings {
		pinging.Go(func() { c.sendPing(ctx, c.limit) })
	}
	status := func(ctx context.Context) (err error) { s, err = c.Client.Status(ctx); return err }
	if c.status, err = c.time(ctx, c.limit, status); err != nil {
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
	_, err = c.time(ctx, c.limit, func(ctx context.Context) (err error) { l, err = c.Client.Members(ctx); return err })
	return l, err
}

// Read implements etcd.Client. A lossy link delays only some requests, so it keeps the slowest of up to three.
func (c *timedClient) Read(ctx context.Context) error {
	if c.repeatBelow > 0 {
		c.read = c.status // it has waited for the database's lock in this read's place
	}
	for {
		took, err := c.time(ctx, c.limit, c.Client.Read)
		if c.read, c.reads = max(c.read, took), c.reads+1; err != nil || c.reads >= 3 || took >= c.repeatBelow {
			if !c.pings && c.read >= c.patience { // under a slow leader, the next observation may be many seconds away
				c.sendPing(ctx, c.patience)
			}
			return err
		}
	}
}
