package status

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestCertificatesValid(t *testing.T) {
	const lifetime = 365 * 24 * time.Hour
	shorter := func(b *statetest.Builder) *statetest.Builder {
		return b.TLSSpec(func(s *v1alpha1.TLSSpec) { s.CALifetime = &metav1.Duration{Duration: time.Hour} }).
			Record(state.PeerSide, func(a *state.CAState) { a.Signer = b.CA("peer 1") })
	}
	tests := map[string]struct {
		cluster *statetest.Builder
		outside reasons.Problems
		want    string
		parts   []string
	}{
		"at rest": {statetest.Formed(3).TLS(), nil, "True CertificatesValid", []string{"all certificates are valid"}},
		"at rest while something else is pending": {
			statetest.Formed(3).TLS().With(replacementAsked), nil, "True CertificatesValid", []string{"all certificates are valid"},
		},
		"external certificates": {
			statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets), nil, "True CertificatesValid", nil,
		},
		"a new cluster lists the missing certificates": {
			statetest.Fresh().TLS(), nil, "False CertificateProblem",
			[]string{"not issued yet: Secret demo-peer-tls, Secret demo-server-tls, Secret demo-client-tls, Secret demo-operator-tls"},
		},
		"a damaged certificate is reported with the cause": {
			statetest.Formed(3).TLS().DamageCertificate(state.ServerCertificate, "lacks the key tls.key"), nil,
			"False CertificateProblem", []string{"Secret demo-server-tls lacks the key tls.key"},
		},
		"a certificate that belongs to something else": {
			statetest.Formed(3).TLS().DamageCertificate(state.PeerCertificate, certs.BelongsToOther), nil,
			"False CertificateProblem", []string{"Secret demo-peer-tls belongs to something else"},
		},
		"an unusable external Secret is reported with its key, although the previous certificate is valid": {
			statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets).
				ExternalProblem(state.PeerCertificate, "Secret my-peer: lacks the key tls.key"), nil,
			"False CertificateProblem", []string{"Secret my-peer: lacks the key tls.key", "The previous certificate remains in use until"},
		},
		"an expired certificate": {
			statetest.Formed(3).TLS().Later(lifetime), nil, "False CertificateExpired",
			[]string{"Secret demo-peer-tls (2027-11-21T12:00:00Z)", "Secret demo-operator-tls (2027-11-21T12:00:00Z)"},
		},
		"an expired CA": {
			shorter(statetest.Formed(3).TLS()).Later(time.Hour), nil, "False CertificateExpired",
			[]string{"the peer CA (2026-11-21T13:00:00Z)"},
		},
		"certificates issued while the clock was ahead": {
			statetest.Formed(3).TLS().Later(-lifetime), nil, "False CertificateProblem",
			[]string{"not valid yet, because the clock of the operator", "Secret demo-peer-tls (2026-11-21T"},
		},
		"everything is still valid just before expiry": {
			shorter(statetest.Formed(3).TLS()).Later(time.Hour - time.Second), nil, "True RotatingCA", nil,
		},
		"renewed certificates that are not served yet": {
			statetest.Formed(3).TLS().Issue(state.PeerCertificate), nil, "True CertificateRenewing",
			[]string{"members are loading renewed certificates: demo-0, demo-1, demo-2"},
		},
		"a rotation": {
			rotating(), nil, "True RotatingCA", []string{"the client CA is being rotated", oldCertificatesWork},
		},
		"unrelated failures are ignored": {
			statetest.Formed(3).TLS(),
			reasons.Problems{reasons.Wait(v1alpha1.ReasonActionFailed, "create Pod: forbidden")},
			"True CertificatesValid", nil,
		},
		"a problem reported by the API server": {
			statetest.Formed(3).TLS(),
			reasons.Problems{reasons.Wait(v1alpha1.ReasonCertificateProblem, "Secret x: lacks y")},
			"False CertificateProblem", []string{"Secret x: lacks y"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := test.cluster.Build()
			s := Of(c, plan.Next(c), test.outside).Status
			cond := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionCertificatesValid)
			if cond == nil {
				t.Fatal("the CertificatesValid condition is missing")
			}
			if got := string(cond.Status) + " " + cond.Reason; got != test.want {
				t.Errorf("CertificatesValid is %s: %s\nwant %s", got, cond.Message, test.want)
			}
			for _, part := range test.parts {
				if !strings.Contains(cond.Message, part) {
					t.Errorf("the message lacks %q: %s", part, cond.Message)
				}
			}
			if cond.ObservedGeneration != c.Object.Generation {
				t.Errorf("observedGeneration is %d, want %d", cond.ObservedGeneration, c.Object.Generation)
			}
		})
	}
}

// rotating is in a client CA rotation: all members trust the next CA, and clients are given time to load it.
func rotating() *statetest.Builder {
	b := statetest.Formed(3).TLS()
	b.BeginRotation(state.ClientSide, b.CA("client 2")).PublishTrust().Load(0, 1, 2)
	return b.Bundle(state.ServerCertificate, state.ClientCertificate, state.OperatorCertificate)
}

