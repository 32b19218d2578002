package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestObjects_PeerAddresses(t *testing.T) {
	slots := func(slots ...int) []steps.Step { return []steps.Step{steps.ApplyPeerAddresses{Slots: slots}} }
	quota := func(c *state.Cluster) { c.ServiceQuotas = []string{"few"} }
	flag := func(value v1alpha1.PeerAddresses) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { c.DefaultPeerAddresses = value })
	}
	stable := func(c *state.Cluster) { c.Object.Spec.PeerAddresses = new(v1alpha1.PeerAddressesStable) }
	spec := func(change func(*v1alpha1.EtcdClusterSpec)) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { change(&c.Object.Spec) })
	}
	limited := []string{"AsSpecified: ResourceQuota few"}
	scenarios{
		"one for each member and a spare": {cluster: statetest.Formed(3), ensures: slots(0, 1, 2, 3)},
		"a single member has no peers":    {cluster: statetest.Formed(1), ensures: slots()},
		"turned off": {ensures: slots(), cluster: spec(func(s *v1alpha1.EtcdClusterSpec) {
			s.PeerAddresses = new(v1alpha1.PeerAddressesPodsOnly)
		})},
		"an alias has one of their names": {
			ensures: slots(), pending: []string{"AsSpecified: demo-3-peer"}, cluster: spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{"demo-3-peer"}}
			}),
		},
		"the quotas cannot be read": {
			ensures: slots(), pending: []string{"AsSpecified: ResourceQuotas"},
			cluster: statetest.Formed(3).With(func(c *state.Cluster) { c.QuotasUnknown = true }),
		},
		"they take none of a quota":   {cluster: statetest.Formed(3).With(quota), ensures: slots(), pending: limited},
		"not for the flag either":     {cluster: flag(v1alpha1.PeerAddressesStable).With(quota), ensures: slots(), pending: limited},
		"unless the spec asks":        {cluster: statetest.Formed(3).With(quota).With(stable), ensures: slots(0, 1, 2, 3)},
		"the flag turns them off":     {cluster: flag(v1alpha1.PeerAddressesPodsOnly).With(quota), ensures: slots()},
		"the spec overrides the flag": {cluster: flag(v1alpha1.PeerAddressesPodsOnly).With(stable), ensures: slots(0, 1, 2, 3)},
	}.run(t)
}
