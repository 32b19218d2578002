package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// drawTLS draws how the cluster of the schedule speaks TLS, and how fast kubelets are.
func drawTLS(r *draws, w *world) {
	w.log("the cluster will use TLS")
	w.tls = &v1alpha1.TLSSpec{}
	if flip(r, "short lives") {
		w.tls.CertificateLifetime = &metav1.Duration{Duration: 24 * time.Hour}
		w.tls.CALifetime = &metav1.Duration{Duration: 30 * 24 * time.Hour}
	}
	grace := pick(r, "grace", []time.Duration{0, time.Hour, 24 * time.Hour})
	w.tls.ClientGrace = &metav1.Duration{Duration: grace}
	w.acknowledges = flip(r, "acknowledges")
	w.kube.lag = time.Duration(number(r, "kubelet lag", 0, 3)) * time.Second
	w.kube.resync = time.Duration(number(r, "kubelet resync", 5, 90)) * time.Second
}

// tlsActions are those of clusters that speak TLS.
func tlsActions(w *world) []action {
	return []action{
		{"the user asks for a rotation of the CAs", 3, withTLS, func(*draws) { w.askForRotation() }},
		{"the user acknowledges", 3, withTLS, func(*draws) { w.user.acknowledge() }},
		{"the user restarts", 3, withTLS, func(*draws) {
			w.log("the user restarts, and loads the client Secret: %t", w.user.load())
		}},
		{"the user asks for another SAN", 3, withTLS, func(*draws) { w.addSAN() }},
		{"a CA Secret is lost or damaged", 3, withTLS | sameCertificates, func(r *draws) {
			side := pick(r, "side", []state.Side{state.PeerSide, state.ClientSide})
			if w.mayDamage("CA") {
				w.damageSecret(certs.CAName(clusterName, side), number(r, "damage", 0, 5))
			}
		}},
		{"a certificate is lost or damaged", 3, withTLS | sameCertificates, func(r *draws) {
			name := pick(r, "name", state.CertificateNames())
			if w.mayDamage("certificate") {
				w.damageSecret(certs.CertificateSecretName(clusterName, name), number(r, "damage", 0, 6))
			}
		}},
		{"a trust ConfigMap is lost or damaged", 3, withTLS | sameCertificates, func(r *draws) {
			if w.mayDamage("trust") {
				w.damageTrust(number(r, "which", 0, 3), flip(r, "replaced"))
			}
		}},
		{"nothing of ours runs for a long time", 3, withTLS | sameCertificates, func(r *draws) { sleep(r, w) }},
		{"the CAs are rotated while kubelets are late", 3, withTLS | sameCertificates, func(r *draws) { w.rotateLate(drawPeriod(r, w, 10, 60)) }},
	}
}

// mayDamage reports whether the cluster can survive more damage. An ephemeral cluster cannot recreate all its Pods, so
// it survives only one kind of loss: of its CAs, its certificates or its trust bundle, or an expiry.
func (w *world) mayDamage(kind string) bool {
	if w.ephemeral() && w.damaged != "" && w.damaged != kind {
		return false
	}
	w.damaged = kind
	return true
}

func (w *world) askForRotation() {
	c := w.cluster()
	if c == nil {
		return
	}
	w.rotations++
	w.log("the user asks for rotation %d", w.rotations)
	c.Spec.TLS.CARotation = new(strconv.Itoa(w.rotations))
	must(w.store.update(c, false))
}

func (w *world) addSAN() {
	c := w.cluster()
	if c == nil {
		return
	}
	san := fmt.Sprintf("etcd-%d.example.com", len(c.Spec.TLS.ExtraSANs))
	w.log("the user asks for SAN %s", san)
	c.Spec.TLS.ExtraSANs = append(c.Spec.TLS.ExtraSANs, san)
	must(w.store.update(c, false))
}

// damageSecret deletes a Secret or damages it in one of several ways.
func (w *world) damageSecret(name string, how int) {
	s, exists := get[*corev1.Secret](w.store, namespace, name)
	if !exists {
		return
	}
	if s.Data == nil {
		s.Data = map[string][]byte{} // it was emptied earlier
	}
	switch how {
	case 0:
		w.log("someone deletes Secret %s", name)
		must(w.store.remove(refOf(s), nil, false))
		return
	case 1:
		w.log("someone removes tls.key of Secret %s", name)
		delete(s.Data, corev1.TLSPrivateKeyKey)
	case 2:
		w.log("someone overwrites tls.crt of Secret %s", name)
		s.Data[corev1.TLSCertKey] = []byte("garbage")
	case 3:
		w.log("someone overwrites tls.key of Secret %s", name)
		s.Data[corev1.TLSPrivateKeyKey] = []byte("garbage")
	case 4:
		w.log("someone overwrites ca.crt of Secret %s", name)
		s.Data["ca.crt"] = []byte("garbage")
	case 5:
		w.log("someone empties Secret %s", name)
		s.Data, s.Annotations = map[string][]byte{}, nil
	default:
		w.log("someone puts a foreign certificate into Secret %s", name)
		w.putForeign(s)
	}
	must(w.store.update(s, false))
}

