package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	toLoad = "it must load the new CA bundle"
)

func restarted(slot int) steps.Step {
	return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: toLoad}
}

// outdated is a cluster in which the next peer CA is published, and no member has loaded it.
func outdated(b *statetest.Builder) *statetest.Builder {
	return b.BeginRotation(state.PeerSide, b.CA("next")).PublishTrust().Bundle(state.CertificateNames()...)
}

func TestRollout_Restart_OneAtATime(t *testing.T) {
	three := func() *statetest.Builder { return outdated(formed(3)) }
	ready := func() *statetest.Builder { return three().PDB(3) }
	id := formed(3).ID
	node := func(name string, n state.Node) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Nodes[name] = n }
	}
	scenarios{
		"first the PDB is raised": {
			cluster: three(), ensures: []steps.Step{budget(3)},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{"RotatingCA of demo-2: minAvailable 3", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"then the highest slot restarts": {
			cluster: ready(), step: restarted(2), blocked: []string{"RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"then it is waited for": {
			cluster: ready().Terminate(2), ensures: []steps.Step{budget(3)},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{"StartingMember: demo-2", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"then it starts, to trust what is wanted now": {
			cluster: ready().NoPod(2), step: start(secured(resumed(3, 2), three())),
			pending: []string{"RotatingCA: peer | demo-0, demo-1"},
			blocked: []string{"RotatingCA of demo-1: demo-2", "RotatingCA of demo-1: demo-0"},
		},
		"then it has to become healthy": {
			cluster: ready().Load(2).Crash(2), pending: []string{"RotatingCA: peer | demo-0, demo-1"},
			blocked: []string{"StartingMember: demo-2", "RotatingCA of demo-1: demo-2", "RotatingCA of demo-1: demo-0"},
		},
		"then it has to become ready for clients": {
			cluster: ready().Load(2).Member(2, func(m *state.Member) { m.Pod.Ready = false }),
			pending: []string{"RotatingCA: peer | demo-0, demo-1"},
			blocked: []string{"StartingMember: demo-2", "RotatingCA of demo-1: demo-2", "RotatingCA of demo-1: demo-0"},
		},
		"then the next one restarts": {
			cluster: ready().Load(2), step: restarted(1), blocked: []string{"RotatingCA of demo-1: demo-0"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1"},
		},
		"the leader comes last, and transfers leadership first": {
			cluster: ready().Load(1, 2), blocked: []string{"RotatingCA of demo-0"}, pending: []string{"RotatingCA: peer | demo-0"},
			step: steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: id(0), ToID: id(1)},
		},
		"the transfer goes to a ready member, without waiting for the previous one to be ready": {
			cluster: ready().Load(1, 2).Member(1, func(m *state.Member) { m.Pod.Ready = false }),
			pending: []string{"RotatingCA: peer | demo-0"},
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-0: demo-1", "RotatingCA of demo-0"},
			step:    steps.MoveLeader{From: memberAt(0), To: memberAt(2), FromID: id(0), ToID: id(2)},
		},
		"the transfer waits until the previous member serves": {
			cluster: ready().Load(1, 2).Crash(1), pending: []string{"RotatingCA: peer | demo-0"},
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-0: demo-1", "RotatingCA of demo-0"},
		},
		"the former leader restarts once another leads": {
			cluster: ready().Load(1, 2).Leader(1), step: restarted(0), blocked: []string{"RotatingCA of demo-0"},
			pending: []string{"RotatingCA: peer | demo-0"},
		},
		"an unhealthy member comes first": {
			cluster: ready().Unreachable(1), step: restarted(1),
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"none while another member's Pod is terminating": {
			cluster: ready().Terminate(0), pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{"StartingMember: demo-0", "RotatingCA of demo-0: demo-1, demo-2"},
		},
		"a Pod that does not run is recreated at once": {
			cluster: ready().Crash(1), pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			step: steps.DeletePod{Name: memberAt(1), UID: podUID(1),
				Why: "it must load the new CA bundle"},
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
		},
		"none before what it is to load is published": {
			cluster: ready().LoseTrusts(), ensures: []steps.Step{steps.PublishTrust{Name: three().Build().TLS.Trust}},
			blocked: []string{"RotatingCA of demo-2", "RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"none whose PVC is being deleted: only its Pod keeps it": {
			cluster: outdated(formed(5)).Replicas(3).PDB(5).Member(4, func(m *state.Member) { m.Volume.Terminating = true }),
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"}, step: retire(formed(5), 4),
			blocked: []string{"MovingMember of demo-4: demo-4-"},
		},
		"none whose node is not ready": {
			cluster: ready().With(node("node-2", state.Node{})), pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{"RotatingCA of demo-2: node-2", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"none whose node was deleted, even with manual repair": {
			cluster: ready().Spec(manual).With(func(c *state.Cluster) { delete(c.Nodes, "node-2") }).
				Member(2, func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true} }), pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{
				"MemberLost with action: demo-2", "RotatingCA of demo-2: node-2",
				"RotatingCA of demo-2: demo-0, demo-1",
			},
		},
		"none that the others would not accept": {
			cluster: formed(3).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
				PublishTrust().Issue(state.PeerCertificate).Serve(0, 1, 2).PDB(3).
				With(func(c *state.Cluster) { c.TLS.Peer.Previous.NotAfter = statetest.Now }),
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{"RotatingCA of demo-2: demo-0", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"of two members only after a third": {
			cluster: outdated(statetest.Formed(2).Replicas(3).TLS()).PDB(2), step: secureLearner(2),
			pending: []string{"RotatingCA: peer | demo-0, demo-1"},
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1: demo-0"},
		},
		"of two members neither if one is surplus, which is removed first": {
			cluster: outdated(statetest.Formed(2).Replicas(1).TLS()).PDB(2), pending: []string{"RotatingCA: peer | demo-0, demo-1"},
			step:    retire(statetest.Formed(2).Replicas(1).TLS(), 1),
			blocked: []string{"RotatingCA of demo-1: demo-0"},
		},
		"a single member restarts": {
			cluster: outdated(formed(1)), step: restarted(0), blocked: []string{"RotatingCA of demo-0"},
			pending: []string{"RotatingCA: peer | demo-0"},
		},
		"a learner in flight comes first": {
			cluster: outdated(statetest.Formed(3).Replicas(5).Learner(3).Launch(3).TLS()).PDB(3),
			step: steps.DeletePod{Name: memberAt(3), UID: podUID(3),
				Why: "it must load the new CA bundle"},
			blocked: []string{"ScalingUp: demo-3", "RotatingCA of demo-2: demo-0, demo-1"}, pending: []string{"RotatingCA: demo-3"},
		},
		"none while no majority serves": {
			cluster: ready().NotServing(), blocked: []string{"QuorumLost", "RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"none of a paused cluster": {
			cluster: ready().Spec(pausing), absent: noCertificates,
			blocked: []string{"Paused: PodDisruptionBudget"},
		},
	}.run(t)
}

func secureLearner(slot int) steps.Step {
	return steps.AddLearner{Slot: slot, Name: memberAt(slot), PeerURL: metadata.PeerURL(formed(1).Build().Object, slot)}
}
