package sim

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestPlaceholder_StatusNamesTheQuota(t *testing.T) {
	const (
		quota  = "compute-resources-of-the-payments-team-in-production"
		answer = "exceeded quota: " + quota + ", requested: limits.cpu=500m,limits.memory=512Mi,requests.cpu=100m,requests.memory=512Mi, " +
			"used: limits.cpu=1500m,limits.memory=1536Mi,requests.cpu=300m,requests.memory=1536Mi, " +
			"limited: limits.cpu=1500m,limits.memory=1536Mi,requests.cpu=300m,requests.memory=1536Mi"
	)
	for name, row := range map[string]struct {
		zones      string
		spec       specEdit
		cause      func(*nodePool)
		conditions []string
	}{
		"a repair": {"abc", requireZones, nodeHangs, []string{v1alpha1.ConditionReady, v1alpha1.ConditionActionRequired}},
		// ActionRequired reports the voter's failed attempt first.
		"a rollout": {"aa", defaultPlacement, func(p *nodePool) { p.edit(requireNodes) }, []string{v1alpha1.ConditionReady}},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal(row.zones), 3, row.spec)
			forbid(p.advised, answer, isPlaceholder)
			row.cause(p)
			p.wait(40 * time.Minute)
			for _, condition := range row.conditions {
				got := meta.FindStatusCondition(p.cluster().Status.Conditions, condition).Message
				if !strings.Contains(got, "ResourceQuota "+quota) || strings.Contains(got, "used") {
					t.Errorf("%s says %q, want the quota's name without its usage", condition, got)
				}
			}
		})
	}
}
