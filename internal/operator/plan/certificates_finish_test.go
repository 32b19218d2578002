package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// switched is a cluster in which the side's next CA signs, and all members serve its certificates.
func switched(side state.Side) *statetest.Builder {
	b := introduced(side).SwitchCA(side)
	for _, name := range state.CertificateNames() {
		if name.Side() == side {
			b.Issue(name)
		}
	}
	return b.Serve(0, 1, 2)
}

// The former CA is dropped once nothing uses it.
func TestCertificates_CARotation_Finish(t *testing.T) {
	peer, client := state.PeerSide, state.ClientSide
	drop := func(side state.Side) steps.Step {
		return set(side, steps.FinishRotation, "the old CA is no longer in use")
	}
	another := statetest.Fresh().CA("another")
	keyless := func(a *state.CAState) { a.Signer.Key = false }
	former := func(m *state.Member) { m.Certificates.Peer = formed(3).Build().Members[1].Certificates.Peer }
	signsFor := func(d time.Duration) func(*state.CAState) {
		return func(a *state.CAState) {
			a.Signer.RenewAt, a.Signer.NotAfter = statetest.Now.Add(d), statetest.Now.Add(2*d)
		}
	}
	outdated := func(slot int) func(*state.Member) {
		return func(m *state.Member) { m.Pod.Trust = formed(3).Build().TLS.Trust }
	}
	published := func(b *statetest.Builder) *statetest.Builder {
		t := formed(3).Build().TLS
		return b.With(func(c *state.Cluster) { c.TLS.Trusts[t.Trust] = t.Trusts[t.Trust] })
	}
	both := func(b *statetest.Builder) *statetest.Builder {
		return b.BeginRotation(peer, b.CA("next of peers")).SwitchCA(peer).Issue(state.PeerCertificate).PublishTrust().
			Load(0, 1, 2).Serve(0, 1, 2).With(func(c *state.Cluster) {
			for name := range c.TLS.Trusts {
				if name != c.TLS.Trust {
					delete(c.TLS.Trusts, name)
				}
			}
		})
	}
	scenarios{
		"the peer CA does not wait for clients": {cluster: switched(peer), step: drop(peer)},
		"not before certificates of the new one are published": {
			cluster: introduced(peer).SwitchCA(peer), pending: []string{"RotatingCA: peer | demo-peer-tls"},
			ensures: []steps.Step{steps.PublishCertificate{
				Name: state.PeerCertificate, Renew: true, Why: "it was issued by a different CA",
			}},
		},
		"not before a member is seen to serve it": {
			cluster: switched(peer).Member(1, former), wake: time.Second,
			pending: []string{"RotatingCA: peer | demo-1", "CertificateRenewing: demo-1"},
		},
		"not while a member that does not run may still show the former": {
			cluster: switched(peer).Crash(1), pending: []string{"RotatingCA: peer | demo-1"},
			blocked: []string{"StartingMember: demo-1"},
		},
		"a member without a Pod shows what is published when it starts": {cluster: switched(peer).NoPod(1), step: drop(peer)},
		"not while a Pod cannot be read": {
			cluster: switched(peer).NoPod(1).With(unreadablePod),
			pending: []string{"RotatingCA: peer | demo-1"},
			blocked: []string{"OwnershipConflict with action: demo-1", "StartingMember: demo-1"},
		},
		"not while a Pod trusts only the former one, which has expired": {
			cluster: published(switched(peer)).Member(1, outdated(1)),
			pending: []string{"RotatingCA: peer | demo-1"},
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
		},
		"clients have to load what their Secret holds by then": {
			cluster: switched(client), pending: []string{"RotatingCA about demo-client-tls: 2026-11-22T12:00:00Z"},
			mustLoad: load(switched(client)), wake: 24 * time.Hour,
		},
		"the user confirms that clients have loaded it": {cluster: switched(client).With(loaded(load(switched(client)))), step: drop(client)},
		"a confirmation for the former Secret does not count": {
			cluster: switched(client).With(loaded(load(introduced(client)))),
			pending: []string{"RotatingCA about demo-client-tls: 2026-11-22T12:00:00Z"}, mustLoad: load(switched(client)),
			wake: 24 * time.Hour,
		},
		"the clients' grace period is over": {cluster: switched(client).Later(24 * time.Hour), step: drop(client)},
		"clients get less time if the new CA is due for rotation sooner": {
			cluster:  switched(client).Record(client, signsFor(time.Hour)),
			pending:  []string{"RotatingCA about demo-client-tls: 2026-11-21T13:00:00Z"},
			mustLoad: load(switched(client)), wake: time.Hour,
		},
		"the peer CA waits for the client CA, so that members restart once for both": {
			cluster: both(introduced(client)), pending: []string{"RotatingCA: peer", "RotatingCA about demo-client-tls: 2026-11-22"},
			mustLoad: load(introduced(client)),
		},
		"the peer CA also waits while clients reload their Secret": {
			cluster: both(switched(client)), pending: []string{"RotatingCA: peer", "RotatingCA about demo-client-tls: 2026-11-22"},
			mustLoad: load(switched(client)),
		},
		"the two CAs do not wait for each other in the end": {
			cluster: both(switched(client)).With(loaded(load(switched(client)))), step: drop(peer),
		},
		"another request waits until it is dropped": {
			cluster: switched(peer).TLSSpec(func(s *v1alpha1.TLSSpec) { s.CARotation = new("again") }).
				Record(client, func(a *state.CAState) { a.Rotation = "again" }),
			step: drop(peer), absent: noChange,
		},
		"a lost signing key starts another rotation at once": {
			cluster: introduced(peer).SwitchCA(peer).Record(peer, keyless),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "its private key is missing")},
			pending: []string{"RotatingCA: peer"},
			absent:  []steps.Step{steps.PublishCertificate{}},
		},
		"a new CA in the source starts another rotation at once": {
			cluster: introduced(peer).SwitchCA(peer).From(v1alpha1.TLSSecrets).ExternalCA(peer, another),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "the certificate source has a new CA")},
			pending: []string{"RotatingCA: peer"},
		},
		"an aging new CA starts another rotation at once": {
			cluster: introduced(peer).SwitchCA(peer).Record(peer, signsFor(time.Hour)).Later(90 * time.Minute),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "two thirds of its lifetime have passed")},
			pending: []string{"RotatingCA: peer"},
		},
	}.run(t)
}
