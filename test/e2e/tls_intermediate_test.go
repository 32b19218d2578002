//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/framework"
)

// underIntermediates creates a single member with certificates from an intermediate CA, which members trust directly or
// through the root.
func (w *world) underIntermediates(ca pki.Pair, trusted []byte) *cluster {
	w.t.Helper()
	c := w.create("demo", spec(1, withTLS(mode(v1alpha1.TLSSecrets), clientGrace(0), func(s *v1alpha1.TLSSpec) {
		s.Secrets = &v1alpha1.SecretsTLS{Peer: peerSource, Server: serverSource, Client: clientSource}
	})))
	c.bringFrom(ca, trusted)
	c.certificatesValid()
	return c
}

// bringFrom supplies one-hour certificates from the CA, regardless of the CA's own lifetime.
func (c *cluster) bringFrom(ca pki.Pair, trusted []byte) {
	c.t.Helper()
	o := c.owner("any")
	for _, name := range []string{peerSource, serverSource, clientSource} {
		leaf := pkitest.Sign(c.t, ca, pkitest.Certificate(c.t, pkitest.Issue(c.t, o.ca(name), o.request(name), time.Now())))
		c.bring(name, map[string][]byte{
			"ca.crt": trusted, corev1.TLSCertKey: slices.Concat(leaf.Cert, ca.Cert), corev1.TLSPrivateKeyKey: leaf.Key,
		}, nil)
	}
	c.taken(peerSource, serverSource, clientSource)
}

func TestIntermediateCA_ExpiryReportedInAdvance(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	root := pkitest.Root(t, "root", time.Now(), 24*time.Hour)
	intermediate := func(lives time.Duration) pki.Pair {
		return pkitest.Intermediate(t, root, "for "+lives.String(), time.Now(), lives)
	}
	c := w.underIntermediates(intermediate(2*time.Hour), root.Cert)
	processes := c.processes()

	short := intermediate(2 * time.Minute)
	end := pkitest.Certificate(t, short).NotAfter
	c.bringFrom(short, root.Cert)
	obj := c.await("waiting until the status has the expiry of the intermediate CA", func(obj *v1alpha1.EtcdCluster) string {
		if s := obj.Status.TLS; s == nil || s.CertificatesExpire == nil || !s.CertificatesExpire.Time.Equal(end) {
			return fmt.Sprintf("want %s: %+v", end, s)
		}
		return ""
	})
	url, token := "https://"+w.operatorAddress(metricsPort)+"/metrics", w.metricsReader("reader")
	series := fmt.Sprintf("quorate_certificate_expiry_timestamp_seconds{certificate=\"peer\",name=\"demo\",namespace=%q} %s\n",
		obj.Namespace, strconv.FormatFloat(float64(end.Unix()), 'g', -1, 64))
	w.eventually("waiting for the metric", settle, func(context.Context) string { return w.lacksSeries(url, token, series) })
	renew := advice.Follows(t, reasons.ReplaceCertificate)
	obj = c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "CertificateExpiring")
	renew.Asked(obj)
	if deadline := obj.Status.Waits[0].Deadline; deadline == nil || !deadline.Time.Equal(end) {
		t.Errorf("the deadline is %v, want the expiry at %s", deadline, end)
	}
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonCertificateExpired)
	c.condition(v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, v1alpha1.ReasonCertificateExpired)

	c.bringFrom(intermediate(2*time.Hour), root.Cert)
	c.resolves(renew)
	c.certificatesValid()
	c.sameProcesses(processes)
}

func TestIntermediateCA_TrustedAloneRejectsSiblings(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	root := pkitest.Root(t, "root", time.Now(), 24*time.Hour)
	ours := pkitest.Intermediate(t, root, "ours", time.Now(), time.Hour)
	sibling := pkitest.Intermediate(t, root, "sibling", time.Now(), time.Hour)
	c := w.underIntermediates(ours, ours.Cert)

	of := func(ca pki.Pair) framework.Identity {
		leaf := pkitest.Leaf(t, ca, time.Now())
		id, err := framework.IdentityOf(pki.Pair{Cert: slices.Concat(leaf.Cert, ca.Cert), Key: leaf.Key})
		w.must(err)
		return id
	}
	address, host := c.address("demo-0", metadata.ClientPort)
	if err := of(ours).Use(t.Context(), address, host, "/who/ours"); err != nil {
		t.Errorf("a client of the CA in ca.crt: %v", err)
	}
	for _, port := range []int{metadata.ClientPort, metadata.PeerPort} {
		c.turnedAway(t, port, map[string]framework.Identity{fmt.Sprintf("a sibling's client at port %d", port): of(sibling)})
	}
}
