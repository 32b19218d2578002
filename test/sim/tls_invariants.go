package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// outage is a period in which no operator ran.
type outage struct{ from, to time.Time }

// afterOutage is how long after an outage certificates may still expire that could not have been renewed in time.
const afterOutage = 5 * time.Minute

// missed reports whether something expired while no operator ran to renew it.
func (w *world) missed(expiry time.Time) bool {
	for _, o := range w.outages {
		if !expiry.IsZero() && !expiry.Before(o.from) && !expiry.After(o.to.Add(afterOutage)) {
			return true
		}
	}
	return false
}

func (w *world) speaksTLS() bool {
	c := w.cluster()
	return c != nil && metadata.WantsTLS(c)
}

// checkCertificates: whatever the operator does, all running members accept each other and their users.
func (w *world) checkCertificates() {
	if !w.speaksTLS() || w.formed == 0 {
		return
	}
	members := slices.DeleteFunc(w.runningMembers(), func(m running) bool { return m.c.paths.serverCert == "" })
	var refused []refusal
	for i, a := range members {
		for j, b := range members {
			if i == j {
				continue
			}
			refused = append(refused, refusal{a.pod.Name, b.pod.Name, w.peerVerdict(a, b), b.c.peerLeaf()})
			w.checkCommon(state.PeerSide, a, b, a.c.peerTrust, b.c.peerTrust)
			w.checkCommon(state.ClientSide, a, b, a.c.clientTrust, b.c.clientTrust)
		}
		refused = append(refused, w.userVerdicts(a)...)
	}
	defer w.noteExpiry(members)
	w.judgeRefusals(slices.DeleteFunc(refused, func(r refusal) bool { return r.v.problem == "" }))
}

// noteExpiry: a member certificate that expired while no operator ran locks everyone out, including users without any
// guarantee.
func (w *world) noteExpiry(members []running) {
	for _, m := range members {
		w.interrupted = w.interrupted || w.missed(w.verifier.judge(m.c.clientTrust, m.c.serverLeaf(), w.now).expired)
	}
}

// hurried reports whether an outage came so close to the client CA's expiry that its successor became due within the
// grace period. Clients then get less time to load the new CA.
func (w *world) hurried() bool {
	s, exists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, state.ClientSide))
	if !exists || len(w.outages) == 0 {
		return false
	}
	a, err := certs.ParseCA(s)
	return err == nil && w.outages[len(w.outages)-1].to.Add(certs.ClientGrace(w.cluster())).After(a.Signer.RenewAt)
}

// refusal is one party's rejection of another's certificate.
type refusal struct {
	of, about string
	v         verdict
	shown     leaf
}

// judgeRefusals fails for each rejection that has no excuse. There are two excuses: a leaf is served that someone else
// put into the Secret or damaged there, or something expired while no operator ran. An excuse lasts until a majority
// serves, all have loaded the current trust bundle, and nothing is rejected any more, because if the CA's key is lost
// or expired too, new certificates come from a CA that is not loaded everywhere yet. A lost or damaged CA Secret alone
// excuses nothing.
func (w *world) judgeRefusals(refused []refusal) {
	for _, r := range refused {
		w.interrupted = w.interrupted || w.missed(r.v.expired) || w.foreign[r.shown.cert] || w.foreign[r.shown.key] ||
			w.hurried()
	}
	if len(refused) == 0 && w.interrupted && w.truth().quorate && !slices.ContainsFunc(w.runningPods(), w.behind) {
		w.interrupted = false
	}
	for _, r := range refused {
		if !w.interrupted {
			w.fail("%s does not accept %s: %s", r.of, r.about, r.v.problem)
		}
	}
}

// runningMembers returns the running processes of the current cluster's members. It omits those of a deleted
// EtcdCluster with the same name, whose CAs were deleted with it.
func (w *world) runningMembers() []running {
	var list []running
	for _, p := range w.runningPods() {
		s, _ := w.etcd.State(string(p.pod.UID))
		owner := metav1.GetControllerOf(p.pod)
		if s.ListedSelf && s.ClusterID == w.formed && owner != nil && owner.UID == w.cluster().UID {
			list = append(list, p)
		}
	}
	return list
}

// checkCommon: two members always have a CA in common, unless all CAs of one expired while no operator ran.
func (w *world) checkCommon(side state.Side, a, b running, trustA, trustB string) {
	if !w.verifier.common(trustA, trustB, w.now) &&
		!w.missed(w.verifier.lastExpiry(trustA)) && !w.missed(w.verifier.lastExpiry(trustB)) {
		w.fail("%s and %s have no %s CA in common", a.pod.Name, b.pod.Name, side)
	}
}

// userVerdicts: a user that loads the client Secret within the grace period, and before it acknowledges, is never
// rejected and never has to reject a member. Without a grace period, nothing is promised.
func (w *world) userVerdicts(m running) []refusal {
	u := w.user
	if !u.loaded || u.lost || certs.ClientGrace(w.cluster()) < time.Minute {
		return nil
	}
	served := m.c.serverLeaf()
	return []refusal{
		{"the user", m.pod.Name, w.verifier.judge(u.trust, served, w.now), served},
		{m.pod.Name, "the user", w.verifier.judge(m.c.clientTrust, u.leaf, w.now), u.leaf},
	}
}

