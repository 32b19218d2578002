package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestSettings_PullSecrets_PrivateOperatorImage(t *testing.T) {
	private := func() *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { c.OperatorPullSecrets = []string{"registry"} })
	}
	scenarios{
		"a cluster without one is warned": {
			cluster: private(),
			pending: []string{"AsSpecified: spec.image.pullSecrets"},
		},
		"a cluster with one is not": {cluster: private().With(func(c *state.Cluster) {
			c.Object.Spec.Image = &v1alpha1.ImageSpec{PullSecrets: []v1alpha1.PullSecret{{Name: "registry"}}}
			for _, m := range c.Members {
				m.Pod.Applied = member.Applied(c.Object, m.Pod.Version)
			}
		})},
	}.run(t)
}
