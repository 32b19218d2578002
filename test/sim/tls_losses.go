package sim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// noteLoss detects that a CA is lost for good: its Secret is unreadable, and there is no record of what the Pods trust.
// The operator then asks for all Pods to be deleted, and they start with a new CA. It also detects a stopped majority
// that cannot start again, in which case the next CA signs immediately.
func (w *world) noteLoss() {
	if !w.speaksTLS() {
		return
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		s, exists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, side))
		if exists {
			if a, err := certs.ParseCA(s); err == nil {
				w.user.lost = w.user.lost || w.user.loaded && a.Recovery != "" // created from scratch: it trusts the former CA
				w.noteStandstill(side, s, a.Signer.Key)
				w.noteSilence(side, a.Signer.Key)
				continue
			}
		}
		if !w.anyTrustKnown() {
			w.lockOut("the %s CA is lost for good", side)
		}
	}
}

// lockOut records that the user can no longer learn of the next CA.
func (w *world) lockOut(why string, args ...any) {
	if w.user.loaded && !w.user.lost {
		w.log(why, args...)
		w.user.lost = true
	}
}

// noteStandstill: no majority serves, and none will without a certificate that cannot be issued. Members of the former
// CA and of the next do not accept each other until all have restarted.
func (w *world) noteStandstill(side state.Side, caSecret *corev1.Secret, key bool) {
	if key || w.formed == 0 || w.truth().quorate {
		return
	}
	for _, name := range state.CertificateNames() {
		if name == state.ClientCertificate || name.Side() != side {
			continue
		}
		s, exists := get[*corev1.Secret](w.store, namespace, certs.CertificateSecretName(clusterName, name))
		if exists {
			if _, _, _, err := certs.CertificateIn(s); err == nil && certs.IssuerID(caSecret, s) != "" {
				continue
			}
		}
		w.interrupted = true
		w.lockOut("no majority serves, and the %s certificate is lost with the key of its CA", name)
	}
}

// noteSilence: clients cannot learn of the next CA without their Secret, which cannot be issued before that CA signs.
func (w *world) noteSilence(side state.Side, key bool) {
	if key || side != state.ClientSide || w.formed == 0 || w.user.secret() != nil {
		return
	}
	w.lockOut("the client certificate is lost with the key of its CA")
}

func (w *world) anyTrustKnown() bool {
	for _, pod := range view[*corev1.Pod](w.store) {
		cm, exists := get[*corev1.ConfigMap](w.store, namespace, trustNameOf(pod))
		if exists {
			if _, err := certs.ParseTrust(clusterName, cm); err == nil {
				return true
			}
		}
	}
	return false
}

func trustNameOf(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.ConfigMap != nil {
			return v.ConfigMap.Name
		}
	}
	return ""
}
