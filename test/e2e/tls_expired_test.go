//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

// It stops the operator that all tests share, so it does not run in parallel.
func TestTLS_MembersDownWithExpiredCertificatesRecover(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	w.ctx = ctx
	short := certificateLifetime(2 * time.Minute)
	leaves := w.create("leaves", spec(3, withTLS(short)))
	// With a grace period for clients, such short-lived CAs would always be in a rotation.
	cas := w.create("cas", spec(3, withTLS(short, caLifetime(5*time.Minute), clientGrace(0))))
	withLeaves, withCAs := leaves.beforeExpiry(), cas.beforeExpiry()

	w.stopOperator()
	leaves.expired(leaves.certificateSecrets()...)
	cas.expired(cas.secretNames()...)
	leaves.killAll()
	cas.killAll()
	leaves.isUnavailable()
	cas.isUnavailable()

	start := time.Now()
	w.must(w.StartOperator(w.ctx))
	for c, before := range map[*cluster]expiring{leaves: withLeaves, cas: withCAs} {
		c.certificatesValid()
		t.Logf("%s is Ready %s after the start of the operator", c.key.Name, time.Since(start).Round(time.Second))
		c.sameMembers(before.ids)
		c.holds(before.data)
		c.holds(c.fill())
	}
	leaves.sameCA(withLeaves.credentials, state.PeerSide)
	leaves.sameCA(withLeaves.credentials, state.ClientSide)
	cas.rotated(withCAs.credentials)
}

// Without the CA keys or a certificate that members accept, the operator cannot authenticate, and no member could
// restart. So new CAs sign immediately, which costs a few seconds of downtime.
func TestTLS_AllSecretsDeletedWhileOperatorIsDown(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, withTLS(clientGrace(0))))
	c.ready()
	ids, old := c.ids(), c.credentials()
	writing := c.write()

	w.stopOperator()
	c.kubectl("delete", "secret", "--all")
	w.must(w.StartOperator(w.ctx))
	c.kubectl("wait", "--for=create", "--timeout=2m", "secret/demo-peer-ca")
	c.kubectl("wait", "--for=create", "--timeout=2m", "secret/demo-client-ca")
	c.rotated(old)
	c.certificatesValid()

	writing.nothingLost()
	writing.gapAtMost(time.Minute)
	c.sameMembers(ids)
	c.holds(c.fill())
}

// expiring is the state of a cluster before its certificates expired.
type expiring struct {
	data        data
	ids         map[string]uint64
	credentials credentials
}

func (c *cluster) beforeExpiry() expiring {
	c.t.Helper()
	c.certificatesValid()
	return expiring{c.fill(), c.ids(), c.credentials()}
}

// stopOperator stops the operator until the test ends.
func (w *world) stopOperator() {
	w.t.Helper()
	w.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := w.StartOperator(ctx); err != nil {
			w.t.Errorf("start the operator again: %v", err)
		}
	})
	w.must(w.ScaleOperator(w.ctx, 0))
}

func caLifetime(d time.Duration) func(*v1alpha1.TLSSpec) {
	return func(s *v1alpha1.TLSSpec) { s.CALifetime = &metav1.Duration{Duration: d} }
}

// expired waits until the certificates in the Secrets have expired.
func (c *cluster) expired(secrets ...string) {
	c.t.Helper()
	const long = 6 * time.Minute // the longest of the lifetimes
	for _, name := range secrets {
		certificate, err := pki.ParseCertificate(c.secret(name).Data[corev1.TLSCertKey])
		c.must(err)
		c.eventually("waiting until the certificate in Secret "+name+" has expired", long, func(context.Context) string {
			if left := time.Until(certificate.NotAfter); left > 0 {
				return fmt.Sprintf("it is valid for another %s", left.Round(time.Second))
			}
			return ""
		})
	}
}

// killAll kills all members of the cluster, whose containers start again.
func (c *cluster) killAll() {
	c.t.Helper()
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	for i := range pods {
		c.must(framework.KillEtcd(&pods[i]))
	}
	for i := range pods {
		c.restarted(&pods[i])
	}
}

// isUnavailable checks that no member has a quorum, so that no Pod is ready.
func (c *cluster) isUnavailable() {
	c.t.Helper()
	c.eventually("waiting until no member is ready", settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		if err != nil {
			return err.Error()
		}
		for i := range pods {
			if framework.PodReady(&pods[i]) {
				return pods[i].Name + " is ready"
			}
		}
		return ""
	})
}
