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
	// first1 is reported when demo-1 is next, because it is unhealthy.
	first1 = "RotatingCA: demo-1 will be restarted because " + toLoad + "; then demo-0, demo-2"
)

func restarted(slot int) steps.Step {
	return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: toLoad}
}

// outdated is a cluster in which the next peer CA is published, and no member has loaded it.
func outdated(b *statetest.Builder) *statetest.Builder {
	return b.BeginRotation(state.PeerSide, b.CA("next")).PublishTrust().Bundle(state.CertificateNames()...)
}

func TestRestart_OneAtATime(t *testing.T) {
	three := func() *statetest.Builder { return outdated(formed(3)()) }
	ready := func() *statetest.Builder { return three().PDB(3) }
	left := func(who string) string {
		return "RotatingCA: " + oneByOne("will be restarted", toLoad, who)
	}
	all, some := left("demo-0, demo-1, demo-2"), left("demo-0, demo-1")
	pending := []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-0, demo-1, demo-2"}
	two := []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-0, demo-1"}
	one := []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-0"}
	waits := func(slot, why string) string {
		return "RotatingCA: " + slot + " will be restarted because " + toLoad + ". " + why
	}
	id := formed(3)().ID
	node := func(name string, n state.Node) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Nodes[name] = n }
	}
	scenarios{
		"first the PDB is raised": {
			cluster: three(), ensures: []steps.Step{budget(3)}, pending: pending, blocked: []string{
				"RotatingCA: demo-2 will be restarted because " + toLoad + ". This continues once Kubernetes has observed minAvailable 3", all},
		},
		"then the highest slot restarts": {cluster: ready(), step: restarted(2), blocked: []string{all}, pending: pending},
		"then it is waited for": {
			cluster: ready().Terminate(2), ensures: []steps.Step{budget(3)}, pending: pending,
			blocked: []string{"StartingMember: demo-2 is stopping", all},
		},
		"then it starts, to trust what is wanted now": {
			cluster: ready().NoPod(2), step: start(secured(resumed(3, 2), three())), pending: two,
			blocked: []string{waits("demo-1", "demo-2 must be healthy and ready first"), some},
		},
		"then it has to become healthy": {
			cluster: ready().Load(2).Crash(2), pending: two,
			blocked: []string{"StartingMember: demo-2", waits("demo-1", "demo-2 must be healthy and ready first"), some},
		},
		"then it has to become ready for clients": {
			cluster: ready().Load(2).Member(2, func(m *state.Member) { m.Pod.Ready = false }), pending: two,
			blocked: []string{"StartingMember: demo-2", waits("demo-1", "demo-2 must be healthy and ready first"), some},
		},
		"then the next one restarts": {cluster: ready().Load(2), step: restarted(1), blocked: []string{some}, pending: two},
		"the leader comes last, and transfers leadership first": {
			cluster: ready().Load(1, 2), blocked: []string{left("demo-0")}, pending: one,
			step: steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: id(0), ToID: id(1)},
		},
		"the transfer goes to a ready member, without waiting for the previous one to be ready": {
			cluster: ready().Load(1, 2).Member(1, func(m *state.Member) { m.Pod.Ready = false }), pending: one,
			blocked: []string{"StartingMember: demo-1", waits("demo-0", "demo-1 must be healthy and ready first"), left("demo-0")},
			step:    steps.MoveLeader{From: memberAt(0), To: memberAt(2), FromID: id(0), ToID: id(2)},
		},
		"the transfer waits until the previous member serves": {
			cluster: ready().Load(1, 2).Crash(1), pending: one,
			blocked: []string{"StartingMember: demo-1", waits("demo-0", "demo-1 must be healthy and ready first"), left("demo-0")},
		},
		"the former leader restarts once another leads": {
			cluster: ready().Load(1, 2).Leader(1), step: restarted(0), blocked: []string{left("demo-0")}, pending: one,
		},
		"an unhealthy member comes first": {
			cluster: ready().Unreachable(1), step: restarted(1), blocked: []string{"StartingMember: demo-1", first1}, pending: pending,
		},
		"none while another member's Pod is terminating": {
			cluster: ready().Terminate(0), pending: pending, blocked: []string{"StartingMember: demo-0", "RotatingCA: demo-0 will be restarted because " + toLoad + "; then demo-1, demo-2"},
		},
		"a Pod that does not run is recreated at once": {
			cluster: ready().Crash(1), pending: pending, step: steps.DeletePod{Name: memberAt(1), UID: podUID(1),
				Why: "it must load the new CA bundle"},
			blocked: []string{"StartingMember: demo-1", first1},
		},
		"none before what it is to load is published": {
			cluster: ready().LoseTrusts(), ensures: []steps.Step{steps.PublishTrust{Name: three().Build().TLS.Trust}},
			blocked: []string{waits("demo-2", "It would not start again: its certificates are not ready yet"), all}, pending: pending,
		},
		"none whose PVC is being deleted: only its Pod keeps it": {
			cluster: outdated(formed(5)()).Replicas(3).PDB(5).Member(4, func(m *state.Member) { m.Volume.Terminating = true }),
			pending: []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-0, demo-1, demo-2 and"}, step: retire(formed(5)(), 4),
			blocked: []string{"MovingMember: demo-4 will be replaced by a new member because its PVC demo-4-"},
		},
		"none whose node is not ready": {
			cluster: ready().With(node("node-2", state.Node{})), pending: pending,
			blocked: []string{waits("demo-2", "It would not start again: its node node-2 is not ready"), all},
		},
		"none whose node was deleted, even with manual repair": {
			cluster: ready().Spec(manual).With(func(c *state.Cluster) { delete(c.Nodes, "node-2") }).
				Member(2, func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true} }), pending: pending,
			blocked: []string{"MemberLost: demo-2 will lose its data when its Pod stops: there is no node where",
				waits("demo-2", "It would not start again: its node node-2 no longer exists"), all},
		},
		"none that the others would not accept": {
			cluster: formed(3)().BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
				PublishTrust().Issue(state.PeerCertificate).Serve(0, 1, 2).PDB(3).
				With(func(c *state.Cluster) { c.TLS.Peer.Previous.NotAfter = statetest.Now }),
			pending: []string{"RotatingCA: these Pods do not trust the new CA yet: demo-0, demo-1, demo-2"},
			blocked: []string{waits("demo-2", "demo-0 would not accept it"), all},
		},
		"of two members only after a third": {
			cluster: outdated(statetest.Formed(2).Replicas(3).TLS()).PDB(2), step: secureLearner(2), pending: two,
			blocked: []string{waits("demo-1", "A voter must be added first"), some},
		},
		"of two members neither if one is surplus, which is removed first": {
			cluster: outdated(statetest.Formed(2).Replicas(1).TLS()).PDB(2), pending: two,
			step:    retire(statetest.Formed(2).Replicas(1).TLS(), 1),
			blocked: []string{some},
		},
		"a single member restarts": {
			cluster: outdated(formed(1)()), step: restarted(0), blocked: []string{left("demo-0")}, pending: one,
		},
		"a learner in flight comes first": {
			cluster: outdated(statetest.Formed(3).Replicas(5).Learner(3).Launch(3).TLS()).PDB(3),
			step: steps.DeletePod{Name: memberAt(3), UID: podUID(3),
				Why: "it must load the new CA bundle"},
			blocked: []string{"ScalingUp: learner demo-3", all}, pending: []string{"RotatingCA: demo-3"},
		},
		"none while no majority serves": {
			cluster: ready().NotServing(), blocked: []string{"QuorumLost: the cluster has no quorum", all}, pending: pending,
		},
		"none of a paused cluster": {
			cluster: ready().Spec(pausing), absent: noCertificates,
			blocked: []string{"Paused: PodDisruptionBudget"},
		},
	}.run(t)
}

