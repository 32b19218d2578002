//go:build e2e && kubeadm

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/test/framework/source"
	"github.com/quorate/quorate/test/framework/tenant"
)

// The kube-apiserver keeps running with the flags and certificates that it had.
func TestAdoptKubeadm_APIServerKeepsRunning(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	host := w.kubeadmEtcd()
	old := w.inUse(host.source, sessionTTL)
	c := w.create("demo", spec(3, version(releases.Etcd36), withTLS(mode(v1alpha1.TLSSecrets), func(s *v1alpha1.TLSSpec) {
		s.Secrets = &v1alpha1.SecretsTLS{Peer: peerSource, Server: serverSource, Client: clientSource}
	}), func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{source.Name}}
		s.Adopt = &v1alpha1.AdoptSpec{
			Endpoints: []string{"https://" + host.address + ":2379"}, ClientSecret: &v1alpha1.AdoptSecret{Name: clientSource},
		}
	}))
	// Peers get a new CA. Clients keep kubeadm's, which signs a server certificate that includes the old name.
	o := owner{c, pkitest.CA(t, "peers", time.Now()), pki.Pair{Cert: host.read("etcd/ca.crt"), Key: host.read("etcd/ca.key")}}
	server := o.request(serverSource)
	server.DNSNames = append(server.DNSNames, host.name)
	c.bring(peerSource, o.pair(peerSource), nil)
	c.bring(serverSource, o.issued(serverSource, server), nil)
	c.bring(clientSource, host.client(), nil)

	k := c.onTopOf(tenant.StartOn(w.ctx, w.Environment, host.source.Endpoint, c.secretKey(clientSource), t.TempDir()))
	k.populate()
	k.observe()
	old.tried(c)
	caches, cuts := k.watchCacheStarts(), len(k.cutWatches())
	k.measure("the takeover", func() {
		c.edit(takeOver(old.before.ID()))
		c.asksFor(v1alpha1.ReasonStopSource)
		selector, _ := network.AliasTarget(c.key.Name)
		w.must(w.Client.Delete(w.ctx, host.pod, client.GracePeriodSeconds(1)))
		old.leadServiceTo(selector)
		c.ready()
	})
	if now := k.watchCacheStarts(); !maps.Equal(now, caches) {
		t.Errorf("the API server listed again: its watch caches were filled %v times, before %v", now, caches)
	}
	if cut := k.cutWatches()[cuts:]; len(cut) > 0 {
		t.Errorf("%d watches of the API server on etcd were closed, the first one: %s", len(cut), cut[0])
	}
	k.finish()
	old.takenOverBy(c)
}

// kubeadmHost is a node on which kubeadm has set up etcd.
type kubeadmHost struct {
	*world
	// root is the directory that kubeadm uses in place of /.
	root string
	// name is the Service's name, and address is the node's address.
	name, address string
	pod           *corev1.Pod
	source        *source.Source
}

const kubeadmConfig = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {name: %s, criSocket: "unix:///unused"}
localAPIEndpoint: {advertiseAddress: %s}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: %s
etcd:
  local: {imageRepository: gcr.io/etcd-development, imageTag: v` + releases.Etcd36 + `, serverCertSANs: [%s]}
`

// kubeadmEtcd has kubeadm generate certificates and the manifest, and runs it behind a Service.
func (w *world) kubeadmEtcd() *kubeadmHost {
	w.t.Helper()
	kubeadm := os.Getenv("QUORATE_KUBEADM")
	if kubeadm == "" {
		w.t.Fatal("QUORATE_KUBEADM must be the path of kubeadm: run this test with make e2e-kubeadm")
	}
	release, err := w.Run(w.ctx, kubeadm, "version", "--output=short")
	w.must(err)
	var nodes corev1.NodeList
	w.must(w.Client.List(w.ctx, &nodes))
	node := nodes.Items[len(nodes.Items)-1]
	h := &kubeadmHost{
		world: w, root: w.t.TempDir(), address: node.Status.Addresses[0].Address,
		name: source.Name + "." + w.namespace + ".svc.cluster.local",
	}
	config := fmt.Appendf(nil, kubeadmConfig, node.Name, h.address, strings.TrimSpace(release), h.name)
	w.must(os.WriteFile(filepath.Join(h.root, "kubeadm.yaml"), config, 0o600))
	for _, phase := range [][2]string{
		{"certs", "etcd-ca"}, {"certs", "etcd-server"}, {"certs", "etcd-peer"}, {"certs", "apiserver-etcd-client"}, {"etcd", "local"},
	} {
		_, err := w.Run(w.ctx, kubeadm, "init", "phase", phase[0], phase[1], "--rootfs", h.root, "--config", "/kubeadm.yaml")
		w.must(err)
	}
	h.runManifest(node.Name)

	files := h.client()
	pair, err := tls.X509KeyPair(files["tls.crt"], files["tls.key"])
	w.must(err)
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(files["ca.crt"])
	ctx, cancel := w.within(settle)
	defer cancel()
	h.source, err = source.At(ctx, w.Environment, w.namespace, &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: trusted})
	w.must(err)
	w.must(h.source.Serves(ctx))
	return h
}

// runManifest runs the static Pod as an ordinary one. Only its namespace, node and host paths are changed.
func (h *kubeadmHost) runManifest(node string) {
	h.t.Helper()
	manifest, err := os.ReadFile(filepath.Join(h.root, "etc/kubernetes/manifests/etcd.yaml"))
	h.must(err)
	h.pod = &corev1.Pod{}
	h.must(yaml.UnmarshalStrict(manifest, h.pod))
	h.pod.Namespace, h.pod.Spec.NodeName = h.namespace, node
	for _, volume := range h.pod.Spec.Volumes {
		volume.HostPath.Path = filepath.Join(h.root, volume.HostPath.Path)
	}
	h.kubectl("label", "--overwrite", "namespace", h.namespace, "pod-security.kubernetes.io/enforce=privileged")
	h.eventually("creating kubeadm's Pod", settle, func(ctx context.Context) string { return errorText(h.Client.Create(ctx, h.pod)) })
	h.t.Cleanup(func() { // before its directory is removed
		_, _ = h.Run(context.Background(), h.Kubectl("-n", h.namespace, "delete", "pod", h.pod.Name, "--now", "--timeout=30s")...)
	})
	h.kubectl("expose", "pod", h.pod.Name, "--name", source.Name, "--port=2379")
}

func (h *kubeadmHost) read(name string) []byte {
	h.t.Helper()
	content, err := os.ReadFile(filepath.Join(h.root, "etc/kubernetes/pki", name))
	h.must(err)
	return content
}

// client is the certificate of kube-apiserver, as the data of a Secret.
func (h *kubeadmHost) client() map[string][]byte {
	return map[string][]byte{
		"ca.crt": h.read("etcd/ca.crt"), "tls.crt": h.read("apiserver-etcd-client.crt"), "tls.key": h.read("apiserver-etcd-client.key"),
	}
}
