package observe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestTLS_CompleteSet(t *testing.T) {
	for _, mode := range []v1alpha1.TLSMode{v1alpha1.TLSManaged, v1alpha1.TLSCertManager, v1alpha1.TLSSecrets} {
		t.Run(string(mode), func(t *testing.T) {
			kept := kubetest.NewTLS(t, kubetest.Cluster(mode), statetest.Now)
			got := observedTLS(t, kept.Cluster, kept.Objects())
			managed := mode == v1alpha1.TLSManaged
			if got.Managed != managed || !got.Usable() || got.Revision() == "" {
				t.Errorf("managed %t, usable %t, revision %q", got.Managed, got.Usable(), got.Revision())
			}
			if _, published := got.Trusts[got.Trust]; !published || got.Trust != kept.Trust().Name || len(got.Trusts) != 1 {
				t.Errorf("the trust bundle is %q, among %v", got.Trust, got.Trusts)
			}
			for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
				a := got.CA(side)
				if !a.Recorded || !a.Exists || a.Problem != "" || a.Signer.Key != managed || a.Bundle != kept.Bundle(side).Hash() {
					t.Errorf("the %s CA is observed as %+v", side, a)
				}
				if !slices.Equal(got.Trusts[got.Trust].Of(side), a.Signer.Certificates) {
					t.Errorf("members trust %v on the %s side, want %v", got.Trusts[got.Trust].Of(side), side, a.Signer.Certificates)
				}
			}
			for _, name := range state.CertificateNames() {
				requireComplete(t, got, kept, name)
			}
		})
	}
}

func requireComplete(t *testing.T, got *state.TLS, kept *kubetest.TLS, name state.CertificateName) {
	t.Helper()
	a, cert := got.CA(name.Side()), pkitest.Certificate(t, kept.Certificates[name])
	want := state.Certificate{
		Secret: "demo-" + string(name) + "-tls", Exists: true, Issuer: a.Signer.ID,
		Fingerprint: pki.Fingerprint(cert), CommonName: cert.Subject.CommonName, Hosts: pki.Hosts(cert),
		NotBefore: cert.NotBefore, RenewAt: pki.RenewAt(cert), NotAfter: cert.NotAfter, Bundle: a.Bundle, Since: statetest.Now,
		Wanted: certs.CertificateRequest(kept.Cluster, name, nil, 0),
	}
	if source := certs.SourceSecretName(kept.Cluster, name); source != "" {
		want.External = &state.ExternalCertificate{
			Secret: source, Fingerprint: want.Fingerprint, CommonName: want.CommonName, CA: a.Signer,
			NotBefore: want.NotBefore, IssuersEnd: a.Signer.NotAfter,
		}
	} else {
		want.Issued = statetest.Now
	}
	if diff := cmp.Diff(want, got.Certificates[name]); diff != "" {
		t.Errorf("the %s certificate (-want +got):\n%s", name, diff)
	}
}

// A certificate of a year is signed by an intermediate of 90 days, whose root lives for ten years.
func TestTLS_CertificateExpiresWithItsChain(t *testing.T) {
	const day = 24 * time.Hour
	for _, mode := range []v1alpha1.TLSMode{v1alpha1.TLSCertManager, v1alpha1.TLSSecrets} {
		kept := kubetest.NewTLS(t, kubetest.Cluster(mode), statetest.Now)
		root := pkitest.Root(t, "root", statetest.Now, 3650*day)
		ca := pkitest.Intermediate(t, root, "intermediate", statetest.Now, 90*day)
		leaf := pkitest.Sign(t, ca, pkitest.Certificate(t, kept.Certificates[state.PeerCertificate]))
		leaf.Cert = slices.Concat(leaf.Cert, ca.Cert)
		source := certs.SourceSecretName(kept.Cluster, state.PeerCertificate)
		kept.Certificates[state.PeerCertificate], kept.Sources[source] = leaf, kept.Source(source, leaf, root)
		kept.Authorities[state.PeerSide] = certs.StoredCA{Signer: pki.Pair{Cert: root.Cert}, Since: statetest.Now}

		got := observedTLS(t, kept.Cluster, kept.Objects()).Certificates[state.PeerCertificate]
		end := statetest.Now.Add(90 * day)
		if got.External.Problem != "" || !got.External.IssuersEnd.Equal(end) {
			t.Errorf("%s: the issuing CAs expire at %s, want %s (%s)", mode, got.External.IssuersEnd, end, got.External.Problem)
		}
		if !got.NotAfter.Equal(end) || !got.RenewAt.Equal(statetest.Now.Add(60*day)) || got.Issuer == "" {
			t.Errorf("%s: the certificate is observed as %+v, want it to expire at %s", mode, got, end)
		}
	}
}

