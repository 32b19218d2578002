//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

// changing is the first command in the table's row of commands that change a cluster.
const changing = "move-leader"

// pluginCommands are the commands that test the table of permissions, by the first word of each row.
var pluginCommands = map[string][]string{
	"status":  {"status", "demo"},
	"ctl":     {"env", "demo", "--", "true"},
	"logs":    {"logs", "demo"},
	"top":     {"top", "demo"},
	"restart": {"restart", "demo", "demo-1"},
	changing:  {"restart", "demo"},
	"restore": {"restore", "demo2", "--archive", "demo", "--no-wait", "--no-check"},
	"check":   {"check"},
}

// complaint is what the plugin prints when it may not read something.
const complaint = "do not have permission"

// This test runs each command as a user with exactly the permissions that the manual lists. Without any one of them,
// the command must fail or say what it may not read.
func TestPlugin_NeedsDocumentedPermissions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	binary := w.plugin()
	c := w.create("demo", spec(3))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil) // it must work, because status exits with 1 once backups need action
	rows := permissionsInManual(t)
	// These need a running source, so TestAdopt_SourceStaysFencedAfterRestart covers them.
	delete(rows, "import")
	delete(rows, "adopt")
	for name, row := range rows {
		command := pluginCommands[name]
		if command == nil {
			t.Errorf("the permissions of %s are not tested", name)
			continue
		}
		user := pluginUser{world: w, name: name}
		user.grant(row)
		config := user.kubeconfig()
		// New permissions take a moment to reach the API server's authorizer.
		w.must(framework.Eventually(w.ctx, func(ctx context.Context) string {
			output, err := exec.CommandContext(ctx, binary, append([]string{"--kubeconfig", config}, command...)...).CombinedOutput()
			if err != nil || strings.Contains(string(output), complaint) {
				return fmt.Sprintf("%s with all permissions in the manual: %v\n%s", name, err, output)
			}
			return ""
		}))
		for i, permission := range row {
			if (name == changing || name == "restart") && !permission.needed {
				continue // the plugin then silently shows less progress
			}
			user := pluginUser{world: w, name: fmt.Sprintf("%s-%d", name, i)}
			user.grant(slices.Delete(slices.Clone(row), i, i+1))
			run := exec.CommandContext(w.ctx, binary, append([]string{"--kubeconfig", user.kubeconfig()}, command...)...)
			if output, err := run.CombinedOutput(); err == nil && !strings.Contains(string(output), complaint) {
				t.Errorf("%s does not need what the manual lists: %s %s\n%s", name, permission.verb, permission.resource, output)
			}
		}
	}
	if len(rows) != len(pluginCommands) {
		t.Errorf("the manual has permissions for %d groups of commands, want %d", len(rows), len(pluginCommands))
	}
}

var (
	permissionsRow = regexp.MustCompile("(?m)^\\| `([-a-z]+)`[^|]*\\|([^|]*)\\|([^|]*)\\|([^|]*)\\|$")
	onePermission  = regexp.MustCompile("`([a-z]+) ([a-z/]+)`")
)

// pluginPermission is a permission in the manual's table.
type pluginPermission struct {
	verb, resource     string
	needed, everywhere bool
}

// permissionsInManual returns the permissions of each row, by the row's first command.
func permissionsInManual(t *testing.T) map[string][]pluginPermission {
	t.Helper()
	page, err := manual.Section("reference/permissions.md", "Permissions of the plugin")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string][]pluginPermission{}
	for _, line := range permissionsRow.FindAllStringSubmatch(page, -1) {
		for i, cell := range line[2:] {
			for _, found := range onePermission.FindAllStringSubmatch(cell, -1) {
				rows[line[1]] = append(rows[line[1]], pluginPermission{
					verb: found[1], resource: found[2], needed: i == 0, everywhere: i == 2,
				})
			}
		}
	}
	return rows
}

