package gather

import (
	"crypto/tls"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
)

// A member's certificate lives for a day, and the intermediate CA that has signed it for a minute.
func TestServed_ExpiresWithItsChain(t *testing.T) {
	t.Parallel()
	now := time.Now()
	root := pkitest.Root(t, "root", now, 24*time.Hour)
	ca := pkitest.Intermediate(t, root, "intermediate", now, time.Minute)
	leaf := pkitest.Sign(t, ca, pkitest.Certificate(t, pkitest.Leaf(t, pkitest.CA(t, "any", now), now)))
	leaf.Cert = slices.Concat(leaf.Cert, ca.Cert)
	server, err := tls.X509KeyPair(leaf.Cert, leaf.Key)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{server}, MinVersion: tls.VersionTLS12}
	member, err := tls.Listen("tcp", "127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	defer member.Close() //nolint:errcheck // nobody uses it any more
	go func() {
		for {
			conn, err := member.Accept()
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, conn) // which begins with the handshake
			_ = conn.Close()
		}
	}()
	for name, row := range map[string]struct {
		trusted, want pki.Pair
	}{
		"where clients trust its root": {root, ca},
		"where they trust another one": {pkitest.Root(t, "another", now, 24*time.Hour), leaf},
	} {
		t.Run(name, func(t *testing.T) {
			credentials := Credentials{CA: row.trusted.Cert, Certificate: leaf.Cert, Key: leaf.Key}
			got := served(t.Context(), member.Addr().String(), credentials)
			if want := pkitest.Certificate(t, row.want).NotAfter; !got.Equal(want) {
				t.Errorf("the reported expiry is %s, want %s", got, want)
			}
		})
	}
}
