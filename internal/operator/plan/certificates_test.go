package plan_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// noCertificates are the ensures of a cluster whose certificates need nothing.
var noCertificates = append([]steps.Step{steps.SetAuthority{}}, certificateEnsures...)

func TestCertificates_AtRest(t *testing.T) {
	for _, voters := range []int{1, 3, 5} {
		for kind, plain := range map[string]func() *statetest.Builder{
			"":           func() *statetest.Builder { return statetest.Formed(voters).Replicas(voters) },
			" ephemeral": func() *statetest.Builder { return statetest.Ephemeral(voters).Replicas(voters) },
		} {
			for mode, certain := range map[string]func() *statetest.Builder{
				"its own CAs": func() *statetest.Builder { return plain().TLS() },
				"Secrets":     func() *statetest.Builder { return plain().TLS().From(v1alpha1.TLSSecrets) },
			} {
				t.Run(fmt.Sprintf("%d%s members with %s", voters, kind, mode), func(t *testing.T) {
					want, got := plan.Next(plain().Build()), plan.Next(certain().Build())
					got.Wake = 0
					if diff := cmp.Diff(want, got); diff != "" {
						t.Errorf("the decision differs from that without TLS (-without +with):\n%s", diff)
					}
				})
			}
		}
	}
}

func publish(name state.CertificateName, why string) steps.Step {
	return steps.PublishCertificate{Name: name, Renew: true, Why: why}
}

