//go:build e2e

package e2e

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestJourney_TLSAcceptsOnlyOwnCAs(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	neighbour := newWorld(t).create("demo", spec(1)) // the same name in another namespace
	c.ready()
	neighbour.ready()

	t.Run("clients", func(t *testing.T) { onlyClientsGetIn(t, c, neighbour) })
	t.Run("members", func(t *testing.T) { onlyMembersGetIn(t, c, neighbour) })
	t.Run("plain text", func(t *testing.T) { plainTextIsTurnedAway(t, c) })
	t.Run("the port for metrics holds no data", func(t *testing.T) { metricsHoldNoData(t, c) })
	c.ready()
}

func TestJourney_RenewalAndCARotationWithoutDowntime(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, withTLS(clientGrace(24*time.Hour))))
	c.ready()
	l := c.load()
	stops := c.stops()

	processes, before := c.processes(), c.fingerprints()
	c.kubectl("annotate", "etcd", c.key.Name, v1alpha1.AnnotationRenewCertificates+"="+time.Now().UTC().Format(time.RFC3339))
	c.renewed(before)
	c.served()
	c.certificatesValid()
	c.sameProcesses(processes)

	old := c.credentials()
	start := time.Now()
	c.edit(withTLS(caRotation("once")))
	c.pending("these Pods do not trust the new CA yet")
	first := c.mustLoad("")
	t.Logf("all members trust both CAs after %s", time.Since(start).Round(time.Second))
	c.trusts(2)
	c.waitsFor(first)
	c.sameCA(old, state.ClientSide)
	c.getsIn(old.client)

	start = time.Now()
	c.acknowledge(first)
	second := c.mustLoad(first)
	t.Logf("certificates of the new CA are served after %s", time.Since(start).Round(time.Second))
	c.served()
	c.getsIn(old.client)
	c.waitsFor(second)
	c.getsIn(c.identity(state.ClientCertificate))

	start = time.Now()
	c.acknowledge(second)
	c.rotated(old)
	t.Logf("only the new CAs are trusted after %s", time.Since(start).Round(time.Second))
	l.continues()
	l.unnoticed()
	l.gapAtMost(tolerable)
	c.rolled(stops, 2)
	c.shutOut(old)
}
