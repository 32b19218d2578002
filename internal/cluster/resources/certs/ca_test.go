package certs

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestAuthorityRoundTrip(t *testing.T) {
	old, signer, next := pkitest.CA(t, "old", spectest.Now.Add(-time.Hour)), pkitest.CA(t, "signer", spectest.Now), pkitest.CA(t, "next", spectest.Now)
	for name, tc := range map[string]struct {
		authority StoredCA
		keys      []string
	}{
		"at rest":                             {StoredCA{Signer: signer}, []string{"ca.crt", "tls.crt", "tls.key"}},
		"with the rotation that was honoured": {StoredCA{Signer: signer, Rotation: "x"}, []string{"ca.crt", "tls.crt", "tls.key"}},
		"while the next one is introduced": {
			StoredCA{Signer: signer, Next: next}, []string{"ca.crt", "next.crt", "next.key", "tls.crt", "tls.key"},
		},
		"while the previous one is trusted": {
			StoredCA{Signer: signer, Previous: pkitest.Bundle(t, old)}, []string{"ca.crt", "previous.crt", "tls.crt", "tls.key"},
		},
		"with all three": {
			StoredCA{Signer: signer, Next: next, Previous: pkitest.Bundle(t, old)},
			[]string{"ca.crt", "next.crt", "next.key", "previous.crt", "tls.crt", "tls.key"},
		},
		"whose key is lost, with one that will take its place": {
			StoredCA{Signer: certOnly(signer), Next: next}, []string{"ca.crt", "next.crt", "next.key", "tls.crt"},
		},
		"an external source with two CAs": {
			StoredCA{Signer: certOnly(old, signer)}, []string{"ca.crt", "tls.crt"},
		},
		"an external source that changes its CA": {
			StoredCA{Signer: certOnly(signer), Next: certOnly(next)}, []string{"ca.crt", "next.crt", "tls.crt"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			tc.authority.Since = spectest.Now
			s := authoritySecret(t, tc.authority)
			if diff := cmp.Diff(tc.keys, slices.Sorted(maps.Keys(s.Data))); diff != "" {
				t.Errorf("keys of the Secret (-want +got):\n%s", diff)
			}
			got, err := ReadCA(s)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.authority, got, cmp.Comparer(sameBundles), cmp.Comparer(samePair)); diff != "" {
				t.Errorf("the round trip changed it (-want +got):\n%s", diff)
			}
			bundle, err := got.Bundle()
			if err != nil || !bytes.Equal(bundle.PEM(), s.Data["ca.crt"]) {
				t.Errorf("ca.crt does not hold the bundle: %v", err)
			}
		})
	}
}

func sameBundles(a, b pki.Bundle) bool { return a.Hash() == b.Hash() }

func samePair(a, b pki.Pair) bool { return bytes.Equal(a.Cert, b.Cert) && bytes.Equal(a.Key, b.Key) }

func TestCASecret_Metadata(t *testing.T) {
	s := authoritySecret(t, StoredCA{Signer: pkitest.CA(t, "signer", spectest.Now), Since: spectest.Now, Rotation: "2026"})
	if s.Name != "demo-peer-ca" || s.Namespace != "shop" || s.Type != corev1.SecretTypeOpaque {
		t.Errorf("it is %s/%s of type %s", s.Namespace, s.Name, s.Type)
	}
	if s.Labels[metadata.LabelCluster] != "demo" || s.Labels[metadata.ComponentLabel] != metadata.ComponentCA {
		t.Errorf("it has the labels %v", s.Labels)
	}
	if owner := metav1.GetControllerOf(s); owner == nil || owner.UID != spectest.UID {
		t.Errorf("it has the owners %v", s.OwnerReferences)
	}
	if s.Annotations[AnnotationSince] != "2026-11-21T12:00:00Z" || s.Annotations[annotationRotation] != "2026" {
		t.Errorf("it has the annotations %v", s.Annotations)
	}
}

