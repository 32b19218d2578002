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
	free := func(services int64) func(*state.Cluster) {
		return func(c *state.Cluster) {
			c.ServiceQuotas = []state.ServiceQuota{{Name: "ample", Free: 491}, {Name: "few", Free: services}}
		}
	}
	quota := free(20)
	existing := func(c *state.Cluster) { c.PeerAddresses = map[int]string{0: "a", 1: "b", 2: "c", 3: "d"} }
	flag := func(value v1alpha1.PeerAddresses) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { c.DefaultPeerAddresses = value })
	}
	stable := func(c *state.Cluster) { c.Object.Spec.PeerAddresses = new(v1alpha1.PeerAddressesStable) }
	spec := func(change func(*v1alpha1.EtcdClusterSpec)) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) { change(&c.Object.Spec) })
	}
	scenarios{
		"one for each member and a spare": {cluster: statetest.Formed(3), ensures: slots(0, 1, 2, 3)},
		"a single member has no peers":    {cluster: statetest.Formed(1), ensures: slots()},
		"turned off": {ensures: slots(), cluster: spec(func(s *v1alpha1.EtcdClusterSpec) {
			s.PeerAddresses = new(v1alpha1.PeerAddressesPodsOnly)
		})},
		"an alias has one of their names": {
			ensures: slots(), cluster: spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{"demo-3-peer"}}
			}),
		},
		"they begin if they leave 50":     {cluster: statetest.Formed(3).With(free(54)), ensures: slots(0, 1, 2, 3)},
		"and not if they leave 49":        {cluster: statetest.Formed(3).With(free(53)), ensures: slots()},
		"they stay while 25 are free":     {cluster: statetest.Formed(3).With(existing).With(free(25)), ensures: slots(0, 1, 2, 3)},
		"and go at 24":                    {cluster: statetest.Formed(3).With(existing).With(free(24)), ensures: slots()},
		"they take none of a small quota": {cluster: statetest.Formed(3).With(quota), ensures: slots()},
		"not for the flag either":         {cluster: flag(v1alpha1.PeerAddressesStable).With(quota), ensures: slots()},
		"unless the spec asks":            {cluster: statetest.Formed(3).With(quota).With(stable), ensures: slots(0, 1, 2, 3)},
		"the flag turns them off":         {cluster: flag(v1alpha1.PeerAddressesPodsOnly).With(quota), ensures: slots()},
		"the spec overrides the flag":     {cluster: flag(v1alpha1.PeerAddressesPodsOnly).With(stable), ensures: slots(0, 1, 2, 3)},
	}.run(t)
}
