// Package observetest has an observe.Prober for tests.
package observetest

import (
	"context"
	"crypto/tls"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/etcd"
)

var errNoAnswer = errors.New("the member does not answer")

// Prober answers with the functions that a test sets. All other readings fail, and calls take no time.
type Prober struct {
	Served  func(ctx context.Context, address string, certificate *tls.Certificate) (string, error)
	Peers   func(ctx context.Context, address string, member uint64) (etcd.PeerReading, error)
	Links   func(ctx context.Context, address string, member uint64) (map[uint64]bool, error)
	Load    func(ctx context.Context, address string, member uint64) (usage.Load, error)
	Lockout func(ctx context.Context, t etcd.Target, user string) (etcd.Lockout, error)
}

// Handshake implements observe.Prober.
func (p Prober) Handshake(ctx context.Context, address string, certificate *tls.Certificate) (string, error) {
	if p.Served == nil {
		return "", errNoAnswer
	}
	return p.Served(ctx, address, certificate)
}

// ReadPeers implements observe.Prober.
func (p Prober) ReadPeers(ctx context.Context, address string, member uint64) (etcd.PeerReading, error) {
	if p.Peers == nil {
		return etcd.PeerReading{}, errNoAnswer
	}
	return p.Peers(ctx, address, member)
}

// ReadLinks implements observe.Prober.
func (p Prober) ReadLinks(ctx context.Context, address string, member uint64) (map[uint64]bool, error) {
	if p.Links == nil {
		return nil, errNoAnswer
	}
	return p.Links(ctx, address, member)
}

// ReadLoad implements observe.Prober.
func (p Prober) ReadLoad(ctx context.Context, address string, member uint64) (usage.Load, error) {
	if p.Load == nil {
		return usage.Load{}, errNoAnswer
	}
	return p.Load(ctx, address, member)
}

// ReadLiveness implements observe.Prober.
func (Prober) ReadLiveness(context.Context, string, string) etcd.Liveness { return etcd.Liveness{} }

// ReadLockout implements observe.Prober.
func (p Prober) ReadLockout(ctx context.Context, t etcd.Target, user string) (etcd.Lockout, error) {
	if p.Lockout == nil {
		return etcd.Lockout{}, errNoAnswer
	}
	return p.Lockout(ctx, t, user)
}

// Time implements observe.Prober.
func (Prober) Time(ctx context.Context, _ time.Duration, call func(context.Context) error) (time.Duration, error) {
	return 0, call(ctx)
}
