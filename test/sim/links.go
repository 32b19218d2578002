package sim

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
)

// running is a Pod whose etcd runs, or is about to.
type running struct {
	pod *corev1.Pod
	c   *container
}

func (w *world) runningPods() []running {
	var list []running
	for _, pod := range view[*corev1.Pod](w.store) {
		c := w.kube.containers[pod.UID]
		if c == nil || !c.started {
			continue
		}
		if s, _ := w.etcd.State(string(pod.UID)); s.Running || c.starting {
			list = append(list, running{pod, c})
		}
	}
	return list
}

// peerVerdict is the first member's verdict on the second one's peer certificate. A peer presents the same certificate
// as a client and as a server.
func (w *world) peerVerdict(of, about running) verdict {
	if listensInPlainText(of.pod) || listensInPlainText(about.pod) {
		return verdict{} // the other one dials it without TLS
	}
	l := about.c.peerLeaf()
	v := w.verifier.judge(of.c.peerTrust, l, w.now)
	if cn := of.c.paths.peerCommonName; v.problem == "" && cn != "" && w.verifier.leaf(l).Subject.CommonName != cn {
		v.problem = "its common name is not allowed"
	}
	return v
}

// link cuts off the members that the others do not accept, and those on partitioned nodes. If several groups accept
// only each other, the largest stays connected, because the etcd model supports isolated members but not split
// networks.
func (w *world) link() {
	pods := w.runningPods()
	w.resolve(pods)
	group := make([]int, len(pods))
	for i := range pods {
		group[i] = i
	}
	for i := range pods {
		for j := range i {
			if w.peerVerdict(pods[i], pods[j]).problem == "" && w.peerVerdict(pods[j], pods[i]).problem == "" {
				merge(group, group[i], group[j])
			}
		}
	}
	largest := largestGroup(group)
	for i, p := range pods {
		w.cutOff(p.pod, group[i] != largest)
	}
}

func merge(group []int, a, b int) {
	for i := range group {
		if group[i] == a {
			group[i] = b
		}
	}
}

func largestGroup(group []int) int {
	size, best := map[int]int{}, -1
	for _, g := range group {
		size[g]++
	}
	for _, g := range group {
		if best < 0 || size[g] > size[best] {
			best = g
		}
	}
	return best
}

func (w *world) cutOff(pod *corev1.Pod, untrusted bool) {
	if untrusted && !w.untrusted[pod.UID] {
		w.log("%s is accepted by no other member", pod.Name)
	}
	w.untrusted[pod.UID] = untrusted
	if cut := untrusted || w.partitioned[pod.Spec.NodeName] || w.stuckIn(pod).silent(); cut != w.cut[pod.UID] {
		w.cut[pod.UID] = cut
		w.etcd.Partition(string(pod.UID), cut)
	}
}

// operatorPair is a certificate that an operator may present, and the CAs that it trusts with it.
type operatorPair struct {
	leaf  leaf
	trust string
}

// noteCredentials remembers the certificates in the Secrets that an operator last listed, to find the CAs for the one
// that the observer passes to the etcd clients.
func (op *operator) noteCredentials(list any) {
	secrets, ok := list.(*corev1.SecretList)
	if !ok {
		return
	}
	for i := range secrets.Items {
		s := &secrets.Items[i]
		if pair, cert, bundle, err := certs.CertificateIn(s); err == nil {
			op.pairs[string(cert.Raw)] = operatorPair{leaf{string(pair.Cert), string(pair.Key)}, string(bundle.PEM())}
		}
	}
}

// pair is the certificate that the operator presents now, if it has one.
func (op *operator) pair() operatorPair {
	_, shown := op.credentials.Certificates(namespace + "/" + clusterName)
	if len(shown.Certificate) == 0 {
		return operatorPair{}
	}
	return op.pairs[string(shown.Certificate[0])]
}

// reach returns why an operator cannot talk to the process in the Pod, or nil. Every call counts as a new connection,
// so what only works over an existing connection fails.
func (w *world) reach(op *operator, t etcd.Target) error {
	c := w.kube.containers[types.UID(t.PodUID)]
	switch {
	case c == nil || !c.started:
		return nil // the model has no process there either
	case t.TLS != (c.paths.serverCert != ""):
		return errors.New("one side speaks TLS, the other does not")
	case !t.TLS:
		return nil
	}
	served, own := c.serverLeaf(), op.pair()
	if v := w.verifier.judge(own.trust, served, w.now); v.problem != "" {
		return fmt.Errorf("the member's certificate: %s", v.problem)
	}
	if err := w.verifier.leaf(served).VerifyHostname(t.ServerName); err != nil {
		return fmt.Errorf("the member's certificate: %w", err)
	}
	if v := w.verifier.judge(c.clientTrust, own.leaf, w.now); v.problem != "" {
		return fmt.Errorf("remote error: %s", v.problem)
	}
	return nil
}

// Handshake models etcd.Served: the fingerprint of the certificate at the address. With TLS 1.3, a client sees it
// even if its own certificate is rejected afterwards.
func (w prober) Handshake(_ context.Context, address string, _ *tls.Certificate) (string, error) {
	ip, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("handshake with %s: %w", address, err)
	}
	for uid, c := range w.kube.containers {
		s, _ := w.etcd.State(string(uid))
		if w.kube.ips[uid] != ip || !c.started || !s.Running || w.partitioned[c.node] || w.hidden[uid] {
			continue
		}
		shown := c.serverLeaf()
		if port == strconv.Itoa(metadata.PeerPort) {
			shown = c.peerLeaf()
		}
		if cert := w.verifier.leaf(shown); cert != nil {
			return pki.Fingerprint(cert), nil
		}
	}
	return "", fmt.Errorf("handshake with %s: nobody answers", address)
}
