package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/recorder"
)

// The figures of a dead node: the time from the first failure to the last. Each name follows that of the case.
const (
	failedConnections         = ": new connections fail"
	failedReads               = ": reads fail without keepalives"
	failedReadsWithKeepalives = ": reads fail with keepalives"
)

// witnessInterval is the time between two requests of a witness.
const witnessInterval = 100 * time.Millisecond

// witnesses are the clients of one cluster while a node dies.
type witnesses struct {
	stage   *stage
	probes  map[string]*framework.Probe
	readers []*clientv3.Client
	writers writers
	// missed means that no new connection failed.
	missed bool
}

// withKeepalives has the settings of docs/applications.md.
func withKeepalives(c *clientv3.Config) {
	c.DialKeepAliveTime, c.DialKeepAliveTimeout = 10*time.Second, 5*time.Second
}

func (s *stage) startWitnesses(ctx context.Context, writing bool) (*witnesses, error) {
	var service corev1.Service
	key := client.ObjectKey{Namespace: s.observer.namespace, Name: metadata.ClientServiceName(clusterName)}
	if err := errors.Join(s.env.Client.Get(ctx, key, &service), repeat(ctx, "connect", s.serviceAnswers)); err != nil {
		return nil, err
	}
	// The address is an IP address, so that a failed lookup is no failed connection.
	address := net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(metadata.ClientPort))
	w := &witnesses{stage: s, probes: map[string]*framework.Probe{
		failedConnections: s.network.ProbeConnections(ctx, address),
	}}
	err := errors.Join(w.read(ctx, failedReads), w.read(ctx, failedReadsWithKeepalives, withKeepalives))
	if err == nil && writing {
		w.writers, err = s.write(ctx, 1, 3, recorder.Options{Interval: witnessInterval, Timeout: attemptTimeout})
	}
	if err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

// read starts a reader that knows all endpoints.
func (w *witnesses) read(ctx context.Context, figure string, settings ...func(*clientv3.Config)) error {
	c, err := w.stage.connect(ctx, byEndpoints, 3, settings...)
	if err != nil {
		return err
	}
	w.readers = append(w.readers, c)
	get := func(ctx context.Context) error { _, err := c.Get(ctx, "/witness"); return err }
	if err := repeat(ctx, "begin to read", get); err != nil {
		return err
	}
	w.probes[figure] = framework.StartProbe(ctx, witnessInterval, get)
	return nil
}

// stop returns the figures. Failures from before the node died are the machine's, and do not count.
func (w *witnesses) stop(name string, died time.Time) sample {
	l := sample{operation: name, size: w.stage.size, hand: w.stage.hand, times: map[string]float64{}}
	for figure, p := range w.probes {
		failed := p.Stop().Since(died)
		l.times[name+figure] = failed.Span().Seconds()
		w.stage.say("%s%s for %.1f s (%d times)", name, figure, failed.Span().Seconds(), len(failed))
	}
	w.missed = l.times[name+failedConnections] == 0
	w.close()
	return l
}

func (w *witnesses) close() {
	for _, p := range w.probes {
		p.Stop()
	}
	for _, c := range w.readers {
		_ = c.Close() // always reports that its own context has ended
	}
	w.writers.stop()
}

// checkRecovery waits until the cluster is whole again, and reads back what was acknowledged.
func (w *witnesses) checkRecovery(ctx context.Context) error {
	s := w.stage
	if w.missed {
		return fmt.Errorf("no connection to the %s failed, so its Service did not lead to the dead member", side(s.hand))
	}
	ctx, cancel := context.WithTimeout(ctx, s.options.timeout)
	defer cancel()
	if err := s.change(ctx, whole{voters: 3}, func(context.Context) error { return nil }); err != nil {
		return fmt.Errorf("wait until the %s has recovered: %w", side(s.hand), err)
	}
	s.observer.close() // the member has a new address, but its Pod is the same
	if _, err := s.observer.awaitWhole(ctx, whole{voters: 3}); err != nil {
		return err
	}
	return s.checkWrites(ctx, w.writers)
}
