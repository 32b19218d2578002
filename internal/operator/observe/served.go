package observe

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// handshakeTimeout bounds the handshake that shows which certificate a process serves.
const handshakeTimeout = time.Second

// servedCertificatesByPod has the certificates that each etcd process was last seen to serve, by Pod UID. Only a
// process that serves something other than what is published is queried again, so no process is queried in the steady
// state.
type servedCertificatesByPod map[types.UID]state.ServedCertificates

// readServedCertificates finds out which certificates the members serve. Only a new connection proves that a renewal
// has arrived. A member that still listens on http for its peers is not asked, because it is about to be restarted.
func (o *Observer) readServedCertificates(ctx context.Context, c *state.Cluster) {
	if c.TLS == nil {
		return
	}
	last := o.memoryOf(c).servedCertificates
	peer, client := o.Credentials.Certificates(clusterKey(c))
	now := servedCertificatesByPod{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for i := range c.Members {
		m := &c.Members[i]
		if m.Pod == nil || !m.Pod.Running || m.Pod.IP == "" || metadata.PlainURL(m.Pod.PeerURL) {
			continue
		}
		m.Certificates = last[m.Pod.UID]
		wg.Go(func() {
			switch {
			case c.TLS.ServesCurrentCertificates(*m):
			case stillStarting(*m):
				m.Certificates = state.ServedCertificates{}
			default:
				m.Certificates = o.fetchCertificateFingerprints(ctx, m.Pod.IP, peer, client)
			}
			mu.Lock()
			defer mu.Unlock()
			now[m.Pod.UID] = m.Certificates
		})
	}
	wg.Wait()
	o.memoryOf(c).servedCertificates = now
}

// stillStarting reports whether the member probably accepts connections without answering them yet. A handshake would
// then delay each observation by its whole timeout, and with it the start of other members.
func stillStarting(m state.Member) bool {
	return !m.Probe.Answered && !m.Pod.Ready && m.Pod.RunningFor.Abs() < suspectAfter
}

// fetchCertificateFingerprints returns the fingerprints of a member's certificates. It presents client certificates
// that the member accepts, because etcd logs a warning for each rejected connection.
func (o *Observer) fetchCertificateFingerprints(
	ctx context.Context, ip string, peer, client *tls.Certificate,
) state.ServedCertificates {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	ask := func(port int, certificate *tls.Certificate) string {
		fingerprint, err := o.Prober.Handshake(ctx, net.JoinHostPort(ip, fmt.Sprint(port)), certificate)
		if err != nil {
			return "" // not running, or not yet: the probe says why
		}
		return fingerprint
	}
	return state.ServedCertificates{Peer: ask(metadata.PeerPort, peer), Server: ask(metadata.ClientPort, client)}
}
