package sim

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// tlsChangeActions change a cluster from plain text to TLS. In the end, nothing may be left in plain text.
func tlsChangeActions(w *world) []action {
	return []action{
		{"the user enables TLS", 3, withoutTLS, func(r *draws) { w.enableTLS(flip(r, "plain clients")) }},
		{"the change to TLS advances", 20, withTLS, func(*draws) { w.advanceTLS() }},
	}
}

// enableTLS also applies to an EtcdCluster that is created again.
func (w *world) enableTLS(plainClients bool) {
	w.tls = &v1alpha1.TLSSpec{PlainClients: &plainClients, ClientGrace: &metav1.Duration{Duration: time.Hour}}
	w.acknowledges = true
	w.editSpec("TLS", func(s *v1alpha1.EtcdClusterSpec) { s.TLS = w.tls.DeepCopy() })
}

// advanceTLS lets the operator work until it has changed a peer URL or replaced a Pod, so that the next action happens
// in the middle of the change.
func (w *world) advanceTLS() {
	stage := func() [2]int { return [2]int{len(w.secured), len(view[*corev1.Pod](w.store))} }
	before := stage()
	for i := 0; i < 30 && stage() == before; i++ {
		w.step(0)
		put(w)
	}
}

// plainTextMutants break the invariants of the change to TLS.
func plainTextMutants() []mutant {
	return []mutant{
		{
			name:   "change a peer URL before all members have certificates",
			breaks: "every member can dial https before a peer URL uses it",
			themes: "tls-change",
			edits: []mutation{{
				planDir + "facts/drift/need.go", "|| !c.AllHaveCertificates() {",
				"|| !c.AllHaveCertificates() && (!MUTANT || c.TLS == nil || c.Ephemeral()) {",
			}},
		},
		{
			name:   "change the next peer URL before the last member has restarted",
			breaks: "at most one member cannot be dialed",
			themes: "tls-change",
			edits: []mutation{
				{
					planDir + "rules/rollout/peer_url.go", "if trust.AwaitsTLSRestart(other) || trust.HTTPSPeerURLUnrecorded(other) {",
					"if (trust.AwaitsTLSRestart(other) || trust.HTTPSPeerURLUnrecorded(other)) && !MUTANT {",
				},
				{
					planDir + "facts/drift/order.go", "state.OneIf(!trust.AwaitsTLSRestart(a)), state.OneIf(!trust.AwaitsTLSRestart(b))",
					"state.OneIf(trust.AwaitsTLSRestart(a) == MUTANT), state.OneIf(trust.AwaitsTLSRestart(b) == MUTANT)",
				},
			},
		},
		{
			name:   "listen on the scheme in the spec",
			breaks: "a member listens on the URL that its peers dial",
			themes: "tls-change",
			edits: []mutation{{
				"internal/cluster/resources/member/flags.go", "!metadata.PlainURL(r.incarnation.PeerURL))",
				"(MUTANT || !metadata.PlainURL(r.incarnation.PeerURL)))",
			}},
		},
	}
}
