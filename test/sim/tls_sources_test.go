package sim

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

// migration is a cluster whose certificates change their source. The world's invariants require that the members and a
// client accept each other throughout.
type migration struct {
	*advised
	issuer issuer
	pods   map[types.UID]bool
}

func inMode(mode v1alpha1.TLSMode) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS = kubetest.Cluster(mode).Spec.TLS
		s.TLS.ClientGrace = &metav1.Duration{Duration: time.Hour}
	}
}

func migrating(t *testing.T, from v1alpha1.TLSMode, edits ...specEdit) *migration {
	t.Helper()
	w := &migration{advised: emptyWorld(t, 6), pods: map[types.UID]bool{}}
	w.apply(3, append(edits, inMode(from))...)
	w.issuer = issuer{kubetest.NewTLS(t, w.cluster(), w.now), w.advised}
	w.always(func() {
		w.user.acknowledge()
		for _, pod := range view[*corev1.Pod](w.store) {
			w.pods[pod.UID] = true
		}
	})
	w.switchTo(from)
	w.rest()
	w.user.load()
	return w
}

// switchTo sets the mode. Unless the operator issues the certificates then, the issuer does, with new CAs for these sides.
func (w *migration) switchTo(mode v1alpha1.TLSMode, newCAs ...state.Side) {
	w.edit(inMode(mode))
	for _, side := range newCAs {
		w.issuer.CAs[side] = pkitest.CA(w.t, fmt.Sprint(side, w.now.Unix()), w.now)
	}
	if w.issuer.Cluster = w.cluster(); mode != v1alpha1.TLSManaged {
		w.issuer.issue()
	}
}

// finishes waits until each member serves the new source's certificates, and trusts nothing else.
func (w *migration) finishes() {
	w.t.Helper()
	w.await("the end of the change", func() bool {
		if !certs.HasSource(w.cluster()) {
			return w.unsettled() == ""
		}
		return w.unsettledPods() == "" && !slices.ContainsFunc(w.runningPods(), func(p running) bool {
			return !onlyTrusts(p.c.peerTrust, w.issuer.CAs[state.PeerSide]) || !onlyTrusts(p.c.clientTrust, w.issuer.CAs[state.ClientSide])
		})
	})
	w.rest()
}

func onlyTrusts(bundle string, ca pki.Pair) bool { return bytes.Equal([]byte(bundle), ca.Cert) }

var bothSides = []state.Side{state.PeerSide, state.ClientSide}

// Each member restarts once to trust the new CAs, and once to stop trusting the former ones.
func TestTLSMode_ChangeWithoutOutage(t *testing.T) {
	modes := []v1alpha1.TLSMode{v1alpha1.TLSManaged, v1alpha1.TLSSecrets, v1alpha1.TLSCertManager}
	for _, from := range modes {
		for _, to := range modes {
			if from == v1alpha1.TLSManaged && to == from {
				continue
			}
			t.Run(fmt.Sprint(from, " to ", to), func(t *testing.T) {
				w := migrating(t, from)
				w.switchTo(to, bothSides...)
				if w.finishes(); len(w.pods) != 9 {
					t.Errorf("there were %d Pods, want 3 for each member", len(w.pods))
				}
			})
		}
	}
}

func TestTLSMode_ChangeWithSameCAs(t *testing.T) {
	w := migrating(t, v1alpha1.TLSSecrets)
	for i, mode := range []v1alpha1.TLSMode{v1alpha1.TLSCertManager, v1alpha1.TLSSecrets} {
		w.switchTo(mode)
		if w.finishes(); len(w.pods) != 6+3*i {
			t.Errorf("there were %d Pods until the mode %s, want one restart of each member", len(w.pods), mode)
		}
	}
}

func TestTLSMode_ChangeOfOtherClusters(t *testing.T) {
	for name, edit := range map[string]specEdit{
		"one member": func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = new(int32(1)) },
		"ephemeral":  inMemory,
	} {
		t.Run(name, func(t *testing.T) {
			w := migrating(t, v1alpha1.TLSSecrets, edit)
			w.switchTo(v1alpha1.TLSManaged)
			w.finishes()
		})
	}
}

func TestTLSMode_ChangeIsDisturbed(t *testing.T) {
	for name, disturb := range map[string]func(*migration){
		"etcd crashes":              func(w *migration) { w.etcd.Stop(string(w.runningPods()[0].pod.UID)) },
		"a Pod is deleted":          func(w *migration) { w.deletePods("demo-0") },
		"the trust bundle is lost":  func(w *migration) { w.damageTrust(0, false) },
		"the cluster grows":         func(w *migration) { w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = new(int32(5)) }) },
		"yet other CAs are given":   func(w *migration) { w.switchTo(v1alpha1.TLSSecrets, bothSides...) },
		"another peer CA is given":  func(w *migration) { w.switchTo(v1alpha1.TLSSecrets, state.PeerSide) },
		"the operator should issue": func(w *migration) { w.switchTo(v1alpha1.TLSManaged) },
	} {
		for to, steps := range map[v1alpha1.TLSMode]int{v1alpha1.TLSManaged: 30, v1alpha1.TLSCertManager: 8} {
			t.Run(fmt.Sprintf("%s on the way to %s", name, to), func(t *testing.T) {
				w := migrating(t, v1alpha1.TLSSecrets)
				w.switchTo(to, bothSides...)
				w.steps(steps)
				disturb(w)
				w.finishes()
			})
		}
	}
}