// There may be a thousand of them, and only a rotation depends on what their Secrets hold.
func TestTLS_UsersReadOnlyDuringRotation(t *testing.T) {
	kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSManaged), statetest.Now)
	users := []state.User{{Name: "web/dns", Holds: "former"}}
	observed := func() []state.User {
		api := kubetest.New(t, kept.Objects()...)
		o := tlsObserver(api)
		o.Users = func(context.Context, *v1alpha1.EtcdCluster) ([]state.User, error) { return users, nil }
		got, err := o.Observe(t.Context(), api, kept.Cluster)
		if err != nil {
			t.Fatal(err)
		}
		return got.TLS.Users
	}
	if got := observed(); got != nil {
		t.Errorf("without a rotation it read %v", got)
	}
	a := kept.Authorities[state.ClientSide]
	a.Next = pkitest.CA(t, "next", statetest.Now)
	kept.Authorities[state.ClientSide] = a
	if diff := cmp.Diff(users, observed()); diff != "" {
		t.Errorf("during a rotation (-want +got):\n%s", diff)
	}
}

func TestTLS_Disabled(t *testing.T) {
	api := kubetest.New(t)
	reader := labelled{Reader: api, listErr: errors.New("nobody may list Secrets")}
	got, err := tlsObserver(api).Observe(t.Context(), reader, kubetest.Cluster(v1alpha1.TLSDisabled))
	if err != nil || got.TLS != nil {
		t.Errorf("got %+v, %v; want no certificates, and no Secret read", got.TLS, err)
	}
}

func TestTLS_NewCluster(t *testing.T) {
	c := kubetest.Cluster(v1alpha1.TLSManaged)
	got := observedTLS(t, c, nil)
	if got.Usable() || got.Trust != "" || got.Revision() != "" || !got.Managed {
		t.Errorf("TLS is observed as %+v", got)
	}
	if diff := cmp.Diff(state.CAState{}, got.Peer); diff != "" {
		t.Errorf("the peer CA:\n%s", diff)
	}
	for _, name := range state.CertificateNames() {
		want := state.Certificate{
			Secret: "demo-" + string(name) + "-tls", Wanted: certs.CertificateRequest(c, name, nil, 0),
		}
		if diff := cmp.Diff(want, got.Certificates[name]); diff != "" {
			t.Errorf("the %s certificate (-want +got):\n%s", name, diff)
		}
	}
}

func TestTLS_CAStates(t *testing.T) {
	for name, tc := range map[string]struct {
		change           func(client.Object) client.Object
		exists, recorded bool
		key              bool
		problem          string
	}{
		"deleted":                        {change: kubetest.Without("demo-peer-ca")},
		"without the label":              {change: kubetest.Changing("demo-peer-ca", unlabelled)},
		"whose key was lost":             {kubetest.Changing("demo-peer-ca", keyLost), true, true, false, ""},
		"left by a deleted predecessor":  {kubetest.Changing("demo-peer-ca", ownerless), true, true, true, ""},
		"whose key is garbage":           {kubetest.Changing("demo-peer-ca", garbage("tls.key")), true, false, false, "key tls.crt: private key: no PEM block"},
		"whose certificate is garbage":   {kubetest.Changing("demo-peer-ca", garbage("tls.crt")), true, false, false, "key tls.crt: no PEM block"},
		"whose bundle does not match":    {kubetest.Changing("demo-peer-ca", garbage("ca.crt")), true, false, false, "key ca.crt does not match the other certificates in the Secret"},
		"that belongs to something else": {kubetest.Changing("demo-peer-ca", somebodyElses), true, false, false, certs.BelongsToOther},
		"that is about to be deleted":    {kubetest.Changing("demo-peer-ca", beingDeleted), true, false, false, certs.BeingDeleted},
		"unchanged":                      {kubetest.Without(), true, true, true, ""},
		"only the client CA is damaged":  {kubetest.Changing("demo-client-ca", garbage("ca.crt")), true, true, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSManaged), statetest.Now)
			got := observedTLS(t, kept.Cluster, kept.Objects(tc.change))
			a := got.Peer
			if a.Foreign != (tc.problem == certs.BelongsToOther) || a.Terminating != (tc.problem == certs.BeingDeleted) {
				t.Errorf("foreign %t, terminating %t", a.Foreign, a.Terminating)
			}
			if a.Exists != tc.exists || a.Recorded != tc.recorded || a.Signer.Key != tc.key || a.Problem != tc.problem {
				t.Errorf("exists %t, recorded %t, key %t, problem %q", a.Exists, a.Recorded, a.Signer.Key, a.Problem)
			}
			complete := got.Peer.Recorded && got.Client.Recorded
			if (got.Trust != "") != complete || got.Usable() != complete {
				t.Errorf("both CAs are recorded: %t, but the trust bundle is %q, and members can start: %t", complete, got.Trust, got.Usable())
			}
			if issuer := got.Certificates[state.PeerCertificate].Issuer; (issuer != "") != tc.recorded {
				t.Errorf("the issuer of the peers' certificate is %q", issuer)
			}
		})
	}
}