// checkTrustDeletion: a ConfigMap that a Pod mounts is not deleted, unless it was damaged.
func (w *world) checkTrustDeletion(cm *corev1.ConfigMap) {
	live, exists := get[*corev1.ConfigMap](w.store, cm.Namespace, cm.Name)
	if !exists || live.ResourceVersion != cm.ResourceVersion && cm.ResourceVersion != "" {
		return
	}
	if _, err := certs.ParseTrust(clusterName, live); err != nil {
		return
	}
	for _, pod := range view[*corev1.Pod](w.store) {
		if trustNameOf(pod) == cm.Name {
			w.fail("ConfigMap %s is deleted while %s mounts it", cm.Name, pod.Name)
		}
	}
}

// useless reports whether no existing certificate gives a client or the operator access to the process. That happens
// after a CA is lost for good, or after an outage in which a CA expired, or the certificates of a CA without a key did.
// Stopping the process then does no harm.
func (w *world) useless(pod *corev1.Pod) bool {
	c := w.kube.containers[pod.UID]
	if c == nil || !w.interrupted && !w.user.lost {
		return false
	}
	for _, name := range []state.CertificateName{
		state.ClientCertificate, state.ServerCertificate, state.OperatorCertificate,
	} {
		s, exists := get[*corev1.Secret](w.store, namespace, certs.CertificateSecretName(clusterName, name))
		if !exists {
			continue
		}
		l := leaf{string(s.Data[corev1.TLSCertKey]), string(s.Data[corev1.TLSPrivateKeyKey])}
		if w.verifier.judge(c.clientTrust, l, w.now).problem == "" {
			return false
		}
	}
	return true
}

// outdated reports whether a Pod's trust bundle differs from the CA Secrets, or it still has a plain-text listener.
// These are the only reasons to restart a healthy, wanted member.
func (w *world) outdated(pod *corev1.Pod) bool {
	c := w.cluster()
	return c != nil && w.speaksTLS() && (trustNameOf(pod) != w.wantedTrust(c) || listensInPlainText(pod))
}

func (w *world) behind(p running) bool { return w.outdated(p.pod) }

func (w *world) wantedTrust(c *v1alpha1.EtcdCluster) string {
	peer, peerExists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, state.PeerSide))
	client, clientExists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, state.ClientSide))
	if !peerExists || !clientExists {
		return ""
	}
	peers, errPeers := certs.ParseCA(peer)
	clients, errClients := certs.ParseCA(client)
	if errPeers != nil || errClients != nil {
		return ""
	}
	return certs.WantedTrust(c, peers, clients, false)
}

// caVersions returns the versions of both CA Secrets.
func (w *world) caVersions() [2]string {
	var versions [2]string
	for i, side := range []state.Side{state.PeerSide, state.ClientSide} {
		if s, exists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, side)); exists {
			versions[i] = s.ResourceVersion
		}
	}
	return versions
}

// unsettled describes what is not yet final about the certificates, or returns "".
func (w *world) unsettled() string {
	c := w.cluster()
	if !w.speaksTLS() {
		return ""
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		if problem := w.unsettledCA(c, side); problem != "" {
			return fmt.Sprintf("the %s CA: %s", side, problem)
		}
	}
	for _, name := range state.CertificateNames() {
		if problem := w.unsettledCertificate(name); problem != "" {
			return fmt.Sprintf("the %s certificate: %s", name, problem)
		}
	}
	for _, cm := range view[*corev1.ConfigMap](w.store) {
		if cm.Labels[metadata.ComponentLabel] == metadata.ComponentTrust && cm.Name != w.wantedTrust(c) {
			return "ConfigMap " + cm.Name + " is left"
		}
	}
	return cmp.Or(w.plainTextLeft(), w.unsettledPods())
}

func (w *world) unsettledCA(c *v1alpha1.EtcdCluster, side state.Side) string {
	s, exists := get[*corev1.Secret](w.store, namespace, certs.CAName(clusterName, side))
	if !exists {
		return "there is none"
	}
	a, err := certs.ParseCA(s)
	switch {
	case err != nil:
		return err.Error()
	case a.Next != nil || a.Previous != nil:
		return "it is being rotated"
	case !a.Signer.Key || !w.now.Before(a.Signer.RenewAt),
		certs.CARotation(c) != "" && a.Rotation != certs.CARotation(c):
		return "it has to be rotated"
	}
	return ""
}

func (w *world) unsettledCertificate(name state.CertificateName) string {
	s, exists := get[*corev1.Secret](w.store, namespace, certs.CertificateSecretName(clusterName, name))
	if !exists {
		return "there is none"
	}
	pair, _, bundle, err := certs.CertificateIn(s)
	if err != nil {
		return err.Error()
	}
	if v := w.verifier.judge(string(bundle.PEM()), leaf{string(pair.Cert), string(pair.Key)}, w.now); v.problem != "" {
		return v.problem
	}
	if len(bundle.Certificates()) != 1 {
		return "several CAs are published with it"
	}
	return ""
}

func (w *world) unsettledPods() string {
	peer, _ := get[*corev1.Secret](w.store, namespace, certs.CertificateSecretName(clusterName, state.PeerCertificate))
	name := certs.CertificateSecretName(clusterName, state.ServerCertificate)
	server, _ := get[*corev1.Secret](w.store, namespace, name)
	for _, p := range w.runningPods() {
		shown := [2]string{p.c.peerLeaf().cert, p.c.serverLeaf().cert}
		if shown != [2]string{string(peer.Data[corev1.TLSCertKey]), string(server.Data[corev1.TLSCertKey])} {
			return p.pod.Name + " serves other certificates"
		}
		if w.outdated(p.pod) {
			return p.pod.Name + " trusts something else"
		}
	}
	return ""
}
