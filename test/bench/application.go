package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"
	"uuid"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	// applicationsPerRoute each start a read or a write every requestInterval: 240 requests a second in all. A request
	// does not wait for the one before it, and is not retried beyond what etcd's client does by itself.
	applicationsPerRoute = 3
	requestInterval      = 25 * time.Millisecond
	// requestTimeout is longer than etcd's own 7 s, so that the whole wait shows.
	requestTimeout = 10 * time.Second
	// sessionTTL is in seconds.
	sessionTTL = 10
	// transferTime is how long before the first answer of a new term a write can have met the leadership transfer.
	transferTime = 500 * time.Millisecond
)

// application reads, writes, watches its own writes and holds a session, through one client with default settings.
type application struct {
	route   route
	client  *clientv3.Client
	key     string
	session *concurrency.Session
	running sync.WaitGroup

	mu       sync.Mutex
	requests []request
	// events are the times at which the watch delivered each revision.
	events    map[int64]time.Time
	watchLost bool
}

type request struct {
	write      bool
	start, end time.Time
	header     *etcdserverpb.ResponseHeader
	err        error
}

// startApplication sends requests until sending ends. Its watch and its session last until the client is closed.
func startApplication(sending context.Context, r route, c *clientv3.Client) (*application, error) {
	a := &application{route: r, client: c, key: "/application/" + uuid.New().String(), events: map[int64]time.Time{}}
	lease, err := c.Grant(sending, sessionTTL)
	if err != nil {
		return nil, fmt.Errorf("grant a lease through the %s: %w", r, err)
	}
	if a.session, err = concurrency.NewSession(c, concurrency.WithLease(lease.ID)); err != nil {
		return nil, fmt.Errorf("open a session through the %s: %w", r, err)
	}
	go a.watch(c.Watch(c.Ctx(), a.key, clientv3.WithRev(lease.Revision+1)))
	a.running.Go(func() {
		ticker := time.NewTicker(requestInterval)
		defer ticker.Stop()
		for n := 0; sending.Err() == nil; n++ {
			a.running.Go(func() { a.send(n%2 == 0) })
			<-ticker.C
		}
	})
	return a, nil
}

func (a *application) send(write bool) {
	ctx, cancel := context.WithTimeout(a.client.Ctx(), requestTimeout)
	defer cancel()
	r := request{write: write, start: time.Now()}
	if write {
		response, err := a.client.Put(ctx, a.key, "")
		if r.err = err; err == nil {
			r.header = response.Header
		}
	} else {
		response, err := a.client.Get(ctx, a.key)
		if r.err = err; err == nil {
			r.header = response.Header
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r.end = time.Now()
	a.requests = append(a.requests, r)
}

func (a *application) watch(responses clientv3.WatchChan) {
	for response := range responses {
		a.mu.Lock()
		for _, event := range response.Events {
			a.events[event.Kv.ModRevision] = time.Now()
		}
		a.mu.Unlock()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watchLost = true
}

// servedAfter returns the time of the first answer after a moment; zero if there has been none.
func (a *application) servedAfter(moment time.Time) time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, r := range a.requests {
		if r.err == nil && r.end.After(moment) {
			return r.end
		}
	}
	return time.Time{}
}

// cost is what applications lost in one run.
type cost struct {
	Requests     int `json:"requests"`
	FailedReads  int `json:"failedReads"`
	FailedWrites int `json:"failedWrites"`
	// Refused and Dropped are the other failed writes, which met a leadership transfer. The leader refuses those of its
	// own clients, and drops those that followers forward, which time out.
	Refused int `json:"refusedInTransfer"`
	Dropped int `json:"droppedInTransfer"`
	// LostWatches have ended, or lack the event of an acknowledged write.
	LostWatches  int `json:"lostWatches"`
	LostSessions int `json:"lostSessions"`
	// Pause is the longest time, in seconds, that a successful request or a watch event took, or that a client got no
	// answer at all.
	Pause float64 `json:"longestPause"`
	// LongestFailure is the longest time, in seconds, that a request took to fail.
	LongestFailure float64 `json:"longestFailure"`
	// LeaderChanges is how far the raft term rose.
	LeaderChanges int            `json:"leaderChanges"`
	Example       exampleCost    `json:"example"`
	Errors        map[string]int `json:"errors,omitempty"`
}

// addTo counts what was lost since a moment. The application must have stopped sending.
func (a *application) addTo(c *cost, since time.Time) {
	a.addRequestsTo(c, since)
	if a.session.Ctx().Err() != nil {
		c.LostSessions++
	}
}

func (a *application) addRequestsTo(c *cost, since time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	lost, answered := a.watchLost, since
	var firstTerm uint64
	for _, r := range a.requests {
		if r.err == nil {
			firstTerm = cmp.Or(firstTerm, r.header.RaftTerm)
			c.LeaderChanges = max(c.LeaderChanges, int(r.header.RaftTerm)-int(firstTerm))
		}
		if r.start.Before(since) {
			continue
		}
		if c.Requests++; r.err != nil {
			c.count(r, a.metTransfer(r))
			c.Pause = max(c.Pause, r.start.Sub(answered).Seconds()) // the client may never get an answer again
			continue
		}
		pause := max(r.end.Sub(r.start), r.end.Sub(answered))
		if delivered, found := a.events[r.header.Revision]; r.write {
			lost, pause = lost || !found, max(pause, delivered.Sub(r.end))
		}
		c.Pause, answered = max(c.Pause, pause.Seconds()), r.end
	}
	if lost {
		c.LostWatches++
	}
}

// metTransfer reports whether the term changed at about the time when the request was sent.
func (a *application) metTransfer(failed request) bool {
	term := uint64(0)
	for _, r := range a.requests {
		if r.err != nil || r.header.RaftTerm <= term {
			continue
		}
		if term != 0 && r.end.Sub(failed.start).Abs() <= transferTime {
			return true
		}
		term = r.header.RaftTerm
	}
	return false
}

func (c *cost) count(r request, inTransfer bool) {
	c.LongestFailure = max(c.LongestFailure, r.end.Sub(r.start).Seconds())
	switch {
	case !r.write:
		c.FailedReads++
	case inTransfer && strings.Contains(r.err.Error(), "raft proposal dropped"):
		c.Refused++
		return
	case inTransfer && r.end.Sub(r.start) >= slowTimeout:
		c.Dropped++
		return
	default:
		c.FailedWrites++
	}
	if c.Errors == nil {
		c.Errors = map[string]int{}
	}
	c.Errors[fmt.Sprintf("%.70s", strings.TrimPrefix(r.err.Error(), "rpc error: code = "))]++
}