func secureLearner(slot int) steps.Step {
	return steps.AddLearner{Slot: slot, Name: memberAt(slot), PeerURL: metadata.PeerURL(formed(1)().Build().Object, slot)}
}

func TestRestart_MembersTrustNoPublishedCertificate(t *testing.T) {
	stranded := func(voters int) *statetest.Builder {
		return formed(voters)().BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
			PublishTrust().Issue(state.PeerCertificate).Serve(0)
	}
	cutOff := func(slot int) steps.Step {
		return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: "it trusts none of the current certificates"}
	}
	unready := func(m *state.Member) { m.Pod.Ready = false }
	const lost, starting = "QuorumLost: the cluster has no quorum", "StartingMember: demo-0"
	pending := []string{"RotatingCA: the peer CA is being rotated: these still have certificates from the old CA: demo-1, demo-2", "CertificateRenewing: demo-1, demo-2"}
	client := func() *statetest.Builder {
		return formed(3)().BeginRotation(state.ClientSide, statetest.Fresh().CA("next")).SwitchCA(state.ClientSide).
			PublishTrust().Issue(state.ServerCertificate, state.ClientCertificate, state.OperatorCertificate).Serve(0, 1, 2).
			Load(2).Unreachable(0, 1)
	}
	forget := func(c *state.Cluster) { delete(c.TLS.Trusts, byName(c, "demo-0").Pod.Trust) }
	sick := "MemberUnhealthy: etcd is serving, but too few voters are healthy for a change: demo-0 is unreachable"
	restarting := "RotatingCA: demo-1 will be restarted because it must load the new CA bundle; then demo-0"
	waiting := []string{"RotatingCA: the client CA is being rotated: these Pods do not trust the new CA yet: demo-0, demo-1"}
	scenarios{
		"restart, all of them, when no majority serves": {
			cluster: stranded(3).Member(0, unready).Member(1, unready).Unlisted(), step: cutOff(0),
			blocked: []string{lost, starting}, wake: 1e9,
			pending: []string{"RotatingCA: the peer CA is being rotated: these still have certificates from the old CA: demo-1, demo-2", "CertificateRenewing: demo-2"},
		},
		"not while a majority is ready and renewed certificates may still let the operator in": {
			cluster: stranded(3).Unlisted(), blocked: []string{lost, starting}, pending: pending, wake: 1e9,
		},
		"one after the other, without waiting": {
			cluster: stranded(3).Terminate(0).Member(1, unready).Unlisted(), step: cutOff(1),
			blocked: []string{lost, starting}, wake: 1e9,
			pending: []string{"RotatingCA: the peer CA is being rotated: these still have certificates from the old CA: demo-1, demo-2", "CertificateRenewing: demo-2"},
		},
		"they start again once all have terminated": {
			cluster: stranded(3).NoPod(0).Load(1, 2).Unlisted(), step: start(secured(resumed(3, 0), stranded(3))),
			blocked: []string{lost, "StartingMember: demo-1"}, pending: pending, wake: 1e9,
		},
		"not before the trust bundle that they need exists": {
			cluster: stranded(3).LoseTrusts().Unlisted(), blocked: []string{lost, starting}, pending: pending, wake: 1e9,
		},
		"not while older certificates that they accept are published": {
			cluster: formed(3)().BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
				PublishTrust().Unlisted(),
			blocked: []string{lost, starting}, pending: []string{"RotatingCA: demo-peer-tls"},
		},
		"not when their volume is being deleted": {
			cluster: stranded(1).Member(0, func(m *state.Member) { m.Volume.Terminating = true }).Unlisted(),
			blocked: []string{lost, starting}, pending: []string{"RotatingCA: demo-0"},
		},
		"not ephemeral ones, whose data would be lost": {
			cluster: statetest.Ephemeral(1).Replicas(1).TLS().BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).
				SwitchCA(state.PeerSide).PublishTrust().Issue(state.PeerCertificate).Serve(0).Unlisted(),
			blocked: []string{lost, starting}, pending: []string{"RotatingCA: demo-0"},
		},
		"that only the operator cannot reach restart one at a time": {
			cluster: client(), step: steps.DeletePod{Name: memberAt(0), UID: podUID(0), Why: "it trusts none of the current certificates"},
			blocked: []string{sick, "StartingMember: demo-0", restarting}, pending: waiting,
		},
		"not one whose trust bundle is unknown, while a majority serves": {
			cluster: client().With(forget), pending: waiting, blocked: []string{sick, "StartingMember: demo-0", restarting},
		},
		"not until the kubelets find all others ready": {
			cluster: client().Member(1, func(m *state.Member) { m.Pod.Ready = false }), pending: waiting,
			blocked: []string{sick, "StartingMember: demo-0", restarting},
		},
	}.run(t)
}
