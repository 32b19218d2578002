//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestRestore_KeepsPlacementPasswordClientsAndAuth(t *testing.T) {
	t.Parallel()
	w, server := newWorld(t), s3Server()
	w.localOnly()
	bucket := w.serve(server)
	w.secret(server.name, server.credentials)
	var nodes corev1.NodeList
	w.must(w.Client.List(w.ctx, &nodes))
	node := nodes.Items[len(nodes.Items)-1].Name
	c := w.create("demo", spec(1, onlyOnNode(node), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"), forGateway)
	c.ready()
	w.archive("demo", bucket, nil)
	c.raiseRaftIndex()
	app := w.application("app", c).withPassword(c)
	_, err := app.Put(w.ctx, "/app/key", "before")
	w.must(err)
	w.archived("demo")
	w.runRestoreTest("demo")
	if ran := w.kubectl("get", "pods", "-l", "job-name=rehearsal", "-o", "jsonpath={.items[0].spec.nodeName}"); ran != node {
		t.Errorf("the restore test ran on %s, but members may only run on %s", ran, node)
	}

	// The member can only become ready if the restore has created its volume on that node.
	c.replaceBy(&v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}})
	start := time.Now()
	w.eventually("waiting until the running client reads again", time.Minute, func(ctx context.Context) string {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		got, err := app.Get(ctx, "/app/key")
		if err == nil && (got.Count != 1 || string(got.Kvs[0].Value) != "before") {
			return fmt.Sprint("it reads ", got.Kvs)
		}
		return errorText(err)
	})
	t.Logf("the client with the old token read again %s after Ready", time.Since(start).Round(time.Millisecond))

	w.create("copy", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	})).asksAboutAuthentication()
}

// asksAboutAuthentication expects that a restore waits for spec.access.authentication, and continues once it is set.
func (c *cluster) asksAboutAuthentication() {
	c.t.Helper()
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonRestoreRefused)
	advice := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired).Message
	c.t.Log(advice)
	if !strings.Contains(advice, "Set it to Enabled, or to Disabled") {
		c.t.Error("the refusal does not say how to set spec.access.authentication")
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationDisabled)}
	})
	c.ready()
	if got := c.etcdctl(c.key.Name+"-0", "get", "/app/key"); !strings.Contains(got, "before") {
		c.t.Errorf("the copy has %q", got)
	}
}

// Patroni may demote PostgreSQL while etcd is down. Afterward it has to recover without a restart. Once all
// members were down, Debian's 3.0 keeps listing them with its old token, unless use_proxies turns that off. Put 4.1.1 or
// newer first in PATH to test without that setting.
func TestRestore_PatroniAuthenticatesAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	installed, _ := w.Run(w.ctx, "patroni", "--version") // c.patroni handles a missing Patroni
	_, installed, _ = strings.Cut(strings.TrimSpace(installed), " ")
	old, release := releases.Older(installed, "4.1.1"), releases.Etcd36
	if old {
		release = releases.Etcd35
	}
	c := w.create("demo", spec(1, gateway, version(release), permits(w.namespace),
		authentication(v1alpha1.AuthenticationEnabled),
		func(s *v1alpha1.EtcdClusterSpec) { s.Access.GatewayClientsHavePasswords = new(true) }))
	w.createUser("patroni", c, may(v1alpha1.AccessReadWrite, "/service/demo/"), forGateway)
	c.ready()
	w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	w.archive("demo", w.archiveVolume(), nil)
	c.raiseRaftIndex()
	p := c.patroni(2, fmt.Sprint("use_proxies: ", old))
	w.archived("demo")
	c.replaceBy(&v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}})

	start := time.Now()
	for i := range 2 {
		w.eventually(fmt.Sprintf("waiting until Patroni %d writes to etcd", i), time.Minute, func(ctx context.Context) string {
			status, body, err := framework.PlainHTTP(ctx, http.MethodPatch,
				fmt.Sprintf("http://%s:%d/config", p.address, p.restPort+i), strings.NewReader(fmt.Sprintf(`{"restored%d": 1}`, i)))
			if status != http.StatusOK {
				return fmt.Sprint(status, body, err)
			}
			return ""
		})
	}
	config, err := w.holderOf("demo-client-tls", c).etcd().Get(w.ctx, "/service/demo/config")
	w.must(err)
	if got := fmt.Sprint(config.Kvs); !strings.Contains(got, "restored0") || !strings.Contains(got, "restored1") {
		t.Errorf("the restored etcd has the configuration %s", got)
	}
	w.eventually("waiting until a PostgreSQL leads", settle, func(ctx context.Context) string {
		first, _ := p.state(ctx, 0) // an error leaves the role empty
		second, _ := p.state(ctx, 1)
		if (first.Role == "master") == (second.Role == "master") {
			return fmt.Sprintf("they are %+v and %+v", first, second)
		}
		return ""
	})
	t.Logf("Patroni %s: both wrote to etcd, and one led, %s after Ready", installed, time.Since(start).Round(100*time.Millisecond))
}

// onlyOnNode sets a required node affinity.
func onlyOnNode(node string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Affinity: &corev1.Affinity{
			NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
					{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{node}},
				}}},
			}},
		}}}
	}
}

// raiseRaftIndex commits more entries than a restored cluster will during the test, as any cluster in use has. A token
// that is issued afterward has a high index.
func (c *cluster) raiseRaftIndex() {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	for range 500 {
		_, err := etcd.Delete(c.ctx, "/absent")
		c.must(err)
	}
}

// withPassword is etcd's own client. It keeps its token, and connects to whichever Pod demo-0 is.
func (a *application) withPassword(c *cluster) *clientv3.Client {
	a.t.Helper()
	host, values := metadata.PeerHost(c.key.Namespace, c.key.Name, 0), a.values()
	config, err := a.TLSFrom(a.ctx, a.key, host)
	a.must(err)
	etcd, err := clientv3.New(clientv3.Config{
		Endpoints: []string{host + ":2379"}, TLS: config, Username: values["username"], Password: values["password"],
		Context: a.ctx, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			var pod corev1.Pod
			if err := a.Client.Get(ctx, client.ObjectKey{Namespace: c.key.Namespace, Name: "demo-0"}, &pod); err != nil {
				return nil, err
			}
			if pod.Status.PodIP == "" {
				return nil, fmt.Errorf("Pod %s has no address yet", pod.Name)
			}
			return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(metadata.ClientPort)))
		})},
	})
	a.must(err)
	a.t.Cleanup(func() { _ = etcd.Close() })
	return etcd
}