// userWithPermissionsOf returns the kubeconfig of a user who has only the permissions that the manual lists for the
// command.
func (w *world) userWithPermissionsOf(command string) string {
	w.t.Helper()
	user, row := pluginUser{world: w, name: command}, permissionsInManual(w.t)[command]
	user.grant(row)
	w.eventually("the permissions of "+command, settle, func(context.Context) string {
		_, err := w.tryKubectl("auth", "can-i", row[0].verb, row[0].resource,
			"--as=system:serviceaccount:"+w.namespace+":"+user.name)
		return errorText(err)
	})
	return user.kubeconfig()
}

// pluginUser is a service account with its own permissions.
type pluginUser struct {
	*world
	name string
}

var groups = map[string]string{
	"etcdclusters": "quorate.dev", "etcdarchives": "quorate.dev", "leases": "coordination.k8s.io",
	"storageclasses": "storage.k8s.io", "statefulsets": "apps", "networkpolicies": "networking.k8s.io",
	"poddisruptionbudgets": "policy", "priorityclasses": "scheduling.k8s.io", "runtimeclasses": "node.k8s.io",
	"jobs": "batch",
}

// grant grants the permissions, in the namespace or cluster-wide.
func (u pluginUser) grant(permissions []pluginPermission) {
	u.t.Helper()
	rules := map[bool][]rbacv1.PolicyRule{}
	for _, r := range permissions {
		rules[r.everywhere] = append(rules[r.everywhere], rbacv1.PolicyRule{
			Verbs: []string{r.verb}, APIGroups: []string{groups[r.resource]}, Resources: []string{r.resource},
		})
	}
	here, everywhere := metav1.ObjectMeta{Namespace: u.namespace, Name: u.name}, metav1.ObjectMeta{Name: u.namespace + "-" + u.name}
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: u.namespace, Name: u.name}}
	for _, object := range []client.Object{
		&corev1.ServiceAccount{ObjectMeta: here},
		&rbacv1.Role{ObjectMeta: here, Rules: rules[false]},
		&rbacv1.RoleBinding{ObjectMeta: here, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: here.Name}},
		&rbacv1.ClusterRole{ObjectMeta: everywhere, Rules: rules[true]},
		&rbacv1.ClusterRoleBinding{
			ObjectMeta: everywhere, Subjects: subjects, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: everywhere.Name},
		},
	} {
		u.must(u.Client.Create(u.ctx, object))
		if object.GetNamespace() == "" {
			u.t.Cleanup(func() { _ = u.Client.Delete(context.Background(), object) }) // it is no longer used
		}
	}
}

// kubeconfig returns a file that makes the plugin act as this user.
func (u pluginUser) kubeconfig() string {
	u.t.Helper()
	token, err := u.Clientset.CoreV1().ServiceAccounts(u.namespace).CreateToken(u.ctx, u.name,
		&authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	u.must(err)
	config := clientcmdapi.NewConfig()
	config.Clusters["local"] = &clientcmdapi.Cluster{
		Server: u.Config.Host, CertificateAuthorityData: u.Config.CAData, CertificateAuthority: u.Config.CAFile,
	}
	config.AuthInfos["user"] = &clientcmdapi.AuthInfo{Token: token.Status.Token}
	config.Contexts["local"] = &clientcmdapi.Context{Cluster: "local", AuthInfo: "user", Namespace: u.namespace}
	config.CurrentContext = "local"
	file := filepath.Join(u.t.TempDir(), u.name)
	u.must(clientcmd.WriteToFile(*config, file))
	return file
}

// builtPlugin is shared by all tests, because linking it takes as long as starting a cluster.
var builtPlugin = sync.OnceValues(func() (string, error) {
	e, err := environment()
	if err != nil {
		return "", err
	}
	binary := filepath.Join(e.Root, "bin", "e2e-plugin", "kubectl-quorate")
	_, err = e.Run(context.Background(), "go", "build", "-o", binary, "./cmd/kubectl-quorate")
	return binary, err
})

// plugin builds the plugin, and returns its path.
func (w *world) plugin() string {
	w.t.Helper()
	binary, err := builtPlugin()
	w.must(err)
	return binary
}