func (w *world) putForeign(s *corev1.Secret) {
	ca, err := pki.NewCA("foreign", w.now, time.Hour)
	must(err)
	pair, err := pki.Issue(ca, pki.Request{
		CommonName: "foreign", DNSNames: []string{"foreign"}, Server: true, Client: true, Lifetime: time.Hour,
	}, w.now)
	must(err)
	s.Data = map[string][]byte{
		corev1.TLSCertKey: pair.Cert, corev1.TLSPrivateKeyKey: pair.Key, "ca.crt": ca.Cert,
	}
	w.foreign[string(pair.Cert)] = true
}

// trusts returns the ConfigMaps with the members' trust bundles, oldest first, because their names are random.
func (w *world) trusts() []*corev1.ConfigMap {
	list := slices.DeleteFunc(all[*corev1.ConfigMap](w.store), func(cm *corev1.ConfigMap) bool {
		return cm.Labels[metadata.ComponentLabel] != metadata.ComponentTrust
	})
	slices.SortFunc(list, func(a, b *corev1.ConfigMap) int {
		return cmp.Or(cmp.Compare(len(a.UID), len(b.UID)), strings.Compare(string(a.UID), string(b.UID)))
	})
	return list
}

func (w *world) damageTrust(which int, replaced bool) {
	list := w.trusts()
	if which >= len(list) {
		return
	}
	cm := list[which]
	w.log("someone deletes ConfigMap %s; replaces it: %t", cm.Name, replaced)
	must(w.store.remove(refOf(cm), nil, false))
	if replaced {
		cm.UID, cm.ResourceVersion = "", ""
		cm.Data["peer-ca.crt"] = "garbage"
		must(w.store.create(cm))
	}
}

// maxOutages limits a schedule's time jumps. Certificates that last for years would otherwise lead far into the future.
const maxOutages = 4

// sleep lets time pass with no operator running, until a certificate or CA is due for renewal or has expired, or a
// rotation's grace period is over.
func sleep(r *draws, w *world) {
	if !w.mayDamage("time") {
		return
	}
	until := w.deadlines()
	if len(until) == 0 || len(w.outages) >= maxOutages {
		return
	}
	w.sleepUntil(pickNamed(r, "past", until, func(d deadline) string { return d.name }).at.Add(time.Second))
}

// deadline is a time that matters for certificates.
type deadline struct {
	name string
	at   time.Time
}

// deadlines returns the future times that matter, in a fixed order. It omits CA expiry for an ephemeral cluster, whose
// members cannot be restarted to trust another CA.
func (w *world) deadlines() []deadline {
	c := w.cluster()
	if c == nil {
		return nil
	}
	list := []deadline{{"ten minutes", w.now.Add(10*time.Minute - time.Second)}, {"the grace period", w.now.Add(certs.ClientGrace(c))}}
	add := func(of string, renewal, expiry time.Time) {
		list = append(list, deadline{"the renewal of the " + of, renewal}, deadline{"the expiry of the " + of, expiry})
	}
	for _, name := range state.CertificateNames() {
		s, _ := get[*corev1.Secret](w.store, namespace, certs.CertificateSecretName(clusterName, name))
		if s == nil {
			continue
		}
		if _, cert, _, err := certs.CertificateIn(s); err == nil && !w.foreign[string(s.Data[corev1.TLSCertKey])] {
			add(string(name)+" certificate", pki.RenewAt(cert), cert.NotAfter)
		}
	}
	last := time.Time{}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		s, _ := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, side))
		if s == nil {
			continue
		}
		if a, err := certs.ParseCA(s); err == nil {
			add(string(side)+" CA", a.Signer.RenewAt, a.Signer.NotAfter)
			if last.IsZero() || a.Signer.NotAfter.Before(last) {
				last = a.Signer.NotAfter
			}
		}
	}
	return slices.DeleteFunc(list, func(d deadline) bool {
		t := d.at.Add(time.Second)
		return !t.After(w.now) || w.ephemeral() && !last.IsZero() && !t.Before(last.Add(-time.Hour))
	})
}