func TestTLSStatus(t *testing.T) {
	c := rotating().Build()
	d := plan.Next(c)
	got := Of(c, d, nil).Status.TLS
	if got == nil || ptr.Deref(got.ClientSecret, "") != "demo-client-tls" {
		t.Fatalf("status.tls is %+v", got)
	}
	client := c.TLS.Certificates[state.ClientCertificate]
	if want := certs.ClientsLoad(client.Bundle, client.Issuer); ptr.Deref(got.ClientsMustLoad, "") != want {
		t.Errorf("clients must load %q, want %q", ptr.Deref(got.ClientsMustLoad, ""), want)
	}
	if cond := meta.FindStatusCondition(Of(c, d, nil).Status.Conditions, v1alpha1.ConditionProgressing); cond.Status != metav1.ConditionTrue ||
		cond.Reason != v1alpha1.ReasonRotatingCA || !strings.Contains(cond.Message, "quorate.dev/clients-loaded="+*got.ClientsMustLoad) {
		t.Errorf("Progressing is %s %s: %s", cond.Status, cond.Reason, cond.Message)
	}
	if cond := meta.FindStatusCondition(Of(c, d, nil).Status.Conditions, v1alpha1.ConditionReady); cond.Status != metav1.ConditionTrue {
		t.Errorf("a rotation that waits for clients makes Ready %s %s: %s", cond.Status, cond.Reason, cond.Message)
	}

	rest := Of(statetest.Formed(3).TLS().Build(), plan.Decision{}, nil).Status.TLS
	if rest.ClientsMustLoad != nil {
		t.Errorf("at rest clients must load %q", *rest.ClientsMustLoad)
	}
	older := statetest.Formed(3).TLS().Later(time.Hour).Issue(state.PeerCertificate)
	if at := Of(older.Build(), plan.Decision{}, nil).Status.TLS.CertificatesIssued; at == nil || !at.Time.Equal(statetest.Now) {
		t.Errorf("the oldest certificate was issued at %s, want %s", at, statetest.Now)
	}
	fresh := Of(statetest.Fresh().TLS().Build(), plan.Decision{}, nil).Status.TLS
	if fresh.CertificatesExpire != nil || fresh.CertificatesIssued != nil {
		t.Errorf("certificates that do not exist were issued at %s and expire at %s", fresh.CertificatesIssued,
			fresh.CertificatesExpire)
	}
}

func TestTLSStatus_EarliestExpiry(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*state.Cluster)
		want   time.Duration
	}{
		"all certificates expire together": {func(*state.Cluster) {}, 365 * 24 * time.Hour},
		"one certificate expires before the others": {func(c *state.Cluster) {
			cert := c.TLS.Certificates[state.OperatorCertificate]
			cert.NotAfter = c.Now.Add(time.Hour + 300*time.Millisecond)
			c.TLS.Certificates[state.OperatorCertificate] = cert
		}, time.Hour},
		"a CA expires before its certificates": {func(c *state.Cluster) {
			c.TLS.Peer.Signer.NotAfter = c.Now.Add(2 * time.Hour)
		}, 2 * time.Hour},
		"an unreadable certificate is ignored": {func(c *state.Cluster) {
			c.TLS.Certificates[state.OperatorCertificate] = state.Certificate{Problem: "lacks the key tls.key"}
		}, 365 * 24 * time.Hour},
	} {
		c := statetest.Formed(3).TLS().With(tc.change).Build()
		got := Of(c, plan.Decision{}, nil).Status.TLS.CertificatesExpire
		if got == nil || !got.Time.Equal(c.Now.Add(tc.want)) {
			t.Errorf("%s: certificatesExpire is %v, want %s", name, got, c.Now.Add(tc.want))
		}
	}
}

func TestTLSStatus_AbsentWithoutTLS(t *testing.T) {
	_, former := settled(statetest.Formed(3).TLS())
	_, s := settled(statetest.Formed(3).With(func(c *state.Cluster) { c.Object.Status = former }))
	if s.TLS != nil || meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionCertificatesValid) != nil {
		t.Errorf("got status.tls %+v and conditions %+v, want nothing about certificates", s.TLS, s.Conditions)
	}
	for _, url := range s.Endpoints {
		if !strings.HasPrefix(url, "http://") {
			t.Errorf("the endpoint is %s", url)
		}
	}
	_, s = settled(statetest.Formed(3).TLS())
	want := []string{"https://demo-0.default.svc:2379", "https://demo-1.default.svc:2379", "https://demo-2.default.svc:2379"}
	if diff := cmp.Diff(want, s.Endpoints); diff != "" {
		t.Errorf("endpoints with TLS (-want +got):\n%s", diff)
	}
}

func TestTLSStatus_HoldsNothingVolatile(t *testing.T) {
	for name, b := range map[string]func() *statetest.Builder{
		"at rest":                 func() *statetest.Builder { return statetest.Formed(3).TLS() },
		"external certificates":   func() *statetest.Builder { return statetest.Formed(3).TLS().From(v1alpha1.TLSCertManager) },
		"waiting for clients":     rotating,
		"waiting for the kubelet": func() *statetest.Builder { return statetest.Formed(3).TLS().Issue(state.ServerCertificate) },
		"a damaged external Secret": func() *statetest.Builder {
			return statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets).ExternalProblem(state.PeerCertificate, "Secret x: lacks the key y")
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, before := settled(b())
			_, after := settled(b().With(func(c *state.Cluster) { c.Object.Status = before }).Later(time.Minute))
			if !equality.Semantic.DeepEqual(before, after) {
				t.Errorf("the status changed although only volatile values did (-before +after):\n%s", cmp.Diff(before, after))
			}
		})
	}
}
