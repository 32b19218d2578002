package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// outcast is a cluster whose published certificates are of a CA that no member trusts yet, because the former expired.
func outcast(b *statetest.Builder) *statetest.Builder {
	return b.BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
		PublishTrust().Issue(state.PeerCertificate).Serve(0).
		With(func(c *state.Cluster) { c.TLS.Peer.Previous.NotAfter = statetest.Now })
}

// shut is a cluster that no longer accepts the operator's certificate: the former client CA has expired.
func shut(b *statetest.Builder) *statetest.Builder {
	return b.BeginRotation(state.ClientSide, statetest.Fresh().CA("next")).SwitchCA(state.ClientSide).PublishTrust().
		Issue(state.ServerCertificate, state.ClientCertificate, state.OperatorCertificate).Serve(0, 1, 2).PDB(3).
		With(func(c *state.Cluster) { c.TLS.Client.Previous.NotAfter = statetest.Now })
}

// stale is a cluster whose peers' certificate has expired, after the key of its CA was lost.
func stale(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) {
		cert := c.TLS.Certificates[state.PeerCertificate]
		cert.NotAfter = statetest.Now
		c.TLS.Certificates[state.PeerCertificate] = cert
		c.TLS.Peer.Signer.Key = false
	})
}

func TestCertificates_CARotation_MembersThatRejectOthers(t *testing.T) {
	three := func() *statetest.Builder { return outdated(formed(3)) }
	ready := func() *statetest.Builder { return three().PDB(3) }
	id := formed(3).ID
	node := func(name string, n state.Node) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Nodes[name] = n }
	}
	replacing := func(slot int) func(*state.Cluster) {
		return annotated(v1alpha1.AnnotationReplaceMember, metadata.FormatID(id(slot)))
	}
	freed := func(slot int) steps.Step {
		return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: "it trusts none of the current certificates"}
	}
	relocating := func() *statetest.Builder {
		return outdated(statetest.Formed(3).Learner(3).Launch(3).TLS()).Load(3).PDB(3).Unreachable(1).
			Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("fast") }).
			With(func(c *state.Cluster) {
				for _, m := range c.Members {
					m.Volume.StorageClass = map[bool]string{true: "slow", false: "fast"}[m.Slot == 1]
				}
			})
	}
	unserved := []string{"RotatingCA: demo-1", "CertificateRenewing: demo-1"}
	deleting := func(m *state.Member) { m.Volume.Terminating = true }
	scenarios{
		"a leader that locks the operator out restarts without a leadership transfer": {
			cluster: shut(formed(3)).Unreachable(0), step: freed(0),
			blocked: []string{"StartingMember: demo-0", "RotatingCA of demo-0: demo-1, demo-2"},
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
		},
		"such a leader also restarts on a cordoned node": {
			cluster: shut(formed(3)).Unreachable(0).Load(1, 2).With(node("node-0", state.Node{Ready: true, Unschedulable: true})),
			step:    freed(0), blocked: []string{"StartingMember: demo-0", "RotatingCA of demo-0"},
			pending: []string{"RotatingCA: demo-0"},
		},
		"a leader that is unreachable for another reason transfers leadership": {
			cluster: ready().Unreachable(0).Load(1, 2), blocked: []string{"StartingMember: demo-0", "RotatingCA of demo-0"},
			pending: []string{"RotatingCA: peer | demo-0"},
			step:    steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: id(0), ToID: id(1)},
		},
		"a member that would reject the others restarts first": {
			cluster: outcast(formed(3)).Load(0, 2).Outdate(0, 2).PDB(3), step: restarted(1),
			pending: []string{"RotatingCA: demo-1", "CertificateRenewing"}, blocked: []string{"RotatingCA of demo-1"},
		},
		"a member to be relocated restarts first if it would reject its successor": {
			cluster: outcast(formed(1).Replicas(1)).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("fast") }).
				Member(0, func(m *state.Member) { m.Volume.StorageClass = "slow" }),
			step:    restarted(0),
			blocked: []string{"RotatingCA of demo-0"},
			pending: []string{"RotatingCA: demo-0"},
		},
		"a member that cannot restart because its PVC is being deleted does not block its successor": {
			cluster: outcast(formed(3)).Load(0, 2).PDB(2).Member(1, deleting), step: secureLearner(3), pending: unserved,
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
		},
		"a leader in that state transfers leadership first": {
			cluster: outcast(formed(3)).Load(1, 2).PDB(2).Member(0, deleting),
			pending: []string{"RotatingCA: demo-1, demo-2", "CertificateRenewing: demo-1, demo-2"},
			step:    steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: id(0), ToID: id(1)},
			blocked: []string{
				"RotatingCA of demo-0", "RotatingCA of demo-0", "MovingMember: demo-0 | demo-0-dc38a921045e6d7a",
			},
		},
		"an unreachable member restarts even if it is to be relocated: it must be healthy for that": {
			cluster: ready().Unreachable(1).Member(1, func(m *state.Member) { m.Volume.StorageClass = "slow" }).
				Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("fast") }).
				Member(0, func(m *state.Member) { m.Volume.StorageClass = "fast" }).
				Member(2, func(m *state.Member) { m.Volume.StorageClass = "fast" }),
			step: restarted(1), blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"a stopped Pod is recreated if its trust bundle was republished: it may have mounted another": {
			cluster: formed(3).Crash(1).With(func(c *state.Cluster) {
				trust := c.TLS.Trusts[c.TLS.Trust]
				trust.Created = c.Members[1].Pod.Created.Add(time.Second)
				c.TLS.Trusts[c.TLS.Trust] = trust
			}),
			step: steps.DeletePod{Name: memberAt(1), UID: podUID(1),
				Why: "it is not running, and its CA bundle was recreated"},
			blocked: []string{"StartingMember: demo-1"},
		},
		"a member that locks the operator out and whose PVC is being deleted waits for the user": {
			cluster: shut(formed(3)).Unreachable(1).Member(1, deleting),
			pending: []string{"RotatingCA: demo-0, demo-1, demo-2"}, blocked: []string{
				"StartingMember: demo-1", "RotatingCA of demo-1: " + volume(formed(3), 1),
				"RotatingCA of demo-1: demo-0, demo-2",
			},
		},
		"such a member is replaced on request": {
			cluster: shut(formed(3)).Unreachable(1).Member(1, deleting).With(replacing(1)),
			step:    retire(formed(3), 1), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
		},
		"such a leader is replaced on request, without a leadership transfer": {
			cluster: shut(formed(3)).Unreachable(0).Member(0, deleting).With(replacing(0)),
			step:    retire(formed(3), 0), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{"StartingMember: demo-0", "RotatingCA of demo-0: demo-1, demo-2"},
		},
		"such a member is not replaced while another is unhealthy": {
			cluster: shut(formed(3)).Unreachable(1).Member(1, deleting).Member(2, func(m *state.Member) { m.Pod.Ready = false }).
				With(replacing(1)), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{
				"StartingMember: demo-1", "RotatingCA of demo-1: demo-2", "RotatingCA of demo-1: demo-0",
				"RotatingCA: demo-1",
			},
		},
		"a member that can start again is restarted, not replaced": {
			cluster: shut(formed(3)).Unreachable(1).With(replacing(1)).
				Member(1, func(m *state.Member) {
					m.Volume.PV = &state.PV{Searched: true, Terminating: true, Hosts: []string{"node-1"}}
				}),
			step: freed(1), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"}, blocked: []string{
				"MovingMember of demo-1: context deadline exceeded", "StartingMember: demo-1",
				"RotatingCA of demo-1: demo-0, demo-2",
			},
		},
		"a single member restarts before others join that it would not accept": {
			cluster: outcast(formed(1)).Replicas(3), step: restarted(0),
			blocked: []string{"RotatingCA of demo-0", "ScalingUp: 3 | 1 | demo-0"}, pending: []string{"RotatingCA: demo-0"},
		},
		"a joining learner is removed, to be added again later": {
			cluster: outcast(formed(1).Replicas(3).Learner(1).Launch(1)).Crash(1), pending: []string{"RotatingCA: demo-1"},
			step: retire(formed(1).Learner(1), 1), blocked: []string{"ScalingDown of demo-1: demo-0", "RotatingCA of demo-0"},
		},
		"a single member also restarts first if the certificate has expired and waits for the next CA": {
			cluster: stale(outdated(formed(1))).Replicas(3), step: restarted(0),
			blocked: []string{"RotatingCA of demo-0", "ScalingUp: 3 | 1 | demo-0"},
			pending: []string{"RotatingCA: peer | demo-0"},
		},
		"of three members none restarts that the others would then reject": {
			cluster: stale(ready()), pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
			blocked: []string{"RotatingCA of demo-2: demo-0", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"of two members a leader that would reject a third transfers leadership first": {
			cluster: outcast(formed(2)).Replicas(3).Load(1), pending: unserved,
			step:    steps.MoveLeader{From: memberAt(0), To: memberAt(1), FromID: id(0), ToID: id(1)},
			blocked: []string{"RotatingCA of demo-0: 1 of 2", "RotatingCA of demo-0", "ScalingUp: 3 | 2 | demo-0"},
		},
		"that member restarts after a third has joined": {
			cluster: outcast(formed(2)).Replicas(3).Load(1).Leader(1), pending: unserved, step: secureLearner(2),
			blocked: []string{"RotatingCA of demo-0: 1 of 2", "RotatingCA of demo-0"},
		},
		"a relocation's learner is kept if the member that it replaces is briefly unreachable": {
			cluster: relocating(), pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{"ScalingUp: demo-3", "StartingMember: demo-1", "RotatingCA of demo-1: demo-0, demo-2"},
		},
		"a single ephemeral member never restarts, which is reported": {
			cluster: outcast(statetest.Ephemeral(1).TLS()).Replicas(3), pending: []string{"RotatingCA: demo-0"},
			blocked: []string{"RotatingCA of demo-0", "ScalingUp with action: demo-0 | etcdctl snapshot save"},
		},
	}.run(t)
}

