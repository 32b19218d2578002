//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
)

// The source has an operator of its own, which must leave the fence alone, also after a restart of its members.
func TestAdopt_AnotherQuorateCluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.create("old", spec(1))
	source := old.ready()
	kept := old.fill()
	asks := func(c *cluster, reason string) *v1alpha1.EtcdCluster {
		t.Helper()
		obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reason)
		t.Logf("%s: %s", reason, obj.Status.Conditions[0].Message)
		return obj
	}
	manifest := spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Adopt = &v1alpha1.AdoptSpec{
			Endpoints:    []string{metadata.ClientServiceURL(source)},
			ClientSecret: &v1alpha1.AdoptSecret{Name: certs.ClientSecretName(source.Name)},
			TakeOver:     source.Status.ClusterID, MaxPause: &metav1.Duration{Duration: 5 * time.Minute},
		}
	})
	c := w.create("demo", manifest)
	asks(c, v1alpha1.ReasonStopSource)
	cancel := advice.Follows(t, reasons.Fenced.Action)
	cancel.Asked(asks(old, v1alpha1.ReasonFenced))

	// Without the consent, the source continues. The next copy has what was written since.
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.TakeOver = nil })
	asks(c, v1alpha1.ReasonTakeOverReady)
	cancel.Resolved(old.ready())
	later := old.fill()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.TakeOver = source.Status.ClusterID })
	asks(c, v1alpha1.ReasonStopSource)
	old.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })
	moved := c.ready()
	for _, h := range moved.Status.Recent {
		t.Log(h.Time.Format(time.TimeOnly), h.Reason, h.Message)
	}
	c.holds(kept)
	c.holds(later)

	// The manifest stays in Git, and is applied again.
	newest := c.fill()
	c.delete()
	w.kubectl("wait", "--for=delete", "etcdclusters.quorate.dev/demo", "pod/demo-0", fmt.Sprint("--timeout=", settle))
	old.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil })
	c.createAgain(manifest)
	asks(c, v1alpha1.ReasonSourceRunning)
	asks(old, v1alpha1.ReasonFenced)
	c.ready()
	c.sameCluster(moved)
	c.holds(newest)
}
