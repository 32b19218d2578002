package observe

import (
	"context"
	"crypto/tls"
	"errors"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/metrics"
)

// Prober takes the readings of a member that an etcd.Client does not provide. It must be safe for concurrent use.
type Prober interface {
	// Handshake returns the fingerprint of the certificate that is served at an address.
	Handshake(ctx context.Context, address string, certificate *tls.Certificate) (string, error)
	// ReadPeers reads the leader's view of its peers.
	ReadPeers(ctx context.Context, address string, member uint64) (etcd.PeerReading, error)
	// ReadLinks reads which peers a member is connected to.
	ReadLinks(ctx context.Context, address string, member uint64) (map[uint64]bool, error)
	// ReadLoad reads a member's counters.
	ReadLoad(ctx context.Context, address string, member uint64) (usage.Load, error)
	// ReadLiveness checks a process that does not answer.
	ReadLiveness(ctx context.Context, address, path string) etcd.Liveness
	// ReadLockout checks whether authentication locks a user out.
	ReadLockout(ctx context.Context, t etcd.Target, user string) (etcd.Lockout, error)
	// Time makes a call, cancels it after the limit unless that is zero, and returns how long it took.
	Time(ctx context.Context, limit time.Duration, call func(context.Context) error) (time.Duration, error)
}

// NewProber returns the Prober for real members.
func NewProber(pool *etcd.Pool) Prober { return &networkProber{Pool: pool} }

type networkProber struct {
	*etcd.Pool // for ReadLockout
	loads      etcd.LoadReader
}

func (*networkProber) Handshake(ctx context.Context, address string, certificate *tls.Certificate) (string, error) {
	return etcd.Served(ctx, address, certificate)
}

func (*networkProber) ReadPeers(ctx context.Context, address string, member uint64) (etcd.PeerReading, error) {
	reading, err := etcd.ReadPeers(ctx, address, member)
	logOversizedMetrics(ctx, address, err)
	return reading, err
}

func (*networkProber) ReadLinks(ctx context.Context, address string, member uint64) (map[uint64]bool, error) {
	links, err := etcd.ReadLinks(ctx, address, member)
	logOversizedMetrics(ctx, address, err)
	return links, err
}

func (p *networkProber) ReadLoad(ctx context.Context, address string, member uint64) (usage.Load, error) {
	return p.loads.Read(ctx, address, member)
}

func (*networkProber) ReadLiveness(ctx context.Context, address, path string) etcd.Liveness {
	return etcd.ReadLiveness(ctx, address, path)
}

func (*networkProber) Time(
	ctx context.Context, limit time.Duration, call func(context.Context) error,
) (time.Duration, error) {
	return timeCall(ctx, limit, call)
}

// logOversizedMetrics explains why a member's metrics count as unknown. Other causes show in the member's health.
func logOversizedMetrics(ctx context.Context, address string, err error) {
	if errors.Is(err, metrics.ErrTooLarge) {
		log.FromContext(ctx).Info("Ignoring a member's metrics", "address", address, "cause", err.Error())
	}
}