func TestCertificates_Restart_MembersTrustNoPublishedCertificate(t *testing.T) {
	stranded := func(voters int) *statetest.Builder {
		return formed(voters).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
			PublishTrust().Issue(state.PeerCertificate).Serve(0)
	}
	cutOff := func(slot int) steps.Step {
		return steps.DeletePod{Name: memberAt(slot), UID: podUID(slot), Why: "it trusts none of the current certificates"}
	}
	unready := func(m *state.Member) { m.Pod.Ready = false }
	client := func() *statetest.Builder {
		return formed(3).BeginRotation(state.ClientSide, statetest.Fresh().CA("next")).SwitchCA(state.ClientSide).
			PublishTrust().Issue(state.ServerCertificate, state.ClientCertificate, state.OperatorCertificate).Serve(0, 1, 2).
			Load(2).Unreachable(0, 1)
	}
	forget := func(c *state.Cluster) { delete(c.TLS.Trusts, byName(c, "demo-0").Pod.Trust) }
	scenarios{
		"restart, all of them, when no majority serves": {
			cluster: stranded(3).Member(0, unready).Member(1, unready).Unlisted(), step: cutOff(0),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"}, wake: 1e9,
			pending: []string{"RotatingCA: peer | demo-1, demo-2", "CertificateRenewing: demo-2"},
		},
		"not while a majority is ready and renewed certificates may still let the operator in": {
			cluster: stranded(3).Unlisted(), blocked: []string{"QuorumLost", "StartingMember: demo-0"},
			pending: []string{"RotatingCA: peer | demo-1, demo-2", "CertificateRenewing: demo-1, demo-2"}, wake: 1e9,
		},
		"one after the other, without waiting": {
			cluster: stranded(3).Terminate(0).Member(1, unready).Unlisted(), step: cutOff(1),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"}, wake: 1e9,
			pending: []string{"RotatingCA: peer | demo-1, demo-2", "CertificateRenewing: demo-2"},
		},
		"they start again once all have terminated": {
			cluster: stranded(3).NoPod(0).Load(1, 2).Unlisted(), step: startTogether(secured(resumed(3, 0), stranded(3))),
			blocked: []string{"QuorumLost", "StartingMember: demo-1"},
			pending: []string{"RotatingCA: peer | demo-1, demo-2", "CertificateRenewing: demo-1, demo-2"}, wake: 1e9,
		},
		"not before the trust bundle that they need exists": {
			cluster: stranded(3).LoseTrusts().Unlisted(), blocked: []string{"QuorumLost", "StartingMember: demo-0"},
			pending: []string{"RotatingCA: peer | demo-1, demo-2", "CertificateRenewing: demo-1, demo-2"}, wake: 1e9,
		},
		"not while older certificates that they accept are published": {
			cluster: formed(3).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).SwitchCA(state.PeerSide).
				PublishTrust().Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"}, pending: []string{"RotatingCA: demo-peer-tls"},
		},
		"not when their volume is being deleted": {
			cluster: stranded(1).Member(0, func(m *state.Member) { m.Volume.Terminating = true }).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"}, pending: []string{"RotatingCA: demo-0"},
		},
		"not ephemeral ones, whose data would be lost": {
			cluster: statetest.Ephemeral(1).Replicas(1).TLS().BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).
				SwitchCA(state.PeerSide).PublishTrust().Issue(state.PeerCertificate).Serve(0).Unlisted(),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"}, pending: []string{"RotatingCA: demo-0"},
		},
		"that only the operator cannot reach restart one at a time": {
			cluster: client(), step: steps.DeletePod{Name: memberAt(0), UID: podUID(0), Why: "it trusts none of the current certificates"},
			blocked: []string{"MemberUnhealthy: demo-0", "StartingMember: demo-0", "RotatingCA of demo-1: demo-0"},
			pending: []string{"RotatingCA: client | demo-0, demo-1"},
		},
		"not one whose trust bundle is unknown, while a majority serves": {
			cluster: client().With(forget), pending: []string{"RotatingCA: client | demo-0, demo-1"},
			blocked: []string{"MemberUnhealthy: demo-0", "StartingMember: demo-0", "RotatingCA of demo-1: demo-0"},
		},
		"not until the kubelets find all others ready": {
			cluster: client().Member(1, func(m *state.Member) { m.Pod.Ready = false }),
			pending: []string{"RotatingCA: client | demo-0, demo-1"},
			blocked: []string{"MemberUnhealthy: demo-0", "StartingMember: demo-0", "RotatingCA of demo-1: demo-0"},
		},
	}.run(t)
}