func TestTLS_DuringRotation(t *testing.T) {
	kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSManaged), statetest.Now)
	old, next := pkitest.CA(t, "old", statetest.Now.Add(-time.Hour)), pkitest.CA(t, "next", statetest.Now)
	a := kept.Authorities[state.PeerSide]
	a.Next, a.Previous, a.Rotation = next, pkitest.Bundle(t, old), "2026"
	kept.Authorities[state.PeerSide] = a
	kept.Certificates[state.PeerCertificate] = pkitest.Issue(t, old, pki.Request{
		CommonName: certs.PeerCommonName(kept.Cluster), DNSNames: []string{"a.example"}, Server: true, Client: true,
		Lifetime: time.Hour,
	}, statetest.Now)
	got := observedTLS(t, kept.Cluster, kept.Objects())
	if got.Peer.Next == nil || got.Peer.Next.ID != pkitest.Bundle(t, next).Hash() || !got.Peer.Next.Key ||
		got.Peer.Previous == nil || got.Peer.Previous.ID != pkitest.Bundle(t, old).Hash() || got.Peer.Rotation != "2026" {
		t.Errorf("the peer CA is observed as %+v", got.Peer)
	}
	cert := got.Certificates[state.PeerCertificate]
	if cert.Issuer != got.Peer.Previous.ID || !strings.Contains(cert.Differs, "is missing the DNS name") {
		t.Errorf("a certificate from the previous CA, for another name, is observed as %+v", cert)
	}
	trusted := got.Trusts[got.Trust].Peer
	for _, ca := range []state.CA{got.Peer.Signer, *got.Peer.Next, *got.Peer.Previous} {
		if !got.PodTrusts(state.Pod{Trust: got.Trust}, state.PeerSide, ca) {
			t.Errorf("members do not trust %s: %v", ca.ID, trusted)
		}
	}
}

func TestTLS_UnusableTrustConfigMaps(t *testing.T) {
	kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSManaged), statetest.Now)
	name := kept.Trust().Name
	for what, tc := range map[string]struct {
		change  func(*corev1.ConfigMap)
		damaged bool // owned by the cluster, so it may be deleted
	}{
		"its content was exchanged": {
			func(cm *corev1.ConfigMap) { cm.Data["peer-ca.crt"] = cm.Data["client-ca.crt"] }, true,
		},
		"its content is gone":             {func(cm *corev1.ConfigMap) { cm.Data = nil }, true},
		"it is a copy under another name": {func(cm *corev1.ConfigMap) { cm.Name = "demo-trust-0000000000000000" }, true},
		"its label is gone":               {func(cm *corev1.ConfigMap) { delete(cm.Labels, metadata.LabelCluster) }, false},
		"it belongs to something else":    {func(cm *corev1.ConfigMap) { cm.OwnerReferences[0].UID = "uid-x" }, false},
	} {
		objects := kept.Objects(func(obj client.Object) client.Object {
			if cm, ok := obj.(*corev1.ConfigMap); ok {
				tc.change(cm)
			}
			return obj
		})
		got := observedTLS(t, kept.Cluster, objects)
		if len(got.Trusts) != 0 || got.Usable() || got.Trust != name {
			t.Errorf("%s: the trusts are %v, usable %t; want none, and %s to be published", what, got.Trusts, got.Usable(), name)
		}
		if damaged := len(got.Damaged) == 1; damaged != tc.damaged {
			t.Errorf("%s: damaged ones are %v", what, got.Damaged)
		}
	}
}
