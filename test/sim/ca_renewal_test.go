package sim

import (
	"bytes"
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

func extendByAYear(ca *x509.Certificate) { ca.NotAfter = ca.NotAfter.AddDate(1, 0, 0) }

// awaitCA waits until the cluster is Ready with the issuer's client CA alone, and reports whether that took a rotation.
func (i issuer) awaitCA() (rotated bool) {
	i.w.await("the new CA", func() bool {
		rotated = rotated || len(existing[*corev1.Secret](i.w, "demo-client-ca").Data["next.crt"]) > 0
		for _, pod := range view[*corev1.Pod](i.w.store) {
			if existing[*corev1.ConfigMap](i.w, member.MountedTrust(pod)).Data[certs.KeyClientTrust] != string(i.CAs[state.ClientSide].Cert) {
				return false
			}
		}
		return true
	})
	i.w.rest()
	return rotated
}

func TestCARenewal_SameKeyNeedsNoRotation(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	scale(w.world, 3)
	i.Cluster = w.cluster()
	i.issue()
	w.rest()
	members, pods := len(view[*corev1.Pod](w.store)), map[types.UID]bool{}
	w.always(func() {
		for _, pod := range view[*corev1.Pod](w.store) {
			pods[pod.UID] = true
		}
	})
	i.CAs[state.ClientSide] = pkitest.Renewed(t, i.CAs[state.ClientSide], extendByAYear)
	server := i.Issue(state.ServerCertificate, w.now)
	i.put(state.ServerCertificate, server)
	w.await("the new server certificate", func() bool {
		return bytes.Equal(existing[*corev1.Secret](w, "demo-server-tls").Data[corev1.TLSCertKey], server.Cert)
	})
	w.wait(time.Minute)
	if w.rest(); len(pods) != members {
		t.Errorf("%d members had %d Pods before all Secrets had the renewed CA", members, len(pods))
	}
	i.issue(state.ClientCertificate)
	if rotated := i.awaitCA(); rotated || len(pods) != 2*members {
		t.Errorf("rotated: %t, and %d members had %d Pods; want no rotation and one restart each", rotated, members, len(pods))
	}
}

func TestCARenewal_NamedSerialIsRotated(t *testing.T) {
	for name, tt := range map[string]struct{ namedBefore, namedAfter, newSerial, rotated bool }{
		"both certificates name it":      {true, true, true, true},
		"only the old one does":          {true, false, true, true},
		"only the new one does":          {false, true, true, true},
		"none does":                      {false, false, true, false},
		"the CA keeps its serial number": {true, true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			w, i := issuedBy(t, v1alpha1.TLSSecrets)
			issue := func(named bool) {
				server := i.Issue(state.ServerCertificate, w.now)
				if named {
					server = pkitest.NamingSerial(t, i.CAs[state.ClientSide], server)
				}
				i.put(state.ServerCertificate, server)
				i.issue(state.ClientCertificate)
			}
			i.issue()
			issue(tt.namedBefore)
			w.rest()
			i.CAs[state.ClientSide] = pkitest.Renewed(t, i.CAs[state.ClientSide], func(ca *x509.Certificate) {
				extendByAYear(ca)
				if tt.newSerial {
					ca.SerialNumber = big.NewInt(4711)
				}
			})
			issue(tt.namedAfter)
			if rotated := i.awaitCA(); rotated != tt.rotated {
				t.Errorf("rotated: %t, want %t", rotated, tt.rotated)
			}
		})
	}
}

func TestCARenewal_ExpiredCAIsRotated(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	i.CAs[state.ClientSide] = pkitest.Root(t, "short", w.now.Add(-time.Hour), 24*time.Hour)
	scale(w.world, 3)
	i.Cluster = w.cluster()
	i.issue()
	w.rest()
	w.sleepUntil(w.now.Add(24 * time.Hour))
	i.CAs[state.ClientSide] = pkitest.Renewed(t, i.CAs[state.ClientSide], extendByAYear)
	i.issue(state.ServerCertificate, state.ClientCertificate)
	if !i.awaitCA() {
		t.Error("the members were assumed to accept certificates of a CA that has expired for them")
	}
}

func TestAdvice_SecretsHaveDifferentCAs(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	scale(w.world, 3)
	i.Cluster = w.cluster()
	i.issue()
	w.rest()
	i.CAs[state.ClientSide] = pkitest.CA(t, "next", w.now)
	i.issue(state.ServerCertificate)
	w.follow(advice.Follows(t, reasons.UpdateSources), func(text string) {
		w.store.put(i.Source(w.named(text, "in the Secrets "), i.Issue(state.ClientCertificate, w.now), i.CAs[state.ClientSide]))
	})
}

func TestCARenewal_ExpiresBeforeMembersRestart(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	i.CAs[state.ClientSide] = pkitest.Root(t, "short", w.now.Add(-time.Hour), 24*time.Hour)
	i.issue()
	w.rest()
	i.CAs[state.ClientSide] = pkitest.Renewed(t, i.CAs[state.ClientSide], extendByAYear)
	i.issue(state.ServerCertificate, state.ClientCertificate)
	w.await("the renewal", func() bool {
		return bytes.Equal(existing[*corev1.Secret](w, "demo-client-tls").Data["ca.crt"], i.CAs[state.ClientSide].Cert)
	})
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	w.sleepUntil(w.now.Add(24 * time.Hour))
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
	i.awaitCA()
}

func TestCARenewal_ClientsMustReload(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.ClientGrace = &metav1.Duration{Duration: time.Hour} })
	i.issue()
	w.rest()
	expiry := certs.CAOf(pkitest.Bundle(t, i.CAs[state.ClientSide])).NotAfter.UTC().Format(time.RFC3339)
	renew := func() {
		i.CAs[state.ClientSide] = pkitest.Renewed(t, i.CAs[state.ClientSide], extendByAYear)
		i.issue(state.ServerCertificate, state.ClientCertificate)
		if i.awaitCA(); !says(w.requiredAction(), expiry) || w.cluster().Status.TLS.ClientsMustLoad == nil {
			t.Fatalf("clients are not asked to reload before %s:\n%s", expiry, describeStatus(w.cluster()))
		}
	}
	renew()
	w.sleepUntil(w.now.Add(time.Hour))
	if w.rest(); w.requiredAction() != "" {
		t.Errorf("action is required after the grace period: %s", w.requiredAction())
	}
	w.shows("lose access at " + expiry)

	renew() // a client may still have the first certificate
	w.annotate(v1alpha1.AnnotationClientsLoaded, *w.cluster().Status.TLS.ClientsMustLoad)
	if w.rest(); says(describeStatus(w.cluster()), "lose access") {
		t.Errorf("the confirmation is ignored:\n%s", describeStatus(w.cluster()))
	}
}
