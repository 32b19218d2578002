package plan_test

import (
	"slices"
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
func TestCARotation_Finish(t *testing.T) {
	peer, client := state.PeerSide, state.ClientSide
	drop := func(side state.Side) steps.Step {
		return set(side, steps.FinishRotation, "the old CA is no longer in use")
	}
	serves := func(side, who string) string {
		return "RotatingCA: the " + side + " CA is being rotated: these still have certificates from the old CA: " + who
	}
	renewed := func(who string) string {
		return "CertificateRenewing: members are loading renewed certificates: " + who
	}
	another := statetest.Fresh().CA("another")
	mustLoad := []string{"RotatingCA: 2026-11-22T12:00:00Z"}
	keyless := func(a *state.CAState) { a.Signer.Key = false }
	former := func(m *state.Member) { m.Serves.Peer = formed(3)().Build().Members[1].Serves.Peer }
	signsFor := func(d time.Duration) func(*state.CAState) {
		return func(a *state.CAState) {
			a.Signer.RenewAt, a.Signer.NotAfter = statetest.Now.Add(d), statetest.Now.Add(2*d)
		}
	}
	const observed = "RotatingCA: demo-1 will be restarted because it must load the new CA bundle. This continues once Kubernetes has"
	outdated := func(slot int) func(*state.Member) {
		return func(m *state.Member) { m.Pod.Trust = formed(3)().Build().TLS.Trust }
	}
	published := func(b *statetest.Builder) *statetest.Builder {
		t := formed(3)().Build().TLS
		return b.With(func(c *state.Cluster) { c.TLS.Trusts[t.Trust] = t.Trusts[t.Trust] })
	}
	together := []string{"RotatingCA: the peer CA is being rotated: members will restart once for both CAs"}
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
			cluster: introduced(peer).SwitchCA(peer), pending: []string{serves("peer", "Secret demo-peer-tls")},
			ensures: []steps.Step{steps.PublishCertificate{
				Name: state.PeerCertificate, Renew: true, Why: "it was issued by a different CA",
			}},
		},
		"not before a member is seen to serve it": {
			cluster: switched(peer).Member(1, former), wake: time.Second,
			pending: []string{serves("peer", "demo-1"), renewed("demo-1")},
		},
		"not while a member that does not run may still show the former": {
			cluster: switched(peer).Crash(1), pending: []string{serves("peer", "demo-1")},
			blocked: []string{"StartingMember: demo-1"},
		},
		"a member without a Pod shows what is published when it starts": {cluster: switched(peer).NoPod(1), step: drop(peer)},
		"not while a Pod cannot be read": {
			cluster: switched(peer).NoPod(1).With(unreadablePod),
			pending: []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-1"},
			blocked: []string{"OwnershipConflict: Pod demo-1 (no version)", "StartingMember: demo-1"},
		},
		"not while a Pod trusts only the former one, which has expired": {
			cluster: published(switched(peer)).Member(1, outdated(1)),
			pending: []string{"RotatingCA: the peer CA is being rotated: these Pods do not trust the new CA yet: demo-1"},
			blocked: []string{observed, "RotatingCA: demo-1 will be restarted because it must load the new CA bundle"},
		},
		"clients have to load what their Secret holds by then": {
			cluster: switched(client), pending: mustLoad, mustLoad: load(switched(client)), wake: 24 * time.Hour,
		},
		"the user confirms that clients have loaded it": {cluster: switched(client).With(loaded(load(switched(client)))), step: drop(client)},
		"a confirmation for the former Secret does not count": {
			cluster: switched(client).With(loaded(load(introduced(client)))), pending: mustLoad, mustLoad: load(switched(client)),
			wake: 24 * time.Hour,
		},
		"the clients' grace period is over": {cluster: switched(client).Later(24 * time.Hour), step: drop(client)},
		"clients get less time if the new CA is due for rotation sooner": {
			cluster:  switched(client).Record(client, signsFor(time.Hour)),
			pending:  []string{"RotatingCA: 2026-11-21T13:00:00Z"},
			mustLoad: load(switched(client)), wake: time.Hour,
		},
		"the peer CA waits for the client CA, so that members restart once for both": {
			cluster: both(introduced(client)), pending: append(slices.Clone(together), "RotatingCA: or wait until 2026-11-22"),
			mustLoad: load(introduced(client)),
		},
		"the peer CA also waits while clients reload their Secret": {
			cluster: both(switched(client)), pending: append(slices.Clone(together), "RotatingCA: or wait until 2026-11-22"),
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
			pending: []string{"RotatingCA: the peer CA is being rotated: its private key is missing"},
			absent:  []steps.Step{steps.PublishCertificate{}},
		},
		"a new CA in the source starts another rotation at once": {
			cluster: introduced(peer).SwitchCA(peer).From(v1alpha1.TLSSecrets).ExternalCA(peer, another),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "the certificate source has a new CA")},
			pending: []string{"RotatingCA: the peer CA is being rotated: the certificate source has a new CA"},
		},
		"an aging new CA starts another rotation at once": {
			cluster: introduced(peer).SwitchCA(peer).Record(peer, signsFor(time.Hour)).Later(90 * time.Minute),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "two thirds of its lifetime have passed")},
			pending: []string{"RotatingCA: the peer CA is being rotated: two thirds of its lifetime have passed"},
		},
	}.run(t)
}
