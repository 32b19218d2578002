//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
)

// Cluster API's own code finds the Secrets and writes the files of a machine. kube-apiserver starts with these files.
func TestUser_SecretsWorkWithClusterAPI(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, version(releases.Etcd35), permitsWithoutAuthentication(w.namespace)))
	w.createUser("prod", c, func(s *v1alpha1.EtcdUserSpec) {
		for name, data := range map[string]map[string]v1alpha1.UserValue{
			"prod-apiserver-etcd-client": {"tls.crt": v1alpha1.ValueCertificate, "tls.key": v1alpha1.ValuePrivateKey},
			"prod-etcd":                  {"tls.crt": v1alpha1.ValueCA},
		} {
			s.Secrets = append(s.Secrets, v1alpha1.UserSecret{
				Name: name, Data: data, Type: new(v1alpha1.UserSecretClusterAPI),
				Labels: map[string]string{"cluster.x-k8s.io/cluster-name": "prod"},
			})
		}
	})
	c.ready()
	w.userIs("prod", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	dir := t.TempDir()
	_, err := w.Run(w.ctx, "KUBECONFIG="+w.Kubeconfig(), "go", "-C", "hack/tools/cluster-api", "run", ".", w.namespace, "prod", dir)
	w.must(err)
	k := c.kubernetesOnTop("--etcd-cafile="+dir+"/ca.crt", "--etcd-certfile="+dir+"/client.crt", "--etcd-keyfile="+dir+"/client.key",
		"--etcd-compaction-interval=0")
	k.observe()
	k.fault("authentication is switched on", func() { k.edit(authentication(v1alpha1.AuthenticationEnabled)); k.ready() })
	k.fault("etcd is upgraded from 3.5 to 3.6", func() { k.edit(version(releases.Etcd36)); k.ready() })
	k.finish()

	w.editUser("prod", may(v1alpha1.AccessReadWrite, "/registry/"))
	w.userIs("prod", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	k.must(k.plane.RestartAPIServer(k.ctx))
	k.write("on-a-prefix", "written")
}

func TestUser_CoreDNSAnswersDuringUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, version(releases.Etcd36), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("certificate", c, may(v1alpha1.AccessRead, "/skydns/"))
	w.createUser("password", c, may(v1alpha1.AccessRead, "/skydns/"), forGateway)
	c.ready()
	zones := []string{"certificate", "password"}
	for _, zone := range zones {
		_, err := w.holderOf("demo-client-tls", c).etcd().Put(w.ctx, "/skydns/test/"+zone+"/www", `{"host": "192.0.2.1"}`)
		w.must(err)
	}
	dns := c.coreDNS(zones)
	ask := func(ctx context.Context) string {
		for _, zone := range zones {
			if got, err := dns.LookupIP(ctx, "ip4", "www."+zone+".test."); fmt.Sprint(got) != "[192.0.2.1]" {
				return fmt.Sprint(got, err)
			}
		}
		return ""
	}
	w.eventually("waiting until CoreDNS answers", settle, ask)
	c.edit(version(releases.Etcd37))
	answers, longest := 0, time.Duration(0)
	for ; framework.Ready(c.get()) != ""; answers += len(zones) {
		start := time.Now()
		if problem := ask(w.ctx); problem != "" {
			t.Fatalf("after %d answers: %s", answers, problem)
		}
		longest = max(longest, time.Since(start))
		time.Sleep(50 * time.Millisecond)
	}
	w.eventually("waiting until CoreDNS answers after the upgrade", settle, ask)
	t.Logf("%d correct answers during the upgrade, the slowest after %s", answers, longest.Round(time.Millisecond))
}

// coreDNS runs CoreDNS without a cache in the network of a node. It reads each zone as the EtcdUser of that name.
func (c *cluster) coreDNS(zones []string) *net.Resolver {
	c.t.Helper()
	const port = "15353"
	config := ""
	for _, zone := range zones {
		dir, values, credentials := c.t.TempDir(), c.application(zone, c).values(), ""
		for key, value := range values {
			c.must(os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
		}
		if values["password"] != "" {
			credentials = "credentials " + values["username"] + " " + values["password"]
		}
		config += fmt.Sprintf("%s.test:%s {\nerrors\netcd {\npath /skydns\nendpoint %s\n%s\ntls %[5]s/tls.crt %[5]s/tls.key %[5]s/ca.crt\n}\n}\n",
			zone, port, strings.Join(c.get().Status.Endpoints, " "), credentials, dir)
	}
	file := filepath.Join(c.t.TempDir(), "Corefile")
	c.must(os.WriteFile(file, []byte(config), 0o600))
	var nodes corev1.NodeList
	c.must(c.Client.List(c.ctx, &nodes))
	node := nodes.Items[0]
	argv := c.Tool("exec", node.Name, "--", "setpriv", "--pdeathsig", "KILL", filepath.Join(c.programs().CoreDNS, "coredns"), "-conf", file)
	cmd := exec.CommandContext(c.ctx, filepath.Join(c.Root, argv[0]), argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Root, c.t.Output(), c.t.Output(), time.Second
	c.must(cmd.Start())
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(node.Status.Addresses[0].Address, port))
	}}
}
