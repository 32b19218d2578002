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
	quota := func(used, hard int64, exist bool) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) {
			if c.ServiceQuotas = []state.Quota{{Name: "few", Used: used, Hard: hard}}; exist {
				c.PeerAddresses = map[int]string{0: "a", 1: "b", 2: "c", 3: "d"}
			}
		})
	}
	spec := func(change func(*v1alpha1.EtcdClusterSpec)) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { change(&c.Object.Spec) })
	}
	tight := []string{"AsSpecified: ResourceQuota few"}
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
		"they leave half of a quota":     {cluster: quota(6, 20, false), ensures: slots(0, 1, 2, 3)},
		"they would leave less":          {cluster: quota(7, 20, false), ensures: slots(), pending: tight},
		"they stay while a quarter does": {cluster: quota(15, 20, true), ensures: slots(0, 1, 2, 3)},
		"they give the quota back":       {cluster: quota(16, 20, true), ensures: slots(), pending: tight},
	}.run(t)
}
