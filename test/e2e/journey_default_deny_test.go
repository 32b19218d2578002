//go:build e2e

package e2e

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
	"github.com/quorate/quorate/test/manual"
)

// With only the manual's policies, an etcd is taken over, backed up, restored under a new name and recovered.
func TestJourney_DefaultDenyNamespace(t *testing.T) {
	t.Parallel()
	w, outside, server := newWorld(t), newWorld(t), s3Server()
	w.localOnly()
	bucket := outside.serve(server)
	w.secret(server.name, server.credentials)
	app, stranger := w.idlePod("checkout"), outside.idlePod("checkout")
	c := w.takeOverBehindPolicies(app)

	kept := c.fill()
	w.archive("demo", bucket, nil)
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdBackup{
		Namespace: w.namespace, Name: "moved",
		Spec: v1alpha1.EtcdBackupSpec{ArchiveName: "demo"},
	}))
	w.kubectl("wait", "--for=condition=Ready", "etcdbackup/moved", "--timeout=4m")
	restored := w.create("restored", spec(3, httpPort(2382), admitCheckout, func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = c.get().Spec.Access
		s.Restore = &v1alpha1.RestoreSpec{
			From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{BackupName: new("moved")},
		}
	}))
	restored.ready()
	restored.servesBothPorts(app, kept)
	for member := range restored.ids() { // each node enforces the policies of its own Pods
		w.admitsOnly(app, stranger, member+"."+w.namespace+".svc:2379")
		w.admitsOnly(app, stranger, member+"."+w.namespace+".svc:2382")
	}
	w.admitsOnly(stranger, app, server.name+"."+outside.namespace+".svc:"+storePort)

	later, survivor := restored.fill(), restored.follower()
	restored.holds(later)
	missing := restored.others(survivor)
	restored.lose(missing...)
	restored.consent(restored.lossOf(survivor, missing).ID, missing...)
	restored.ready()
	restored.holds(kept)
	restored.servesBothPorts(app, later)
}

// takeOverBehindPolicies closes the namespace around a running etcd, follows the warnings, and takes it over.
func (w *world) takeOverBehindPolicies(app *framework.NodeNetwork) *cluster {
	w.t.Helper()
	plugin := w.plugin()
	s, err := source.Bitnami(w.ctx, w.Environment, w.namespace, sourceImage, 1)
	w.must(err)
	old := w.inUse(s.From(app), safeTTL)
	w.kubectl("apply", "-f", filepath.Join(w.Root, "test", "e2e", "testdata", "default-deny.yaml"))
	w.kubectl("apply", "-f", w.manualPolicies("quorate-egress.yaml"), "-f", w.manualPolicies("takeover.yaml"))
	c := old.imported(plugin)
	old.tried(c)
	plan, err := s.Adopt(w.ctx, plugin, c.key.Name, "--dry-run")
	w.must(err)
	if !strings.Contains(plan, ": "+w.namespace+"/checkout.") || strings.Contains(plan, ": default-deny.") { // import admits it
		w.t.Fatalf("the plan does not name exactly the policies that would cut off the application:\n%s", plan)
	}
	w.t.Log(plan)
	w.kubectl("apply", "-f", w.manualPolicies("checkout-egress.yaml"))
	c.await("waiting until the warnings are gone", func(obj *v1alpha1.EtcdCluster) string {
		if status := asJSON(obj.Status.TakeOver); strings.Contains(status, "gressPolicy") {
			return status
		}
		return ""
	})
	old.adopt(plugin, c)
	old.takenOverBy(c)
	c.edit(admitCheckout) // and no longer the peers of takeover.yaml
	w.kubectl("delete", "networkpolicy", "--selector=for=source")
	w.kubectl("delete", "-f", w.manualPolicies("takeover.yaml"))
	return c
}

func admitCheckout(s *v1alpha1.EtcdClusterSpec) {
	s.NetworkPolicy = &v1alpha1.NetworkPolicySpec{Clients: []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "checkout"}}},
	}}
}

// manualPolicies saves a file of the manual, and changes only the storage's port.
func (w *world) manualPolicies(name string) string {
	w.t.Helper()
	blocks, err := manual.Blocks("yaml")
	w.must(err)
	i := slices.IndexFunc(blocks, func(b manual.Block) bool {
		return b.Page == "operate/network.md" && strings.HasPrefix(b.Text, "# "+name+"\n")
	})
	if i < 0 {
		w.t.Fatalf("operate/network.md has no block %s", name)
	}
	file := filepath.Join(w.t.TempDir(), name)
	w.must(os.WriteFile(file, []byte(strings.ReplaceAll(blocks[i].Text, "port: 443", "port: "+storePort)), 0o600))
	return file
}

// idlePod starts a Pod with the label app=NAME, and returns its network.
func (w *world) idlePod(name string) *framework.NodeNetwork {
	w.t.Helper()
	pod := &corev1.Pod{
		Namespace: w.namespace, Name: name, Labels: map[string]string{"app": name},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: name, Image: "quorate.local/pause:1",
			SecurityContext: &corev1.SecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(65532)), AllowPrivilegeEscalation: new(false),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			},
		}}},
	}
	w.must(w.Client.Create(w.ctx, pod))
	w.eventually("waiting for Pod "+name, settle, func(ctx context.Context) string {
		if err := w.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil || framework.PodReady(pod) {
			return errorText(err)
		}
		return "it is not ready"
	})
	network, err := w.PodNetwork(w.ctx, pod)
	w.must(err)
	return network
}

// servesBothPorts reads the data with gRPC and the version with HTTP, through the client Service.
func (c *cluster) servesBothPorts(from *framework.NodeNetwork, d data) {
	c.t.Helper()
	host := c.key.Name + "-client." + c.namespace + ".svc"
	config, err := c.ClientTLS(c.ctx, c.key, host)
	c.must(err)
	etcd, err := clientv3.New(clientv3.Config{
		Endpoints: []string{host + ":2379"}, TLS: config, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(from.Dial)},
	})
	c.must(err)
	defer func() { _ = etcd.Close() }()
	web := http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true, DialContext: from.DialContext}, Timeout: 10 * time.Second}
	c.eventually("waiting until the application reaches both ports", settle, func(ctx context.Context) string {
		answer, err := etcd.Get(ctx, d.prefix, clientv3.WithPrefix())
		if err != nil {
			return err.Error()
		}
		if len(answer.Kvs) < len(d.keys) {
			c.broken("the application reads %d keys, want %d", len(answer.Kvs), len(d.keys))
		}
		response, err := web.Get("https://" + host + ":2382/version")
		if err != nil {
			return err.Error()
		}
		if _ = response.Body.Close(); response.StatusCode != http.StatusOK {
			return response.Status
		}
		return ""
	})
}

// admitsOnly checks that one Pod can connect to an address, and that the other can resolve it, but not connect.
func (w *world) admitsOnly(allowed, blocked *framework.NodeNetwork, address string) {
	w.t.Helper()
	dial := func(from *framework.NodeNetwork) error {
		ctx, cancel := w.within(5 * time.Second)
		defer cancel()
		conn, err := from.Dial(ctx, address)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	w.eventually("waiting until only one Pod reaches "+address, time.Minute, func(context.Context) string {
		if err := dial(allowed); err != nil {
			return err.Error()
		}
		err := dial(blocked)
		if err == nil {
			return "the Pod without permission connects too"
		}
		if _, unresolved := errors.AsType[*net.DNSError](err); unresolved {
			return err.Error()
		}
		w.t.Logf("blocked from %s: %v", address, err)
		return ""
	})
}
