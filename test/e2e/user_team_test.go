//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// onlyPrefix enables authentication, and allows a namespace one prefix.
func onlyPrefix(namespace string, prefix v1alpha1.KeyPrefix) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{
			Authentication: new(v1alpha1.AuthenticationEnabled),
			Users:          []v1alpha1.UserAccess{{Namespaces: []string{namespace}, Prefixes: []v1alpha1.KeyPrefix{prefix}}},
		}
	}
}

// pluginPrints runs the plugin, with a local etcdctl, until its output has all the parts.
func (w *world) pluginPrints(command []string, parts ...string) {
	w.t.Helper()
	path := "PATH=" + w.programs().Etcd[releases.Etcd36] + ":" + os.Getenv("PATH")
	w.eventually(fmt.Sprint("waiting for the output of ", command[1:]), settle, func(ctx context.Context) string {
		run := exec.CommandContext(ctx, command[0], command[1:]...)
		run.Env = append(os.Environ(), path)
		output, err := run.CombinedOutput()
		text := strings.Join(strings.Fields(string(output)), " ")
		if slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) }) {
			return fmt.Sprintf("want %q (%v) in\n%s", parts, err, output)
		}
		return ""
	})
}

func TestUser_TeamWorksFromOwnNamespace(t *testing.T) {
	t.Parallel()
	web := newWorld(t)
	web.localOnly()
	c := newWorld(t).create("demo", spec(1, onlyPrefix(web.namespace, "edge/"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Access.ClientSecret = new(v1alpha1.ClientSecretNoRights)
	}))
	web.createUser("app", c, func(s *v1alpha1.EtcdUserSpec) {
		s.AllRights, s.Permissions = nil, []v1alpha1.Permission{
			{Prefix: "edge/", Access: v1alpha1.AccessReadWrite}, {Prefix: "/typo/", Access: v1alpha1.AccessRead},
		}
	})
	web.kubectl("create", "serviceaccount", "team")
	web.kubectl("create", "rolebinding", "team", "--clusterrole=edit", "--serviceaccount="+web.namespace+":team")
	plugin := web.plugin()
	c.ready()
	owner := []string{plugin, "--kubeconfig", c.Kubeconfig(), "-n", c.namespace}
	c.pluginPrints(slices.Concat(owner, []string{"status", "demo"}), "ReadWrite edge/ ", web.namespace+".app: refused")
	c.pluginPrints(slices.Concat(owner, []string{"ctl", "demo", "--", "get", "edge/"}), "export ETCDCTL_USER=")

	u, err := web.user(web.ctx, "app")
	web.must(err)
	if s := u.Status; !slices.Equal(s.Endpoints, c.get().Status.Endpoints) || !slices.Equal(s.Permissions, u.Spec.Permissions[:1]) {
		t.Errorf("the user's status has the endpoints %v and the permissions %v", s.Endpoints, s.Permissions)
	}
	// The second command lists a root key without a trailing slash, as Traefik and APISIX do.
	const script = "etcdctl put edge/traefik/key stored && etcdctl get --prefix edge/traefik && etcdctl get /typo/"
	team := []string{plugin, "--kubeconfig", pluginUser{world: web, name: "team"}.kubeconfig()}
	web.pluginPrints(append(team, "env", "--user", "app", "--", "sh", "-c", script),
		"through the temporary Pod", "OK edge/traefik/key stored", "permission denied")
	if left := web.kubectl("get", "pods", "-o", "name"); strings.Contains(left, "relay") {
		t.Errorf("the plugin left %s", left)
	}
}

func TestUser_SecretsRepairedRenewedOrReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, permitsWithoutAuthentication(w.namespace)))
	w.createUser("dns", c, func(s *v1alpha1.EtcdUserSpec) {
		s.Secrets = []v1alpha1.UserSecret{{Name: "dns-etcd", Annotations: map[string]string{"example.com/copy": "true"}}}
	})
	w.createUser("split", c, func(s *v1alpha1.EtcdUserSpec) {
		s.Secrets = []v1alpha1.UserSecret{
			{Name: "cert", Data: map[string]v1alpha1.UserValue{"tls.crt": v1alpha1.ValueCertificate}},
			{Name: "key", Data: map[string]v1alpha1.UserValue{"tls.key": v1alpha1.ValuePrivateKey}},
		}
	})
	plugin := w.plugin()
	c.ready()
	dns, cert := w.application("dns", c), w.holderOf("cert", c)
	w.userIs("split", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	oldKey, oldCert := dns.values()["tls.key"], cert.values()["tls.crt"]

	w.kubectl("label", "--overwrite", "secret", "dns-etcd", "app.kubernetes.io/managed-by=Helm")
	w.kubectl("patch", "secret", "key", "--type=merge", "-p", `{"immutable": true}`)
	asked := time.Now().Add(3 * time.Second).UTC().Format(time.RFC3339)
	w.kubectl("annotate", "etcdclusters.quorate.dev", "demo", v1alpha1.AnnotationRenewCertificates+"="+asked)
	w.eventually("waiting until the relabeled Secret is renewed", settle, func(context.Context) string {
		if dns.values()["tls.key"] == oldKey {
			return "it has the old key"
		}
		return ""
	})
	const metadata = `jsonpath={.metadata.labels.app\.kubernetes\.io/managed-by} {.metadata.annotations.example\.com/copy}`
	if got := w.kubectl("get", "secret", "dns-etcd", "-o", metadata); !strings.Contains(got, "quorate true") {
		t.Errorf("the Secret's label and annotation are %q", got)
	}
	w.userIs("split", metav1.ConditionFalse, v1alpha1.ReasonNotApplied)
	if cert.values()["tls.crt"] != oldCert {
		t.Error("the certificate was replaced, although its key cannot be")
	}
	w.kubectl("delete", "secret", "key")
	w.userIs("split", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)

	c.edit(permitsWithoutAuthentication("another"))
	w.pluginPrints([]string{plugin, "--kubeconfig", c.Kubeconfig(), "-n", c.namespace, "status", "demo"},
		w.namespace+".dns: withdrawn, but still has access")
}
