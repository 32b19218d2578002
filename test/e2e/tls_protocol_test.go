//go:build e2e

package e2e

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/etcdtest"
)

func TestTLS_VersionAndCipherSuitesChangeWhileServing(t *testing.T) {
	t.Parallel()
	const (
		listed   = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
		unlisted = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
	)
	w := newWorld(t)
	c := w.create("demo", spec(3))
	before := c.ready()
	ids := c.ids()
	c.negotiates("Go's defaults", func(got []string) bool { return slices.Contains(got, unlisted) })
	writer := c.write()

	c.edit(withTLS(func(s *v1alpha1.TLSSpec) { s.CipherSuites = []string{listed} }))
	c.ready()
	c.negotiates("TLS 1.3 and "+listed, func(got []string) bool { return slices.Equal(got, []string{etcdtest.TLS13, listed}) })
	writer.continues()

	c.edit(withTLS(func(s *v1alpha1.TLSSpec) { s.CipherSuites, s.MinVersion = nil, new(v1alpha1.TLSVersion13) }))
	c.ready()
	c.negotiates("only TLS 1.3", func(got []string) bool { return slices.Equal(got, []string{etcdtest.TLS13}) })
	writer.continues()
	record := writer.nothingLost()
	writer.gapAtMost(tolerable)
	c.holds(data{writer.writer.Prefix(), record.Acknowledged})
	c.sameCluster(before)
	c.sameMembers(ids)

	// The archiver has a TLS client of its own.
	w.archive("demo", w.archiveVolume(), nil)
	w.archived("demo")
}

// negotiates checks which handshakes succeed on both ports of every member, with a certificate that the port trusts.
func (c *cluster) negotiates(want string, fits func(accepted []string) bool) {
	c.t.Helper()
	c.everyMember(func(member string) {
		for port, certificate := range map[int]state.CertificateName{
			metadata.ClientPort: state.ClientCertificate, metadata.PeerPort: state.PeerCertificate,
		} {
			address, _ := c.address(member, port)
			accepted, err := etcdtest.Negotiable(c.ctx, address, c.identity(certificate).Certificate)
			c.must(err)
			if !fits(accepted) {
				c.t.Errorf("port %d of %s accepts %q, want %s", port, member, accepted, want)
			}
		}
	})
}
