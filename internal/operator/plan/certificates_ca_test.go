package plan_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func set(side state.Side, change steps.CAChange, why string) steps.Step {
	return steps.SetAuthority{Side: side, Change: change, Why: why}
}

// noChange are the ensures that change a CA.
var noChange = []steps.Step{steps.SetAuthority{}}

func TestCertificates_CA_Create(t *testing.T) {
	bootstrap := func() *statetest.Builder { return statetest.Bootstrap(3).TLS() }
	trusting := func() *statetest.Builder { return formed(3) }
	create := func(side state.Side, why string) steps.Step { return set(side, steps.CreateCA, why) }
	restore := func(side state.Side, why string) steps.Step { return set(side, steps.RestoreCA, why) }
	const none = "there was none"
	everything := func(b *statetest.Builder) *statetest.Builder {
		return b.LoseCA(state.PeerSide).LoseCertificates(state.PeerCertificate)
	}
	unreadable := func(c *state.Cluster) {
		c.Members[0].Pod, c.Members[1].Pod, c.Members[2].Pod = nil, nil, nil
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-0", Problem: "no version"}}
	}
	scenarios{
		"for each side of a new cluster, along with the latch": {
			cluster: statetest.Fresh().TLS(), step: steps.CreateLatch{Size: 3, Version: statetest.Version},
			ensures: []steps.Step{create(state.PeerSide, none), create(state.ClientSide, none)},
			absent:  []steps.Step{steps.PublishCertificate{}, steps.PublishTrust{}},
		},
		"no member starts before its certificates exist": {
			cluster: bootstrap().LoseCA(statetest.Sides()...).LoseCertificates(state.CertificateNames()...).LoseTrusts(),
			ensures: []steps.Step{create(state.PeerSide, none), create(state.ClientSide, none)}, blocked: []string{
				"Bootstrapping of demo-0", "Bootstrapping of demo-1", "Bootstrapping of demo-2",
				"Bootstrapping: demo-0",
			},
		},
		"replaces a damaged CA that was never trusted": {
			cluster: bootstrap().DamageCA(state.PeerSide, "key tls.crt is missing").LoseCertificates(state.PeerCertificate),
			ensures: []steps.Step{create(state.PeerSide, "its Secret is damaged: key tls.crt is missing")}, blocked: []string{
				"Bootstrapping of demo-0", "Bootstrapping of demo-1", "Bootstrapping of demo-2",
				"Bootstrapping: demo-0",
			},
		},
		"restored from what Pods trust if its Secret is lost: a new CA would partition them": {
			cluster: trusting().LoseCA(state.PeerSide), ensures: []steps.Step{restore(state.PeerSide, none)},
			absent: []steps.Step{steps.PublishTrust{}, steps.PruneTrust{}},
		},
		"restored from the published bundle if no Pod is left": {
			cluster: bootstrap().LoseCA(state.ClientSide), ensures: []steps.Step{restore(state.ClientSide, none)},
			blocked: []string{
				"Bootstrapping of demo-0", "Bootstrapping of demo-1", "Bootstrapping of demo-2",
				"Bootstrapping: demo-0",
			},
		},
		"restored from what Pods trust if its Secret is damaged": {
			cluster: trusting().DamageCA(state.ClientSide, "key tls.key: no PEM"),
			ensures: []steps.Step{restore(state.ClientSide, "its Secret is damaged: key tls.key: no PEM")},
		},
		"replaced if it was overwritten with a CA that no Pod trusts": {
			cluster: trusting().Record(state.PeerSide, func(a *state.CAState) { a.Signer = statetest.Fresh().CA("other") }),
			ensures: []steps.Step{set(state.PeerSide, steps.SupplantCA, "no member trusts the recorded CA")},
			absent:  []steps.Step{steps.PublishTrust{}, steps.PruneTrust{}, steps.PublishCertificate{}},
			blocked: []string{"CertificateProblem: demo-peer-ca", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"not while a Secret of that name has another owner": {
			cluster: bootstrap().DamageCA(state.PeerSide, certs.BelongsToOther).
				Record(state.PeerSide, func(a *state.CAState) { a.Foreign = true }),
			absent: noChange,
			blocked: []string{
				"OwnershipConflict with action: demo-peer-ca", "Bootstrapping of demo-0", "Bootstrapping of demo-1",
				"Bootstrapping of demo-2", "Bootstrapping: demo-0",
			},
		},
		"not while its Secret is being deleted, which needs no user action": {
			cluster: bootstrap().DamageCA(state.PeerSide, certs.BeingDeleted).
				Record(state.PeerSide, func(a *state.CAState) { a.Terminating = true }),
			absent: noChange,
			blocked: []string{
				"CertificateProblem with action: demo-peer-ca", "Bootstrapping of demo-0", "Bootstrapping of demo-1",
				"Bootstrapping of demo-2", "Bootstrapping: demo-0",
			},
		},
		"not while running Pods trust a CA that is completely lost": {
			cluster: everything(trusting()).LoseTrusts(), absent: noChange,
			blocked: []string{"CertificateProblem with action: demo-peer-ca"},
		},
		"not while ephemeral Pods, which must not be deleted, trust a lost CA": {
			cluster: everything(statetest.Ephemeral(3).TLS()).LoseTrusts(), absent: noChange,
			blocked: []string{"CertificateProblem with action: demo-peer-ca | ConfigMaps | etcdctl snapshot save"},
		},
		"not while a Pod cannot be read, which may trust one": {
			cluster: everything(trusting()).With(unreadable), absent: noChange,
			blocked: []string{"OwnershipConflict with action: demo-0", "MemberUnhealthy: demo-0", "StartingMember"},
		},
		"from the source, once it can be used": {
			cluster: bootstrap().From(v1alpha1.TLSSecrets).LoseCA(state.PeerSide).LoseCertificates(state.PeerCertificate),
			ensures: []steps.Step{create(state.PeerSide, none)}, blocked: []string{
				"Bootstrapping of demo-0", "Bootstrapping of demo-1", "Bootstrapping of demo-2",
				"Bootstrapping: demo-0",
			},
		},
		"not from a source that cannot be used": {
			cluster: bootstrap().From(v1alpha1.TLSSecrets).LoseCA(state.PeerSide).
				ExternalProblem(state.PeerCertificate, "Secret my-peer does not exist"),
			absent: noChange, blocked: []string{
				"CertificateProblem with action: my-peer", "Bootstrapping of demo-0", "Bootstrapping of demo-1",
				"Bootstrapping of demo-2", "Bootstrapping: demo-0",
			},
		},
	}.run(t)
}

func TestCertificates_CARotation_Begin(t *testing.T) {
	begin := func(side state.Side, why string) []steps.Step {
		return []steps.Step{set(side, steps.BeginRotation, why)}
	}
	wants := func(s *v1alpha1.TLSSpec) { s.CARotation = new("2026") }
	const key, asked, source = "its private key is missing", "spec.tls.caRotation asks for it",
		"the certificate source has a new CA"
	const over = "two thirds of its lifetime have passed"
	due := func(b *statetest.Builder) *statetest.Builder {
		return b.Record(state.PeerSide, func(a *state.CAState) { a.Signer.RenewAt = statetest.Now })
	}
	another := statetest.Fresh().CA("another")
	sourced := func() *statetest.Builder { return formed(3).From(v1alpha1.TLSSecrets) }
	scenarios{
		"when the private key is lost": {
			cluster: formed(3).LoseKey(state.ClientSide), ensures: begin(state.ClientSide, key),
			pending: []string{"RotatingCA: client"},
		},
		"when two thirds of its lifetime have passed": {
			cluster: due(formed(3)), ensures: begin(state.PeerSide, over), pending: []string{"RotatingCA: peer"},
		},
		"of both sides when the spec asks for it": {
			cluster: formed(3).TLSSpec(wants),
			ensures: append(begin(state.PeerSide, asked), begin(state.ClientSide, asked)...),
			pending: []string{"RotatingCA: peer | spec.tls.caRotation", "RotatingCA: client | spec.tls.caRotation"},
		},
		"not twice for the same request": {
			cluster: formed(3).TLSSpec(wants).Record(state.PeerSide, honoured).Record(state.ClientSide, honoured), absent: noChange,
			wake: 365 * 24 * time.Hour / 3 * 2,
		},
		"when its source has a new CA": {
			cluster: sourced().ExternalCA(state.PeerSide, another), ensures: begin(state.PeerSide, source),
			pending: []string{"RotatingCA: peer"},
		},
		"not while the sources disagree, which is reported": {
			cluster: sourced().Renew(state.OperatorCertificate, another), absent: noChange,
			blocked: []string{"CertificateProblem with action: my-client | ca.crt"},
		},
		"not while a source cannot be used": {
			cluster: sourced().ExternalCA(state.PeerSide, another).
				ExternalProblem(state.PeerCertificate, "Secret my-peer does not exist"),
			absent: noChange, blocked: []string{"CertificateProblem: my-peer | 2027-11-21 12:00"},
		},
		"in mode Secrets not for the sake of age, nor because the spec asks": {
			cluster: due(sourced()).TLSSpec(wants), absent: noChange,
		},
	}.run(t)
}

func honoured(a *state.CAState) { a.Rotation = "2026" }

// introduced is a cluster in which all members trust the side's next CA, and the Secrets include it.
func introduced(side state.Side) *statetest.Builder {
	b := formed(3)
	former := b.Build().TLS.Trust
	return b.BeginRotation(side, b.CA("next")).PublishTrust().Bundle(state.CertificateNames()...).Load(0, 1, 2).
		With(func(c *state.Cluster) { delete(c.TLS.Trusts, former) })
}

// load is what clients must have loaded now.
func load(b *statetest.Builder) string {
	cert := b.Build().TLS.Certificates[state.ClientCertificate]
	return certs.ClientsLoad(cert.Bundle, cert.Issuer)
}

func loaded(value string) func(*state.Cluster) {
	return func(c *state.Cluster) {
		metav1.SetMetaDataAnnotation(&c.Object.ObjectMeta, v1alpha1.AnnotationClientsLoaded, value)
	}
}

func grace(d time.Duration) func(*v1alpha1.TLSSpec) {
	return func(s *v1alpha1.TLSSpec) { s.ClientGrace = &metav1.Duration{Duration: d} }
}

// The next CA starts signing once all members and clients trust it.
func TestCertificates_CARotation_Switch(t *testing.T) {
	peer, client := state.PeerSide, state.ClientSide
	take := func(side state.Side) steps.Step {
		return set(side, steps.SwitchCA, "all members and clients trust the new CA")
	}
	mustLoad := func(until string) []string {
		return []string{"RotatingCA about demo-client-tls: client | kube-apiserver | quorate.dev/clients-loaded=" + load(introduced(client)) + " | " + until}
	}
	before := func(slot int) func(*state.Member) {
		return func(m *state.Member) { m.Slot, m.Pod.Trust = slot, formed(3).Build().TLS.Trust }
	}
	signer := func(change func(*state.CA)) func(*state.CAState) {
		return func(a *state.CAState) { change(&a.Signer) }
	}
	next := func(change func(*state.CA)) func(*state.CAState) {
		return func(a *state.CAState) { anew := *a.Next; change(&anew); a.Next = &anew }
	}
	expired := func(ca *state.CA) { ca.NotAfter = statetest.Now }
	scenarios{
		"the peer CA does not wait for clients": {cluster: introduced(peer), step: take(peer)},
		"not while a Pod does not trust it": {
			cluster: introduced(peer).Member(1, before(1)), blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
			pending: []string{"RotatingCA: peer | demo-1"},
		},
		"not while a Pod's trust bundle is unknown": {
			cluster: introduced(peer).Member(1, func(m *state.Member) { m.Pod.Trust = "demo-trust-lost" }),
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"}, pending: []string{"RotatingCA: peer | demo-1"},
		},
		"not while the Pod of a removed member does not trust it": {
			cluster: introduced(peer).LeftoverPod(4).With(func(c *state.Cluster) {
				c.Leftovers.Pods[0].Trust, c.Leftovers.Pods[0].Terminating = "demo-trust-lost", true
			}),
			blocked: []string{"ScalingDown about demo-4"}, pending: []string{"RotatingCA: peer | demo-4"},
		},
		"not while a Pod cannot be read": {
			cluster: introduced(peer).NoPod(1).With(unreadablePod), pending: []string{"RotatingCA: peer | demo-1"},
			blocked: []string{"OwnershipConflict with action: demo-1", "StartingMember: demo-1"},
		},
		"a member without a Pod gets one that trusts it": {cluster: introduced(peer).NoPod(1), step: take(peer)},
		"clients have to load it as well": {
			cluster: introduced(client), pending: mustLoad("2026-11-22T12:00:00Z"), mustLoad: load(introduced(client)),
			wake: 24 * time.Hour,
		},
		"clients get the time that the spec gives": {
			cluster: introduced(client).TLSSpec(grace(time.Hour)), pending: mustLoad("2026-11-21T13:00:00Z"),
			mustLoad: load(introduced(client)), wake: time.Hour,
		},
		"clients get less time if the current CA expires sooner": {
			cluster: introduced(client).Record(client, signer(func(ca *state.CA) {
				ca.RenewAt, ca.NotAfter = statetest.Now, statetest.Now.Add(20*time.Hour)
			})),
			pending: mustLoad("2026-11-21T22:00:00Z"), mustLoad: load(introduced(client)), wake: 10 * time.Hour,
		},
		"clients get less time if certificates expire that cannot be renewed": {
			cluster: introduced(client).LoseKey(client).With(func(c *state.Cluster) {
				cert := c.TLS.Certificates[state.ServerCertificate]
				cert.RenewAt, cert.NotAfter = statetest.Now, statetest.Now.Add(10*time.Hour)
				c.TLS.Certificates[state.ServerCertificate] = cert
			}),
			pending: mustLoad("2026-11-21T17:00:00Z"), mustLoad: load(introduced(client)), wake: 5 * time.Hour,
		},
		"the user confirms that clients have loaded it": {
			cluster: introduced(client).With(loaded(load(introduced(client)))), step: take(client),
		},
		"an outdated confirmation does not count": {
			cluster: introduced(client).With(loaded("former")), pending: mustLoad("2026-11-22T12:00:00Z"),
			mustLoad: load(introduced(client)), wake: 24 * time.Hour,
		},
		"the clients' grace period is over": {cluster: introduced(client).Later(24 * time.Hour), step: take(client)},
		"the grace period does not start before the client Secret has the new CA": {
			cluster: introduced(client).Later(24 * time.Hour).With(func(c *state.Cluster) {
				cert := c.TLS.Certificates[state.ClientCertificate]
				cert.Bundle = "former"
				c.TLS.Certificates[state.ClientCertificate] = cert
			}),
			pending: []string{"RotatingCA about demo-client-tls: client"},
			ensures: []steps.Step{steps.PublishCertificate{Name: state.ClientCertificate, Why: "the CA bundle has changed"}},
		},
		"no wait for a client Secret that is lost and cannot be reissued yet": {
			cluster: introduced(client).LoseKey(client).LoseCertificates(state.ClientCertificate), step: take(client),
		},
		"no wait if the old CA has expired": {
			cluster: introduced(peer).Member(1, before(1)).Record(peer, signer(expired)),
			step: set(peer, steps.SwitchCA,
				"the old CA has expired, or its certificates are lost"),
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
		},
		"the next CA is replaced if its key is lost": {
			cluster: introduced(peer).Record(peer, next(func(ca *state.CA) { ca.Key = false })),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "the private key of the new CA is missing")},
		},
		"the next CA is replaced if it has expired": {
			cluster: introduced(peer).Record(peer, next(expired)),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "the new CA has expired")},
		},
		"the next CA is replaced if its source changes again": {
			cluster: introduced(peer).From(v1alpha1.TLSSecrets).ExternalCA(peer, statetest.Fresh().CA("another")),
			ensures: []steps.Step{set(peer, steps.BeginRotation, "the CA of the certificate source changed again")},
		},
	}.run(t)
}

func formed(voters int) *statetest.Builder { return statetest.Formed(voters).Replicas(voters).TLS() }

func withoutVolumes(voters int) *statetest.Builder {
	return statetest.Ephemeral(voters).Replicas(voters).TLS()
}

func from(mode v1alpha1.TLSMode) *statetest.Builder { return formed(3).From(mode) }
