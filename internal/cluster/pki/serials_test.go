package pki_test

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
)

// fromOpenSSL was signed with authorityKeyIdentifier=keyid,issuer:always, by a CA with the serial number 4711.
const fromOpenSSL = `-----BEGIN CERTIFICATE-----
MIIBZjCCAQygAwIBAgIBATAKBggqhkjOPQQDAjANMQswCQYDVQQDDAJjYTAeFw0y
NzAxMDMxMTUyMDdaFw0yNzAxMDQxMTUyMDdaMBExDzANBgNVBAMMBnNlcnZlcjBZ
MBMGByqGSM49AgEGCCqGSM49AwEHA0IABLCl+pNNEDKUQSVthhW7GBOaTUQ5OPNa
Ujl7ou0lF/pZyoojTH+QT9lIipdzOOmKZz9fef2vek6gelYX9mDIKGujWTBXMDYG
A1UdIwQvMC2AFK/5ldm/Ix696erHqGrvtHhEnCA2oRGkDzANMQswCQYDVQQDDAJj
YYICEmcwHQYDVR0OBBYEFNXYfV40hiuYk8JjliTUU1aiTCKnMAoGCCqGSM49BAMC
A0gAMEUCIFKLCa6WcffmZ7n+kGtp0QvMFXvROigeCvnlh0UqDyNEAiEA+3mBuJwT
daesvpQWmkyeLikwxQ88KePoLk9irj1IXEg=
-----END CERTIFICATE-----
`

func TestNamedSerials(t *testing.T) {
	now := time.Now()
	ordinary := string(pkitest.Intermediate(t, pkitest.Root(t, "root", now, time.Hour), "ordinary", now, time.Hour).Cert)
	for name, tt := range map[string]struct {
		chain string
		want  []string
	}{
		"from OpenSSL":       {fromOpenSSL, []string{"4711"}},
		"later in the chain": {ordinary + fromOpenSSL, []string{"4711"}},
		"only a key ID":      {ordinary, nil},
	} {
		if got := pki.NamedSerials([]byte(tt.chain)); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