func TestParseAuthority_OmitsKeys(t *testing.T) {
	old, signer, next := pkitest.CA(t, "old", spectest.Now.Add(-time.Hour)), pkitest.CA(t, "signer", spectest.Now), pkitest.CA(t, "next", spectest.Now)
	described := func(ca pki.Pair) state.CA {
		cert := pkitest.Certificate(t, ca)
		return state.CA{
			ID: pkitest.Bundle(t, ca).Hash(), Certificates: []string{pki.Fingerprint(cert)}, Key: true,
			NotBefore: cert.NotBefore, RenewAt: pki.RenewAt(cert), NotAfter: cert.NotAfter,
			Identities: pkitest.Bundle(t, ca).Identities(), Serials: []string{cert.SerialNumber.String()},
		}
	}
	got, err := ParseCA(authoritySecret(t, StoredCA{
		Signer: signer, Next: next, Previous: pkitest.Bundle(t, old), Since: spectest.Now, Rotation: "2026",
	}))
	if err != nil {
		t.Fatal(err)
	}
	wantNext, previous := described(next), described(old)
	previous.Key = false
	want := state.CAState{
		Exists: true, Recorded: true, Signer: described(signer), Next: &wantNext, Previous: &previous,
		Bundle: pkitest.Bundle(t, old, signer, next).Hash(), Since: spectest.Now, Rotation: "2026",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	lost, err := ParseCA(authoritySecret(t, StoredCA{Signer: certOnly(signer), Since: spectest.Now}))
	if err != nil || lost.Signer.Key || !lost.Recorded || lost.Next != nil || lost.Previous != nil {
		t.Errorf("a CA without its key is parsed as %+v, %v", lost, err)
	}
}

// During a CA change the file holds both CAs for a while, and the former one often stays past its expiry.
func TestCAOf_FormerCAMayExpire(t *testing.T) {
	former := pkitest.Root(t, "former", spectest.Now.Add(-2*time.Hour), time.Hour)
	present := pkitest.Root(t, "present", spectest.Now.Add(-time.Hour), 24*time.Hour)
	got, want := CAOf(pkitest.Bundle(t, former, present)), pkitest.Certificate(t, present)
	if len(got.Certificates) != 2 || !got.NotAfter.Equal(want.NotAfter) || !got.RenewAt.Equal(pki.RenewAt(want)) {
		t.Errorf("they are described as %+v, want two that are valid until %s", got, want.NotAfter)
	}
	if got := CAOf(pki.Bundle{}); got.ID != "" || len(got.Certificates) != 0 {
		t.Errorf("an empty bundle is described as %+v", got)
	}
}

func TestParseAuthority_Damaged(t *testing.T) {
	signer, next, old := pkitest.CA(t, "signer", spectest.Now), pkitest.CA(t, "next", spectest.Now), pkitest.CA(t, "old", spectest.Now.Add(-time.Hour))
	leaf := pkitest.Leaf(t, signer, spectest.Now, "a.example")
	set := func(key string, value []byte) func(*corev1.Secret) {
		return func(s *corev1.Secret) { s.Data[key] = value }
	}
	unset := func(key string) func(*corev1.Secret) {
		return func(s *corev1.Secret) { delete(s.Data, key) }
	}
	for name, tc := range map[string]struct {
		damage func(*corev1.Secret)
		want   string
	}{
		"nothing is left":                  {func(s *corev1.Secret) { s.Data = nil }, "key tls.crt: no PEM block: it is empty"},
		"the time is gone":                 {func(s *corev1.Secret) { s.Annotations = nil }, "annotation quorate.dev/since is not a valid timestamp"},
		"the time is invalid":              {func(s *corev1.Secret) { s.Annotations[AnnotationSince] = "soon" }, "annotation quorate.dev/since is not a valid timestamp"},
		"the certificate is missing":       {unset("tls.crt"), "key tls.crt: no PEM block: it is empty"},
		"the certificate is garbage":       {set("tls.crt", []byte("garbage")), "key tls.crt: no PEM block"},
		"the certificate is cut":           {set("tls.crt", signer.Cert[:200]), "key tls.crt: PEM block 1 is malformed"},
		"the certificate is a key":         {set("tls.crt", signer.Key), "key tls.crt: PEM block 1 is a PRIVATE KEY, not a certificate"},
		"the certificate is no CA":         {set("tls.crt", leaf.Cert), `key tls.crt: the certificate "CN=test" is not a CA`},
		"the certificate is another one":   {set("tls.crt", next.Cert), "key tls.crt: the private key does not belong to the certificate"},
		"the certificate is encoded twice": {set("tls.crt", []byte("LS0tLS1CRUdJTiBD")), "the value is base64-encoded twice"},
		"the key is garbage":               {set("tls.key", []byte("garbage")), "key tls.crt: private key: no PEM block"},
		"the key is cut":                   {set("tls.key", signer.Key[:100]), "private key: PEM block 1 is malformed"},
		"the key is another one":           {set("tls.key", next.Key), "the private key does not belong to the certificate"},
		"the key is a certificate":         {set("tls.key", signer.Cert), "the PEM block is a CERTIFICATE, not a private key"},
		"the next certificate is missing":  {unset("next.crt"), "key next.crt is missing"},
		"the next certificate is garbage":  {set("next.crt", []byte("garbage")), "key next.crt: no PEM block"},
		"the next certificate is no CA":    {set("next.crt", leaf.Cert), "key next.crt: the certificate"},
		"the next key is another one":      {set("next.key", signer.Key), "key next.crt: the private key does not belong"},
		"the next key is garbage":          {set("next.key", []byte("garbage")), "key next.crt: private key: no PEM block"},
		"the previous one is garbage":      {set("previous.crt", []byte("garbage")), "key previous.crt: no PEM block"},
		"the previous one is no CA":        {set("previous.crt", leaf.Cert), "key previous.crt: the certificate"},
		"the bundle is missing":            {unset("ca.crt"), "key ca.crt does not match the other certificates"},
		"the bundle is garbage":            {set("ca.crt", []byte("garbage")), "key ca.crt does not match"},
		"the bundle lacks one":             {set("ca.crt", pkitest.Bundle(t, signer, next).PEM()), "key ca.crt does not match"},
		"the bundle has one more":          {set("ca.crt", pkitest.Bundle(t, signer, next, old, pkitest.CA(t, "x", spectest.Now)).PEM()), "ca.crt does not"},
		"the previous one is missing":      {unset("previous.crt"), "key ca.crt does not match"},
	} {
		t.Run(name, func(t *testing.T) {
			s := authoritySecret(t, StoredCA{Signer: signer, Next: next, Previous: pkitest.Bundle(t, old), Since: spectest.Now})
			tc.damage(s)
			a, err := ParseCA(s)
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("got error %v, want one with %q", err, tc.want)
			}
			if len(err.Error()) > 400 || strings.Contains(err.Error(), "\n") {
				t.Errorf("the message does not fit into a condition: %q", err)
			}
			expectNoKey(t, err.Error(), signer, next)
			if diff := cmp.Diff(state.CAState{}, a); diff != "" {
				t.Errorf("something came with the error:\n%s", diff)
			}
			if id := IssuerID(s, &corev1.Secret{Data: map[string][]byte{"tls.crt": leaf.Cert}}); id != "" {
				t.Errorf("a damaged CA is taken for the issuer %s", id)
			}
			if trust := WantedTrust(spectest.Cluster(), a, state.CAState{Recorded: true}, false); trust != "" {
				t.Errorf("members are to trust %s, made from a damaged CA", trust)
			}
		})
	}
}

