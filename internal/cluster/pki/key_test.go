package pki_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/pki"
)

// Programs differ in the keys that they read: some know RSA only, others no PKCS #8.
func TestIssue_KeyKind(t *testing.T) {
	ca := newCA(t, now)
	for begins, kind := range map[string]pki.KeyKind{
		"-----BEGIN PRIVATE KEY-----\nMIG":     {},
		"-----BEGIN EC PRIVATE KEY-----\nMH":   {Traditional: true},
		"-----BEGIN PRIVATE KEY-----\nMIIE":    {RSA: true},
		"-----BEGIN RSA PRIVATE KEY-----\nMII": {RSA: true, Traditional: true},
	} {
		p, err := pki.Issue(ca, peer(func(r *pki.Request) { r.Key = kind }), now)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(string(p.Key), begins) {
			t.Errorf("%+v: the key begins with %.40q, want %q", kind, p.Key, begins)
		}
		if _, err := pki.ParsePair(p); err != nil {
			t.Errorf("%+v: %v", kind, err)
		}
		if got, err := pki.KeyKindOf(p); err != nil || got != kind {
			t.Errorf("the key of kind %+v is taken for %+v (%v)", kind, got, err)
		}
	}
	if _, err := pki.KeyKindOf(pki.Pair{Key: []byte("no key")}); err == nil {
		t.Error("KeyKindOf accepts a text that is not a key")
	}
}
