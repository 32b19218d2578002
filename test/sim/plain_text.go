package sim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// listensInPlainText reports whether the Pod's etcd listens on http for its peers.
func listensInPlainText(pod *corev1.Pod) bool {
	return metadata.PlainURL(argument(pod, "--listen-peer-urls="))
}

// checkPeerURLUpdate: a peer URL changes only to https, only without a learner, and only while every member can dial
// https and every other member can be dialed.
func (w *world) checkPeerURLUpdate(call etcdmodel.Call) {
	if !metadata.SecureURL(call.PeerURL) {
		w.fail("the peer URL of member %x is changed to %s", call.ID, call.PeerURL)
	}
	t := w.truth()
	for _, m := range t.members {
		if !m.Voter {
			w.fail("the peer URL of member %x is changed while %x is a learner", call.ID, m.ID)
		}
	}
	for _, p := range w.runningPods() {
		s, _ := w.etcd.State(string(p.pod.UID))
		switch _, listed := t.find(s.MemberID); {
		case !listed:
		case p.c.paths.peerCert == "":
			w.fail("the peer URL of member %x is changed to https, which %s cannot dial", call.ID, p.pod.Name)
		case s.MemberID != call.ID && metadata.SecureURL(s.ListedURL) && listensInPlainText(p.pod):
			w.fail("the peer URL of member %x is changed while %s cannot be dialed either", call.ID, p.pod.Name)
		}
	}
}

// checkListener: a member listens on https only if etcd lists it so, or was asked to.
func (w *world) checkListener(pod *corev1.Pod) {
	s, _ := w.etcd.State(string(pod.UID))
	if metadata.PlainURL(s.ListedURL) && !listensInPlainText(pod) && !w.secured[s.MemberID] {
		w.fail("%s listens on https, although its peers dial %s", pod.Name, s.ListedURL)
	}
}

// plainTextLeft says what still uses plain text in a cluster with TLS; empty if nothing does.
func (w *world) plainTextLeft() string {
	for _, p := range w.runningPods() {
		if s, _ := w.etcd.State(string(p.pod.UID)); metadata.PlainURL(s.ListedURL) || listensInPlainText(p.pod) {
			return p.pod.Name + " has an http peer URL"
		}
	}
	for _, url := range w.cluster().Status.Endpoints {
		if metadata.PlainURL(url) {
			return "the status has the endpoint " + url
		}
	}
	return ""
}
