package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/recorder"
)

const (
	// pace is the time between two writes.
	pace = 20 * time.Millisecond
	// attemptTimeout is when the client tries a write again that was not answered.
	attemptTimeout = 500 * time.Millisecond
	// giveUpAfter is when a write counts as failed.
	giveUpAfter = 15 * time.Second
	// giveUpInOutage replaces giveUpAfter when all Pods are deleted, where no member can answer for a while.
	giveUpInOutage = time.Minute
	// reconnectEvery replaces gRPC's growing backoff, with which a pause would measure the client and not the cluster.
	reconnectEvery = 250 * time.Millisecond
)

// writer writes through one client that knows all members by name, as an application would.
type writer struct {
	*recorder.Writer
	client *clientv3.Client
	// warmUp is the record after the first writes, whose pauses and retries come from connecting and do not count.
	warmUp recorder.Record
}

// record is what a writer has done.
type record struct {
	recorder.Record
	// repeated counts the failed attempts since the warm-up, and longest is the longest pause since then.
	repeated int
	longest  time.Duration
}

// afterWarmUp returns the record of a writer that stops now. The time since the last acknowledgment counts as a pause.
func afterWarmUp(warmUp, r recorder.Record, now time.Time) record {
	longest := r.LongestPause(warmUp.LastAcknowledged, now).Duration()
	return record{Record: r, repeated: r.Failed - warmUp.Failed, longest: longest}
}

// write starts a writer that retries a write for giveUp, and returns when its first writes are acknowledged.
func (o *observer) write(ctx context.Context, members int, giveUp time.Duration) (*writer, error) {
	c, err := o.clientOfAll(ctx, members)
	if err != nil {
		return nil, err
	}
	w := &writer{client: c, Writer: recorder.Start(ctx, recorder.Through(c), recorder.Options{
		Prefix: "/bench/" + uuid.NewString() + "/", ValueSuffix: "=",
		Interval: pace, Timeout: attemptTimeout, RetryFor: giveUp, RetryDelay: tick,
	})}
	const first = 20
	err = repeat(ctx, "begin to write", func(context.Context) error {
		w.warmUp = w.Record()
		if n := len(w.warmUp.Acknowledged); n < first {
			return fmt.Errorf("%d writes of %d are acknowledged, the last failure is: %w", n, first, w.warmUp.LastFailure)
		}
		return nil
	})
	if err != nil {
		w.end()
		return nil, err
	}
	return w, nil
}

// clientOfAll finds the members by their names, as the cluster's DNS would tell them to a Pod.
func (o *observer) clientOfAll(ctx context.Context, members int) (*clientv3.Client, error) {
	show, err := o.credentials(ctx)
	if err != nil {
		return nil, err
	}
	scheme, config := "https://", clientv3.Config{
		Logger: zap.NewNop(), DialOptions: []grpc.DialOption{
			grpc.WithContextDialer(o.dialByName),
			grpc.WithConnectParams(grpc.ConnectParams{
				Backoff:           backoff.Config{BaseDelay: reconnectEvery, Multiplier: 1, MaxDelay: reconnectEvery},
				MinConnectTimeout: callTimeout,
			}),
		},
	}
	if show.plain() {
		scheme = "http://"
	} else if config.TLS, err = show.config(); err != nil {
		return nil, err
	}
	for slot := range members {
		host := metadata.PeerHost(o.namespace, clusterName, slot)
		config.Endpoints = append(config.Endpoints, scheme+net.JoinHostPort(host, strconv.Itoa(metadata.ClientPort)))
	}
	return clientv3.New(config)
}

func (o *observer) dialByName(ctx context.Context, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	pods, err := o.list(ctx)
	if err != nil {
		return nil, err
	}
	name, _, _ := strings.Cut(host, ".")
	for _, p := range pods {
		if p.Name == name && p.Status.PodIP != "" && p.DeletionTimestamp == nil {
			var dialer net.Dialer
			return dialer.DialContext(ctx, "tcp", net.JoinHostPort(p.Status.PodIP, port))
		}
	}
	return nil, fmt.Errorf("no Pod %s has an address", name)
}

// resumed returns after the next acknowledgement, so that a write in progress is counted and its pause is complete.
func (w *writer) resumed(ctx context.Context) error {
	since := time.Now()
	return repeat(ctx, "write after the operation", func(context.Context) error {
		if r := w.Record(); r.LastAcknowledged.Before(since) {
			return fmt.Errorf("no write is acknowledged, the last failure is: %w", r.LastFailure)
		}
		return nil
	})
}

// end stops the writer and returns what it has done.
func (w *writer) end() record {
	now := time.Now()
	r := afterWarmUp(w.warmUp, w.Record(), now)
	w.Stop()
	_ = w.client.Close() // always reports that its own context has ended
	return r
}
