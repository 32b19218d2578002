package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
)

// noChangeToTLS is why the other schedules change no peer URL.
const noChangeToTLS = "TestChangesToTLS has schedules of its own"

// TestChangesToTLS runs random schedules in which a cluster changes from plain text to TLS, with all the usual faults
// and edits before and during the change. In the end, nothing is left in plain text.
func TestChangesToTLS(t *testing.T) {
	seen := newCoverage()
	runTenth(t)
	checkInParallel(t, func(r *rapid.T) { changeToTLS(r, seen) })
	t.Log(seen)
	checkReachedHere(t, seen, noChangeToTLS)
}

func changeToTLS(r *rapid.T, seen *coverage) {
	w := newWorld(4)
	defer w.endOperations()
	w.seen.schedules = 1
	ephemeral := rapid.IntRange(0, 3).Draw(r, "ephemeral") == 0
	w.tls, w.acknowledges = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)}, true
	drawVersion(r, w)
	create(w, size(r), ephemeral)
	for range rapid.SampledFrom([]int{25, 25, 25, 3}).Draw(r, "rounds in plain text") {
		w.step(0)
		put(w)
	}
	usual := actionsOf(w, ephemeral)
	perform := func(from []action) {
		a := rapid.SampledFrom(from).Draw(r, "action")
		w.seen.actions[a.name]++
		a.do(r)
		w.check()
		stopOnFailure(r, w)
	}
	for range rapid.IntRange(0, 3).Draw(r, "actions before") {
		perform(usual)
	}
	w.enableTLS(rapid.Bool().Draw(r, "plain clients"))
	during := slices.Concat(usual, []action{
		{"the user asks for a rotation of the CAs", func(*rapid.T) { w.askForRotation() }},
	})
	for range rapid.IntRange(3, 20).Draw(r, "actions") {
		perform(during)
		if rapid.Bool().Draw(r, "advances") {
			w.advanceTLS()
		}
	}
	settle(w)
	stopOnFailure(r, w)
	w.countSteps()
	seen.add(w.seen)
}

// enableTLS also applies to an EtcdCluster that is created again.
func (w *world) enableTLS(plainClients bool) {
	w.tls = &v1alpha1.TLSSpec{PlainClients: &plainClients, ClientGrace: &metav1.Duration{Duration: time.Hour}}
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
	const facts = "internal/operator/plan/fact_need.go"
	return []mutant{
		{
			name:   "change a peer URL before all members have certificates",
			breaks: "every member can dial https before a peer URL uses it",
			in:     "TestChangesToTLS",
			edits: []mutation{{
				facts, "|| !c.AllHaveCertificates() {",
				"|| !c.AllHaveCertificates() && (!MUTANT || c.TLS == nil || c.Ephemeral()) {",
			}},
		},
		{
			name:   "change the next peer URL before the last member has restarted",
			breaks: "at most one member cannot be dialed",
			in:     "TestChangesToTLS",
			edits: []mutation{
				{
					"internal/operator/plan/way_peer_url.go", "if undialable(other) || peerURLUnrecorded(other) {",
					"if (undialable(other) || peerURLUnrecorded(other)) && !MUTANT {",
				},
				{
					facts, "rank(!undialable(a)), rank(!undialable(b))",
					"rank(undialable(a) == MUTANT), rank(undialable(b) == MUTANT)",
				},
			},
		},
		{
			name:   "listen on the scheme in the spec",
			breaks: "a member listens on the URL that its peers dial",
			in:     "TestChangesToTLS",
			edits: []mutation{{
				"internal/cluster/resources/flags.go", "!state.PlainURL(r.incarnation.PeerURL))",
				"(MUTANT || !state.PlainURL(r.incarnation.PeerURL)))",
			}},
		},
	}
}
