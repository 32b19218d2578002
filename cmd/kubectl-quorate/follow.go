package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// step is the polling interval while a change is in progress.
	step = time.Second
	// hesitation is how long ActionRequired may be True before the plugin gives up. It stays True briefly after a fix:
	// the old Pod has to be deleted first, and annotations do not bump the generation.
	hesitation = 15 * time.Second
)

// oneByte never reads ahead, so that the next prompt gets its own answer.
type oneByte struct{ io.Reader }

// Read implements io.Reader.
func (r oneByte) Read(b []byte) (int, error) {
	if len(b) > 1 {
		b = b[:1]
	}
	return r.Reader.Read(b) //nolint:wrapcheck // as the reader gave it
}

func ignoreEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// follow prints a cluster's progress until the change completes, needs manual action or is interrupted.
func (p *plugin) follow(
	ctx context.Context, c *v1alpha1.EtcdCluster, since time.Time, done func(*v1alpha1.EtcdCluster) (string, bool),
) error {
	reporter := progress{out: p.err, since: since.Truncate(time.Second), seen: map[string]bool{}}
	scope := gather.Scope{Namespace: c.Namespace, Name: c.Name}
	var called time.Time
	for {
		known, err := p.source.Known(ctx, scope)
		if ctx.Err() != nil {
			fmt.Fprintf(p.err, "The operator continues in the background. To check on it: kubectl quorate status %s "+
				"-n %s\n", c.Name,
				c.Namespace)
			return exit(1)
		}
		if err != nil {
			return err
		}
		seen := view.Build(known).Clusters[0]
		current := known.Clusters[0]
		takenUp := ptr.Deref(current.Status.ObservedGeneration, -1) >= c.Generation
		reporter.report(seen, known.Time, takenUp)
		if result, ok := done(&current); ok && takenUp {
			fmt.Fprintf(p.err, "%s (%s)\n", result, view.Age(known.Time.Sub(since)))
			return nil
		}
		switch {
		case !heldUp(seen, &current):
			called = time.Time{}
		case called.IsZero():
			called = known.Time
		case known.Time.Sub(called) > hesitation:
			return stuck(seen)
		}
		select {
		case <-ctx.Done():
		case <-time.After(step):
		}
	}
}

// heldUp reports whether the action that the view shows keeps the operator from finishing a change.
func heldUp(seen view.Cluster, c *v1alpha1.EtcdCluster) bool {
	w := c.Status.Waits
	return seen.Act && (len(w) == 0 || w[0].Reason != seen.Reason || reasons.HoldsUp(w[0]))
}

// stuck returns the manual action that blocks a change as an error.
func stuck(c view.Cluster) error {
	message := "manual action is required: " + sentence(c.Message)
	if c.Advice != view.SeeMessage {
		message += "\n" + c.Advice
	}
	return errors.New(message)
}

// progress prints each progress message once.
type progress struct {
	out   io.Writer
	since time.Time
	seen  map[string]bool
}

func (t *progress) report(c view.Cluster, now time.Time, current bool) {
	for i := len(c.Recent) - 1; i >= 0; i-- {
		h := c.Recent[i]
		// The event and the status report it with slightly different times.
		if !h.Time.Before(t.since) && !strings.HasPrefix(h.Message, v1alpha1.ConditionDegraded+" is ") {
			t.line(h.Time, now, h.Message)
		}
	}
	if current && c.State != view.Serving && c.State != view.Hibernated && c.Message != "" {
		// The first sentence says what the operator is doing or waiting for. The rest is left to the status command.
		first, _, _ := strings.Cut(c.Message, ". ")
		t.line(now, now, first)
	}
}

func (t *progress) line(at, now time.Time, message string) {
	message = sentence(view.Local(message, now))
	if !t.seen[message] {
		t.seen[message] = true
		fmt.Fprintf(t.out, "%s  %s\n", view.Clock(at.In(now.Location())), message)
	}
}

// sentence is a message without the URL at its end: the status has it.
func sentence(message string) string {
	message, _, _ = strings.Cut(message, "; see http")
	return view.Clean(message)
}