// A message that changes with each reconcile would keep rewriting the status.
func TestReadAuthority_StableError(t *testing.T) {
	s := authoritySecret(t, StoredCA{Signer: pkitest.CA(t, "signer", spectest.Now), Next: pkitest.CA(t, "next", spectest.Now), Since: spectest.Now})
	s.Data["tls.crt"], s.Data["next.crt"] = []byte("garbage"), []byte("garbage")
	_, first := ReadCA(s)
	for range 50 {
		if _, err := ReadCA(s); err.Error() != first.Error() {
			t.Fatalf("the error was %q, and then %q", first, err)
		}
	}
}

func TestIssuerID(t *testing.T) {
	old, signer, next := pkitest.CA(t, "old", spectest.Now.Add(-time.Hour)), pkitest.CA(t, "signer", spectest.Now), pkitest.CA(t, "next", spectest.Now)
	authority := authoritySecret(t, StoredCA{Signer: signer, Next: next, Previous: pkitest.Bundle(t, old), Since: spectest.Now})
	by := func(ca pki.Pair) *corev1.Secret {
		return &corev1.Secret{Data: map[string][]byte{"tls.crt": pkitest.Leaf(t, ca, spectest.Now, "a.example").Cert}}
	}
	for name, tc := range map[string]struct {
		authority, certificate *corev1.Secret
		want                   string
	}{
		"signed by the one that signs":       {authority, by(signer), pkitest.Bundle(t, signer).Hash()},
		"signed by the next one":             {authority, by(next), pkitest.Bundle(t, next).Hash()},
		"signed by the previous one":         {authority, by(old), pkitest.Bundle(t, old).Hash()},
		"signed by another of the same name": {authority, by(pkitest.CA(t, "signer", spectest.Now)), ""},
		"no certificate":                     {authority, &corev1.Secret{}, ""},
		"no CA":                              {nil, by(signer), ""},
	} {
		if got := IssuerID(tc.authority, tc.certificate); got != tc.want {
			t.Errorf("%s: the issuer is %q, want %q", name, got, tc.want)
		}
	}
}

// certOnly is the pair without its key, like an external CA or one whose key is lost.
func certOnly(pairs ...pki.Pair) pki.Pair {
	var certs [][]byte
	for _, p := range pairs {
		certs = append(certs, p.Cert)
	}
	return pki.Pair{Cert: bytes.Join(certs, nil)}
}

// authoritySecret is the Secret of the peer CA.
func authoritySecret(t *testing.T, a StoredCA) *corev1.Secret {
	t.Helper()
	s, err := CASecret(spectest.Cluster(), state.PeerSide, a)
	if err != nil {
		t.Fatalf("make the Secret: %v", err)
	}
	return s
}

// expectNoKey fails when the text shows the private key of one of the pairs.
func expectNoKey(t *testing.T, text string, pairs ...pki.Pair) {
	t.Helper()
	for _, p := range pairs {
		if how := pkitest.Leak(text, p.Key); how != "" {
			t.Errorf("the message shows a private key (%s): %s", how, text)
		}
	}
}
