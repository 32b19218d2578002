package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/recorder"
)

// Report compares what the clients were told with what the etcd behind the Service holds now.
type Report struct {
	// Lost counts acknowledged writes that are missing, or have another value or revision.
	Acknowledged, Lost int
	// Missed counts stored writes that the watcher did not see. Unexpected counts events that are repeated, out of
	// order or not stored.
	Seen, Missed, Unexpected int
	// Failures counts the puts that failed, by error.
	Failures map[string]int
	// PausedAt and ResumedAt are the acknowledgments before and after the longest pause.
	PausedAt, ResumedAt time.Time
	// Watch, Lease, History and Users say what did not survive. They are nil if all is well.
	Watch, Lease, History, Users error
}

// Pause is the longest time between two acknowledged writes.
func (r Report) Pause() time.Duration { return r.ResumedAt.Sub(r.PausedAt) }

// Err describes everything that was lost, and is nil if nothing was.
func (r Report) Err() error {
	var lost error
	if r.Lost+r.Missed+r.Unexpected > 0 {
		lost = fmt.Errorf("%d writes lost, %d events missed, %d unexpected events", r.Lost, r.Missed, r.Unexpected)
	}
	return errors.Join(lost, r.Watch, r.Lease, r.History, r.Users)
}

func (r Report) String() string {
	return fmt.Sprintf("writes: %d acknowledged, %d lost; events: %d seen, %d missed; watch resumed: %t; "+
		"lease alive: %t; longest pause: %s; failed puts: %v", r.Acknowledged, r.Lost, r.Seen, r.Missed,
		r.Watch == nil, r.Lease == nil, r.Pause().Round(10*time.Millisecond), r.Failures)
}

// Finish waits for more writes and a renewal of the lease, stops the writer, and reads everything back. An error means
// that the comparison could not be made.
func (c *Clients) Finish(ctx context.Context) (Report, error) {
	since := time.Now()
	if err := c.Writing(ctx); err != nil {
		return Report{}, err
	}
	written := c.writer.Finish() // lets the last put finish, so that none is applied after the comparison
	etcd, err := c.source.asApplication(ctx)
	if err != nil {
		return Report{}, err
	}
	defer func() { _ = etcd.Close() }()
	found, err := etcd.Get(ctx, c.prefix, clientv3.WithPrefix())
	if err != nil {
		return Report{}, fmt.Errorf("read the writes back: %w", err)
	}
	stored, newest := map[string]int64{}, int64(0)
	for _, kv := range found.Kvs {
		if string(kv.Key) == string(kv.Value) {
			stored[string(kv.Key)], newest = kv.ModRevision, max(newest, kv.ModRevision)
		}
	}
	if err := c.await(ctx, func(o *observations) string { return o.behind(newest, since) }); err != nil {
		return Report{}, err
	}
	var r Report
	c.with(func(o *observations) { r = o.compare(written, stored) })
	r.Lease = errors.Join(r.Lease, c.checkLock(ctx, etcd))
	r.History, r.Users = c.checkHistory(ctx, etcd), c.source.checkUsers(ctx, etcd)
	return r, nil
}

// behind says what the watcher or the lease holder has not received yet.
func (o *observations) behind(revision int64, renewal time.Time) string {
	if o.watchEnded == nil && (len(o.events) == 0 || o.events[len(o.events)-1].revision < revision) {
		return fmt.Sprintf("the watcher has not seen revision %d", revision)
	}
	if o.leaseEnd == nil && o.renewed.Before(renewal) {
		return "the lease was not renewed"
	}
	return ""
}

// compare takes the revision of each stored key.
func (o *observations) compare(written recorder.Record, stored map[string]int64) Report {
	pause := written.LongestPause(written.FirstAcknowledged, written.LastAcknowledged)
	r := Report{
		Acknowledged: len(written.Acknowledged), Lost: len(recorder.Lost(written.Revisions(), stored)),
		Seen: len(o.events), Failures: written.Failures(), PausedAt: pause.From, ResumedAt: pause.To,
	}
	r.Missed = len(stored)
	last := int64(0)
	for _, e := range o.events {
		if e.revision <= last || stored[e.key] != e.revision {
			r.Unexpected++
			continue
		}
		last = e.revision
		r.Missed--
	}
	if o.watchEnded != nil {
		r.Watch = fmt.Errorf("the watch ended, so the watcher would have to list again: %w", o.watchEnded)
	}
	if o.leaseEnd != nil {
		r.Lease = fmt.Errorf("the lease is lost: %w", o.leaseEnd)
	}
	return r
}

func (c *Clients) checkLock(ctx context.Context, etcd *clientv3.Client) error {
	lock, err := etcd.Get(ctx, c.lockKey())
	if err != nil {
		return fmt.Errorf("read the key of the lease: %w", err)
	}
	if len(lock.Kvs) != 1 || lock.Kvs[0].Lease != int64(c.lease) {
		return fmt.Errorf("the key of lease %x is %v", c.lease, lock.Kvs)
	}
	return nil
}

func (c *Clients) checkHistory(ctx context.Context, etcd *clientv3.Client) error {
	for i, revision := range c.history {
		old, err := etcd.Get(ctx, historyKey, clientv3.WithRev(revision))
		if err != nil {
			return fmt.Errorf("read revision %d: %w", revision, err)
		}
		if len(old.Kvs) != 1 || string(old.Kvs[0].Value) != fmt.Sprint(i) {
			return fmt.Errorf("at revision %d, %s is %v, want the value %d", revision, historyKey, old.Kvs, i)
		}
	}
	return nil
}

// checkUsers checks that passwords and permissions open what they opened before, and nothing else.
func (s *Source) checkUsers(ctx context.Context, app *clientv3.Client) error {
	if s.RootPassword == "" {
		return nil
	}
	if _, err := app.Get(ctx, "/elsewhere"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return errors.Join(errors.New("the application was not denied a key outside its prefix"), err)
	}
	if _, err := app.Authenticate(ctx, appUser, "wrong"); !errors.Is(err, rpctypes.ErrAuthFailed) {
		return errors.Join(errors.New("a wrong password was not rejected"), err)
	}
	anonymous, err := s.Connect(ctx, s.Endpoint, "", "")
	if err != nil {
		return err
	}
	defer func() { _ = anonymous.Close() }()
	if _, err := anonymous.Get(ctx, historyKey); !errors.Is(err, rpctypes.ErrUserEmpty) {
		return errors.Join(errors.New("a client without a password was not rejected"), err)
	}
	return s.AsRoot(ctx, s.Endpoint, func(ctx context.Context, root *clientv3.Client) error {
		return failure(root.UserGet(ctx, appUser))
	})
}