func TestCertificates_Issue(t *testing.T) {
	const bundle = "the CA bundle has changed"
	const third = 365 * 24 * time.Hour / 3
	longer := func(c *state.Cluster) {
		for _, name := range state.CertificateNames() {
			cert := c.TLS.Certificates[name]
			if name != state.ClientCertificate {
				cert.RenewAt = cert.NotAfter
			}
			c.TLS.Certificates[name] = cert
		}
	}
	expired := func(a *state.CAState) { a.Signer.NotAfter = statetest.Now }
	scenarios{
		"that is missing is issued": {
			cluster: formed(3).LoseCertificates(state.ServerCertificate),
			ensures: []steps.Step{publish(state.ServerCertificate, "there was none")},
		},
		"that is damaged is reissued": {
			cluster: formed(3).DamageCertificate(state.OperatorCertificate, "lacks the key tls.key"),
			ensures: []steps.Step{publish(state.OperatorCertificate, "its Secret lacks the key tls.key")},
		},
		"that lacks a wanted name is reissued": {
			cluster: formed(3).Differ(state.ServerCertificate, "lacks the DNS name etcd.example.com"),
			ensures: []steps.Step{publish(state.ServerCertificate, "lacks the DNS name etcd.example.com")},
		},
		"is renewed after two thirds of its lifetime, and not before": {
			cluster: formed(3).With(longer).Later(2 * third),
			ensures: []steps.Step{publish(state.ClientCertificate, "two thirds of its lifetime have passed")},
		},
		"that is not valid yet because the issuing clock was ahead is renewed": {
			cluster: formed(3).With(func(c *state.Cluster) {
				cert := c.TLS.Certificates[state.ServerCertificate]
				cert.NotBefore = c.Now.Add(time.Hour)
				c.TLS.Certificates[state.ServerCertificate] = cert
			}),
			ensures: []steps.Step{publish(state.ServerCertificate, "it is not valid yet: the clock was ahead when it was issued")},
		},
		"is kept if the operator's clock is behind: a new one would expire sooner": {
			cluster: formed(3).With(func(c *state.Cluster) {
				cert := c.TLS.Certificates[state.ServerCertificate]
				cert.NotBefore = c.Now.Add(2 * cert.Wanted.Lifetime)
				cert.RenewAt, cert.NotAfter = cert.NotBefore.Add(time.Hour), cert.NotBefore.Add(2*time.Hour)
				c.TLS.Certificates[state.ServerCertificate] = cert
			}),
			absent: noCertificates,
		},
		"is renewed on request": {
			cluster: formed(3).Later(time.Hour).With(askedAt(time.Hour)),
			ensures: []steps.Step{
				publish(state.PeerCertificate, asked), publish(state.ServerCertificate, asked),
				publish(state.ClientCertificate, asked), publish(state.OperatorCertificate, asked),
			},
		},
		"is not renewed twice for the same request": {
			cluster: formed(3).Later(time.Hour).Issue(state.CertificateNames()...).Serve(0, 1, 2).With(askedAt(time.Hour)).
				Later(time.Hour),
			absent: noCertificates,
		},
		"is renewed at the requested time, and not before": {
			cluster: formed(3).With(askedAt(time.Hour)), absent: noCertificates, wake: time.Hour,
			pending: []string{"AsSpecified: 2026-11-21T13:00:00Z"},
		},
		"is not renewed for an invalid timestamp": {
			cluster: formed(3).With(annotated(v1alpha1.AnnotationRenewCertificates, "now")), absent: noCertificates,
			blocked: []string{`InvalidSpec: quorate.dev/renew-certificates | "now"`},
		},
		"is checked again when its renewal is due": {
			cluster: formed(3).With(longer).Later(2*third - time.Minute), absent: noCertificates, wake: time.Minute,
		},
		"is republished unchanged with the current CA bundle": {
			cluster: formed(3).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")),
			ensures: []steps.Step{steps.PublishCertificate{Name: state.PeerCertificate, Why: bundle}},
			blocked: []string{"RotatingCA of demo-2", "RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"that cannot be reissued stays in use until the next CA signs": {
			cluster: introduced(state.PeerSide).LoseKey(state.PeerSide).Differ(state.PeerCertificate, "lacks the DNS name x"),
			step:    set(state.PeerSide, steps.SwitchCA, "all members and clients trust the new CA"),
			absent:  []steps.Step{steps.PublishCertificate{}},
		},
		"is not issued by an expired CA": {
			cluster: formed(3).Differ(state.PeerCertificate, "lacks the DNS name x").Record(state.PeerSide, func(a *state.CAState) {
				a.Signer.RenewAt = statetest.Now
				expired(a)
			}),
			ensures: []steps.Step{set(state.PeerSide, steps.BeginRotation, "two thirds of its lifetime have passed")},
			absent:  []steps.Step{steps.PublishCertificate{}},
			pending: []string{"RotatingCA: peer"},
		},
		"that cannot be reissued is republished from the operator's memory": {
			cluster: formed(3).LoseKey(state.PeerSide).LoseCertificates(state.PeerCertificate).
				BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust().With(remembered),
			ensures: []steps.Step{publish(state.PeerCertificate,
				"it was lost along with the key of its CA")},
			blocked: []string{"RotatingCA of demo-2", "RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"that is lost and cannot be reissued is reported, and no running member is touched": {
			cluster: formed(3).LoseKey(state.PeerSide).LoseCertificates(state.PeerCertificate).
				BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust(),
			blocked: []string{
				"CertificateProblem with action: demo-peer-tls", "RotatingCA of demo-2",
				"RotatingCA of demo-2: demo-0, demo-1",
			},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"that is lost and cannot be reissued: ephemeral Pods must not be deleted": {
			cluster: statetest.Ephemeral(3).TLS().LoseKey(state.PeerSide).LoseCertificates(state.PeerCertificate).
				BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust(),
			blocked: []string{
				"CertificateProblem with action: demo-peer-tls | etcdctl snapshot save", "RotatingCA of demo-2",
				"RotatingCA: demo-2",
			},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"that is lost and cannot be reissued makes the next CA sign if there is no quorum": {
			cluster: formed(3).LoseKey(state.PeerSide).LoseCertificates(state.PeerCertificate).Unlisted().
				BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust(),
			step: set(state.PeerSide, steps.SwitchCA,
				"the old CA has expired, or its certificates are lost"),
			blocked: []string{"CertificateProblem with action: demo-peer-tls", "QuorumLost", "StartingMember: demo-0"},
		},
		"from a foreign CA counts as lost: the remembered one is republished": {
			cluster: rotatingWithoutKey().With(foreign).With(remembered),
			ensures: []steps.Step{publish(state.PeerCertificate,
				"it was lost along with the key of its CA")},
			blocked: []string{"RotatingCA of demo-2: demo-0", "RotatingCA of demo-2: demo-0, demo-1"},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"from a foreign CA counts as lost: it is reported": {
			cluster: rotatingWithoutKey().With(foreign),
			blocked: []string{
				"CertificateProblem with action: demo-peer-tls", "RotatingCA of demo-2: demo-0",
				"RotatingCA of demo-2: demo-0, demo-1",
			},
			pending: []string{"RotatingCA: peer | demo-0, demo-1, demo-2"},
		},
		"from a foreign CA counts as lost: the next CA signs if there is no quorum": {
			cluster: rotatingWithoutKey().With(foreign).Unlisted(),
			step: set(state.PeerSide, steps.SwitchCA,
				"the old CA has expired, or its certificates are lost"),
			blocked: []string{"CertificateProblem with action: demo-peer-tls", "QuorumLost", "StartingMember: demo-0"},
		},
	}.run(t)
}

// asked is why a certificate is renewed that was not due.
const asked = "renewal was requested"

// askedAt requests the renewal of certificates issued before this offset from the start.
func askedAt(after time.Duration) func(*state.Cluster) {
	return annotated(v1alpha1.AnnotationRenewCertificates, when(after))
}

func when(after time.Duration) string { return statetest.Now.Add(after).UTC().Format(time.RFC3339) }

// rotatingWithoutKey is a cluster that lost the key of the CA of its peers, which is being rotated because of that.
func rotatingWithoutKey() *statetest.Builder {
	return formed(3).LoseKey(state.PeerSide).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust()
}

func foreign(c *state.Cluster) {
	cert := c.TLS.Certificates[state.PeerCertificate]
	cert.Issuer = ""
	c.TLS.Certificates[state.PeerCertificate] = cert
}

func remembered(c *state.Cluster) {
	cert := c.TLS.Certificates[state.PeerCertificate]
	cert.Remembered = true
	c.TLS.Certificates[state.PeerCertificate] = cert
}

func TestCertificates_External(t *testing.T) {
	sourced := func() *statetest.Builder { return formed(3).From(v1alpha1.TLSSecrets) }
	managed := func() *statetest.Builder { return formed(3).From(v1alpha1.TLSCertManager) }
	another := statetest.Fresh().CA("another")
	renewed := func(b *statetest.Builder, name state.CertificateName) *statetest.Builder {
		signer := b.Build().TLS.CA(name.Side()).Signer
		return b.Renew(name, another).Renew(name, signer)
	}
	outdated := func(m *state.Member) { m.Pod.Trust = "demo-trust-former" }
	scenarios{
		"is taken when it is new": {
			cluster: renewed(sourced(), state.ServerCertificate),
			ensures: []steps.Step{publish(state.ServerCertificate, "its source my-server has a new certificate")},
		},
		"is requested from cert-manager each time": {cluster: managed(), ensures: []steps.Step{steps.RequestCertificates{}}},
		"is taken from what cert-manager issued": {
			cluster: renewed(managed(), state.ClientCertificate), ensures: []steps.Step{steps.RequestCertificates{},
				publish(state.ClientCertificate, "its source demo-client-issued has a new certificate")},
		},
		"is copied again if the published one is lost": {
			cluster: sourced().LoseCertificates(state.PeerCertificate),
			ensures: []steps.Step{publish(state.PeerCertificate, "its source my-peer has a new certificate")},
		},
		"from another CA is not taken before all members trust that CA": {
			cluster: sourced().ExternalCA(state.PeerSide, another), absent: []steps.Step{steps.PublishCertificate{}},
			ensures: []steps.Step{set(state.PeerSide, steps.BeginRotation, "the certificate source has a new CA")},
			pending: []string{"RotatingCA: peer"},
		},
		"for peers is not taken while a member may still demand another common name": {
			cluster: renewed(sourced(), state.PeerCertificate).Member(1, demanding), absent: []steps.Step{steps.PublishCertificate{}},
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
		},
		"for clients does not wait for members to restart": {
			cluster: renewed(sourced(), state.ServerCertificate).Member(1, outdated),
			ensures: []steps.Step{publish(state.ServerCertificate, "its source my-server has a new certificate")},
			blocked: []string{"RotatingCA of demo-1", "RotatingCA of demo-1"},
		},
		"that is unusable is reported, with the expiry of the one still in use": {
			cluster: sourced().ExternalProblem(state.ServerCertificate, "Secret my-server: key tls.crt: has expired"),
			blocked: []string{"CertificateProblem: my-server | tls.crt | 2027-11-21 12:00"},
		},
		"that cannot be used when there is none yet": {
			cluster: statetest.Bootstrap(1).Replicas(1).TLS().From(v1alpha1.TLSSecrets).LoseCertificates(state.PeerCertificate).
				ExternalProblem(state.PeerCertificate, "Secret my-peer does not exist"),
			blocked: []string{"CertificateProblem: my-peer", "Bootstrapping of demo-0", "Bootstrapping"},
		},
		"is reported if its CA is near the end of its lifetime, even though it expires later": {
			cluster: sourced().Record(state.PeerSide, func(a *state.CAState) {
				a.Signer.RenewAt, a.Signer.NotAfter = statetest.Now.Add(-1000*day), statetest.Now.Add(400*day)
			}),
			absent: noCertificates, pending: []string{"AsSpecified about demo-peer-tls: 2027-12-26T12:00:00Z"},
		},
		"is not reported while its CA is still valid for long": {
			cluster: sourced().Record(state.PeerSide, func(a *state.CAState) { a.Signer.RenewAt = statetest.Now }),
			absent:  noCertificates,
		},
		"that is unusable, while a CA in the current chain expires first": {
			cluster: mortal(sourced()).ExternalProblem(state.PeerCertificate, "Secret my-peer: does not exist"),
			blocked: []string{"CertificateProblem: my-peer | 2027-02-19"},
		},
		"that is unusable, after the one in use has expired": {
			cluster: mortal(sourced()).Later(91*day).ExternalProblem(state.PeerCertificate, "Secret my-peer: does not exist"),
			blocked: []string{"CertificateProblem: my-peer | 2027-02-19"},
		},
		"from cert-manager keeps the former CA until the user has it reissued": {
			cluster: managed().Renew(state.ServerCertificate, another), absent: []steps.Step{steps.PublishCertificate{}},
			blocked: []string{"CertificateProblem: demo-client-issued | ca.crt | demo-client-issued, demo-operator-issued"},
		},
	}.run(t)
}

const day = 24 * time.Hour

// mortal makes a CA in the peer certificate's chain expire after 90 days, before the certificate does.
func mortal(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) {
		cert := c.TLS.Certificates[state.PeerCertificate]
		cert.RenewAt, cert.NotAfter = statetest.Now.Add(60*day), statetest.Now.Add(90*day)
		c.TLS.Certificates[state.PeerCertificate] = cert
	})
}

func TestCertificates_Trust(t *testing.T) {
	former := formed(3).Build().TLS.Trust
	name := func(b *statetest.Builder) string { return b.Build().TLS.Trust }
	stale := func() *statetest.Builder {
		return formed(3).With(func(c *state.Cluster) {
			c.TLS.Trusts["demo-trust-b"], c.TLS.Trusts["demo-trust-a"] = state.CABundleConfigMap{}, state.CABundleConfigMap{}
		})
	}
	fresh := introduced(state.PeerSide).LoseTrusts()
	scenarios{
		"is published first": {
			cluster: fresh, ensures: []steps.Step{steps.PublishTrust{Name: name(introduced(state.PeerSide))}},
			absent: []steps.Step{steps.PruneTrust{}}, pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
		},
		"is not published again": {cluster: formed(3), absent: noCertificates},
		"that no Pod mounts is deleted": {
			cluster: stale(), ensures: []steps.Step{steps.PruneTrust{Names: []string{"demo-trust-a", "demo-trust-b"}}},
		},
		"that a member's Pod mounts is kept: it could not start again without": {
			cluster: formed(3).BeginRotation(state.PeerSide, statetest.Fresh().CA("next")).PublishTrust().
				Bundle(state.CertificateNames()...),
			absent: []steps.Step{steps.PruneTrust{}}, pending: []string{"RotatingCA: demo-0, demo-1, demo-2"},
			blocked: []string{"RotatingCA of demo-2: minAvailable 3", "RotatingCA of demo-2: demo-0, demo-1"},
		},
		"that the Pod of a removed member mounts is kept": {
			cluster: stale().LeftoverPod(4).With(func(c *state.Cluster) {
				c.Leftovers.Pods[0].Trust, c.Leftovers.Pods[0].Terminating = "demo-trust-a", true
			}),
			ensures: []steps.Step{steps.PruneTrust{Names: []string{"demo-trust-b"}}}, blocked: []string{"ScalingDown about demo-4"},
		},
		"is kept while a Pod cannot be read, which may mount it": {
			cluster: stale().NoPod(1).With(unreadablePod), absent: []steps.Step{steps.PruneTrust{}},
			blocked: []string{"OwnershipConflict with action: demo-1", "StartingMember: demo-1"},
		},
		"that is wanted is kept also when no Pod mounts it yet": {
			cluster: formed(3).NoPod(0, 1, 2).Unlisted().With(func(c *state.Cluster) { delete(c.TLS.Trusts, "none") }),
			absent:  []steps.Step{steps.PruneTrust{}}, blocked: []string{"QuorumLost"},
			step: startTogether(secured(resumed(3, 0), formed(3)), secured(resumed(3, 1), formed(3)), secured(resumed(3, 2), formed(3))),
		},
	}.run(t)
	if former == name(introduced(state.PeerSide)) {
		t.Error("a new CA does not change the name of the trust bundle")
	}
}

// secured is the launch of a bootstrapped member in this cluster, which speaks TLS.
func secured(l steps.Launch, b *statetest.Builder) steps.Launch {
	c := b.Build()
	m := c.Members[l.Incarnation.Slot]
	l.Incarnation.MemberID, l.Incarnation.ClusterID = m.ID, c.Latch.ClusterID
	l.Incarnation.PeerURL, l.Incarnation.BootstrapList = metadata.PeerURL(c.Object, m.Slot), c.Latch.InitialCluster
	l.Volume, l.VolumeUID = m.Volume.Name, m.Volume.UID
	l.Start.InitialCluster = b.List(m.Slot)
	l.Start.Trust, l.Start.Certificates = c.TLS.Trust, c.TLS.Revision()
	return l
}

func TestCertificates_RefreshMembers(t *testing.T) {
	fresh := func() *statetest.Builder { return formed(3).Issue(state.ServerCertificate) }
	bring := func(slot int) steps.Step {
		return steps.RefreshCertificates{Member: memberAt(slot), PodUID: podUID(slot), Revision: fresh().Build().TLS.Revision()}
	}
	reported := func(m *state.Member) { m.Pod.Certificates = fresh().Build().TLS.Revision() }
	scenarios{
		"each Pod is refreshed, and each member is watched": {
			cluster: fresh(), ensures: []steps.Step{bring(0), bring(1), bring(2)},
			pending: []string{"CertificateRenewing: demo-0, demo-1, demo-2"},
			wake:    time.Second,
		},
		"a Pod is refreshed once": {
			cluster: fresh().Member(0, reported).Member(1, reported).Member(2, reported), absent: []steps.Step{steps.RefreshCertificates{}},
			pending: []string{"CertificateRenewing: demo-0, demo-1, demo-2"}, wake: time.Second,
		},
		"a member is watched until it serves the new certificates": {cluster: fresh().Serve(0, 1), ensures: []steps.Step{bring(2)},
			pending: []string{"CertificateRenewing: demo-2"}, wake: time.Second},
		"a member that does not run is refreshed, but not watched": {
			cluster: fresh().Serve(0, 2).Crash(1), ensures: []steps.Step{bring(1)}, blocked: []string{"StartingMember: demo-1"},
		},
		"a Pod that is being deleted is left alone": {
			cluster: fresh().Serve(0, 2).Terminate(1), absent: []steps.Step{steps.RefreshCertificates{}},
			blocked: []string{"StartingMember: demo-1"},
		},
		"nothing is left to do when all serve them": {cluster: fresh().Serve(0, 1, 2), absent: noCertificates},
		"not while a certificate is missing": {
			cluster: formed(3).LoseCertificates(state.PeerCertificate), absent: []steps.Step{steps.RefreshCertificates{}},
		},
	}.run(t)
}

// The operator wakes up to warn about an expiring certificate that it does not issue.
func TestCertificates_ExternalExpiryWake(t *testing.T) {
	sourced := func() *statetest.Builder { return statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets) }
	before := nextWithoutPatchNote(sourced().Build())
	if len(before.Problems) > 0 || before.Wake == 0 {
		t.Fatalf("at first: %v, wakes after %s", before.Problems, before.Wake)
	}
	t.Run("then", func(t *testing.T) {
		then := nextWithoutPatchNote(sourced().Later(before.Wake).Build()).Problems.Notes()
		if !slices.ContainsFunc(then, func(p reasons.Problem) bool { return meets(p, "AsSpecified about demo-peer-tls") }) {
			t.Errorf("after %s there is no warning: %q", before.Wake, heard(then))
		}
		checkWording(t, then)
	})
}

func TestCertificates_ExpiryRequiresAction(t *testing.T) {
	sourced := func() *statetest.Builder { return mortal(statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets)) }
	end := statetest.Now.Add(90 * day)
	expired := []string{"CertificateExpired about demo-peer-tls with action: my-peer"}
	pause := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	warnings{
		"not while it is valid for long": {cluster: sourced().Later(30 * day)},
		"with a deadline": {
			sourced().Later(85 * day), []string{"CertificateExpiring about demo-peer-tls with action: my-peer"}, end,
		},
		"from cert-manager, with where to look": {
			mortal(statetest.Formed(3).TLS().From(v1alpha1.TLSCertManager)).Later(85 * day),
			[]string{"CertificateExpiring about demo-peer-tls: demo-peer | cert-manager"}, end,
		},
		"once it has expired": {cluster: sourced().Later(91 * day), want: expired},
		"also if its source is unusable": {
			cluster: sourced().Later(91*day).ExternalProblem(state.PeerCertificate, "Secret my-peer: has expired"), want: expired,
		},
		"not one that the operator renews": {cluster: statetest.Formed(3).TLS().Later(350 * day)},
		"unless the cluster is paused": {
			mortal(statetest.Formed(3).TLS()).Later(85 * day).Spec(pause), []string{"CertificateExpiring: quorate resume demo"}, end,
		},
	}.run(t)
}
