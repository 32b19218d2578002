package source

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/recorder"
)

// The application's user and keys.
const (
	appUser     = "app"
	appPassword = "the application's password"
	appPrefix   = "/app/"
	historyKey  = appPrefix + "history"
)

// Clients are a writer, a watcher and a lease holder. Each has its own connection to the source's Service, and none is
// reconfigured or restarted. The watch and the lease are opened once and never again.
type Clients struct {
	source  *Source
	stop    context.CancelFunc
	writer  *recorder.Writer
	writing *clientv3.Client
	running sync.WaitGroup
	lease   clientv3.LeaseID
	// prefix is unique, so that clients do not count the writes of earlier ones.
	prefix string
	// history are the revisions at which historyKey had the values "0", "1" and so on.
	history []int64

	mu   sync.Mutex
	seen observations
}

// observations are what the watcher and the lease holder received.
type observations struct {
	events []write
	// renewed is the time of the last confirmed renewal of the lease.
	renewed              time.Time
	watchEnded, leaseEnd error
}

type write struct {
	key      string
	revision int64
}

// StartClients returns once writes are acknowledged. After an error, nothing is left running.
func (s *Source) StartClients(ctx context.Context, leaseTTL time.Duration) (_ *Clients, err error) {
	c := &Clients{source: s, prefix: appPrefix + rand.Text() + "/"}
	ctx, c.stop = context.WithCancel(ctx)
	defer func() {
		if err != nil {
			c.Close()
		}
	}()
	for _, start := range []func(context.Context, *clientv3.Client) error{
		c.startWatcher,
		func(ctx context.Context, etcd *clientv3.Client) error { return c.startHolder(ctx, etcd, leaseTTL) },
		c.startWriter,
	} {
		etcd, err := s.asApplication(ctx)
		if err != nil {
			return c, err
		}
		context.AfterFunc(ctx, func() { _ = etcd.Close() })
		if err := start(ctx, etcd); err != nil {
			return c, fmt.Errorf("start the clients: %w", err)
		}
	}
	return c, c.Writing(ctx)
}

func (s *Source) asApplication(ctx context.Context) (*clientv3.Client, error) {
	if s.RootPassword == "" {
		return s.Connect(ctx, s.Endpoint, "", "")
	}
	return s.Connect(ctx, s.Endpoint, appUser, appPassword)
}

// lockKey is the key of the lease. It is not below the prefix, where all keys are the writer's.
func (c *Clients) lockKey() string { return strings.TrimSuffix(c.prefix, "/") + "-lock" }

// Endpoints returns the URLs that the writer uses now.
func (c *Clients) Endpoints() []string { return c.writing.Endpoints() }

// Close stops the clients.
func (c *Clients) Close() {
	c.stop()
	if c.writer != nil {
		c.writer.Stop()
	}
	c.running.Wait()
}

func (c *Clients) with(do func(*observations)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do(&c.seen)
}

func (c *Clients) startWatcher(ctx context.Context, etcd *clientv3.Client) error {
	now, err := etcd.Get(ctx, c.prefix)
	if err != nil {
		return err
	}
	watch := etcd.Watch(ctx, c.prefix, clientv3.WithPrefix(), clientv3.WithRev(now.Header.Revision+1))
	c.running.Go(func() {
		ended := errors.New("its channel was closed")
		for response := range watch {
			if err := response.Err(); err != nil {
				ended = err
			}
			c.with(func(o *observations) {
				for _, e := range response.Events {
					o.events = append(o.events, write{key: string(e.Kv.Key), revision: e.Kv.ModRevision})
				}
			})
		}
		c.with(func(o *observations) { o.watchEnded = ended })
	})
	return nil
}

func (c *Clients) startHolder(ctx context.Context, etcd *clientv3.Client, ttl time.Duration) error {
	lease, err := etcd.Grant(ctx, int64(ttl.Seconds()))
	if err != nil {
		return err
	}
	c.lease = lease.ID
	if _, err := etcd.Put(ctx, c.lockKey(), "held", clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	renewals, err := etcd.KeepAlive(ctx, lease.ID)
	if err != nil {
		return err
	}
	c.running.Go(func() {
		for range renewals {
			c.with(func(o *observations) { o.renewed = time.Now() })
		}
		c.with(func(o *observations) { o.leaseEnd = errors.New("its holder gave it up") })
	})
	return nil
}

func (c *Clients) startWriter(ctx context.Context, etcd *clientv3.Client) error {
	for i := range 3 {
		put, err := etcd.Put(ctx, historyKey, fmt.Sprint(i))
		if err != nil {
			return err
		}
		c.history = append(c.history, put.Header.Revision)
	}
	c.writing = etcd
	c.writer = recorder.Start(ctx, recorder.Through(etcd), recorder.Options{
		Prefix: c.prefix, Delay: c.source.writeDelay, Timeout: callTimeout,
	})
	return nil
}

// Writing waits until 20 more writes are acknowledged.
func (c *Clients) Writing(ctx context.Context) error {
	want := len(c.writer.Record().Acknowledged) + 20
	return framework.Eventually(ctx, func(context.Context) string {
		if r := c.writer.Record(); len(r.Acknowledged) < want {
			return fmt.Sprintf("%d writes are acknowledged, want %d. Failures: %v", len(r.Acknowledged), want, r.Failures())
		}
		return ""
	})
}

func (c *Clients) await(ctx context.Context, check func(*observations) string) error {
	return framework.Eventually(ctx, func(context.Context) (missing string) {
		c.with(func(o *observations) { missing = check(o) })
		return missing
	})
}
