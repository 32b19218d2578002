//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/manual"
)

// These tests paste the examples of the task pages, and compare what they print with what the pages show. The manifests
// for Azure and workload identity need a cloud, so only test/integration applies them.

func TestExamples_QuickStartAndMaintenance(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	r.kubectl("label", "--overwrite", "namespace", r.namespace, "pod-security.kubernetes.io/enforce=restricted")
	r.follow("start.md", "Create a cluster", "Connect an application")
	r.follow("operate/plugin.md", "", "Find the cause of load")
	r.kubectl("delete", "pod/client", "--now")
	r.follow("operate/repair.md", "Replace a member")
	r.edits = append(r.edits, "hibernate demo\n", "hibernate demo <<< demo\n")
	r.follow("operate/hibernate.md", "Hibernate", "Wake", "Pause the operator")
	r.follow("operate/delete-and-resume.md", "Delete a cluster and keep its data")
}

// The reader has the quick start's cluster, and an application in another namespace.
func TestExamples_Connect(t *testing.T) {
	t.Parallel()
	r, web := newReader(t), newWorld(t)
	r.edits = append(r.edits, "web", web.namespace)
	r.useNamespaceFor("storage")
	r.follow("start.md", "Create a cluster")
	manifest, err := os.ReadFile(filepath.Join(r.dir, "cluster.yaml"))
	r.must(err)
	r.manifest = string(manifest)

	r.follow("operate/connect.md", "Give access", "Connect with a certificate", "Try the access",
		"Connect from your laptop", "Connect with a password", "Renewal")
	r.follow("operate/users.md", "Limit an application to a prefix", "Enable authentication", "Revoke permissions")
	r.follow("operate/expose.md", "Keep an old Service name")
	r.follow("operate/http-clients.md", "A separate HTTP port")
}

// useNamespaceFor puts the test's namespace in place of the one that the pages give the cluster.
func (r *reader) useNamespaceFor(name string) {
	r.edits = append(r.edits, "Namespace: "+name, "Namespace: "+r.namespace, "--namespace="+name, "--namespace="+r.namespace)
}

func TestExamples_BackUpAndRestore(t *testing.T) {
	t.Parallel()
	r, store, s3, gcs := newReader(t), newWorld(t), s3Server(), googleServer(t)
	// Without these edits, the manifests would name the real clouds. The manifests are indented in a list.
	r.required = map[string]string{
		"    s3:\n":  "    s3:\n         endpoint: " + *store.serve(s3).S3.Endpoint + "\n",
		"    gcs:\n": "    gcs:\n         endpoint: " + *store.serve(gcs).GCS.Endpoint + "\n",
	}
	r.edits = append(r.edits, "eu-central-1", "us-east-1")
	for name, value := range s3.credentials {
		r.env = append(r.env, name+"="+value)
	}
	r.must(os.WriteFile(filepath.Join(r.dir, "key.json"), []byte(gcs.credentials["GOOGLE_APPLICATION_CREDENTIALS"]), 0o600))
	_, err := r.Run(r.ctx, "go", "build", "-o", r.dir, "filippo.io/age/cmd/age-keygen")
	r.must(err)
	c := r.create("demo", spec(1))
	c.ready()
	r.shell(`kubectl quorate ctl demo -- put /checkout/last-order paid`)
	written := c.fill()

	r.follow("operate/backup.md", "Continuous backup", "On-demand backup", "On-demand backup from a manifest")
	r.follow("operate/storage-providers.md", "Google Cloud Storage")
	r.edits = append(r.edits, `--time "10 minutes ago"`, "--backup before-upgrade") // the archive is younger than that
	r.follow("operate/restore.md", "Restore into a new cluster")
	restored := &cluster{world: r.world, key: c.key}
	restored.key.Name = "restored"
	restored.members = r.Members(restored.key)
	t.Cleanup(restored.members.Close)
	restored.holds(written)
	r.follow("operate/restore.md", "Delete the copy")
}

func TestExamples_Datastore(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	r.edits = append(r.edits, "tenant", r.namespace)
	r.follow("operate/kubernetes-datastore.md", "")
}

func TestExamples_CertManager(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	_, err := r.Run(r.ctx, r.Tool("addon", "cert-manager")...)
	r.must(err)
	r.manifest = "{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: demo}}"
	r.follow("operate/issuers.md", "cert-manager")
}

// reader pastes commands of the manual into a shell, with a kubeconfig of its own. The cluster is in the test's
// namespace.
type reader struct {
	*world
	// dir is the working directory, and also in the PATH.
	dir string
	env []string
	// manifest is the reader's cluster.yaml, which diff blocks edit.
	manifest string
	// setup defines the shell function kubectl.
	setup string
	// edits are pairs of a text on the page and its replacement. Each EtcdArchive needs one of the required edits.
	edits    []string
	required map[string]string
}

func newReader(t *testing.T) *reader {
	t.Helper()
	w := newWorld(t)
	w.localOnly()
	return &reader{
		world: w, dir: t.TempDir(), edits: []string{"namespace default", "namespace " + w.namespace},
		env:   []string{"PATH=" + w.programs().Etcd[releases.Etcd36] + ":" + os.Getenv("PATH")},
		setup: fmt.Sprintf(`PATH=$PATH:$PWD; kubectl() { %s/%s "$@"; }`, w.Root, strings.Join(w.Kubectl(), " ")),
	}
}

// follow pastes the sections of a page into one shell, and returns what it printed. It begins with the page's switch
// of the context, if there is one.
func (r *reader) follow(page string, headings ...string) string {
	r.t.Helper()
	top, err := manual.Section(page, "")
	r.must(err)
	var steps []manual.Step
	if !slices.Contains(headings, "") {
		steps = manual.ContextSwitches(manual.Steps(r.edit(top)))
	}
	for _, heading := range headings {
		section, err := manual.Section(page, heading)
		r.must(err)
		found := manual.Steps(r.edit(section))
		if len(found) == 0 {
			r.t.Fatalf("%s has no example below %q", page, heading)
		}
		steps = append(steps, found...)
	}
	outputs := r.pasteAsReader(page, steps)
	for i, step := range steps {
		if missing := step.Missing(outputs[i]); len(missing) > 0 {
			r.t.Errorf("%s shows lines that %s did not print:\n%s", page, step.Command, strings.Join(missing, "\n"))
		}
	}
	return strings.Join(outputs, "")
}

// pasteAsReader starts in a foreign namespace if the steps name any namespace, because their reader need not be in the
// cluster's. The steps must then leave the foreign namespace empty.
func (r *reader) pasteAsReader(page string, steps []manual.Step) []string {
	r.t.Helper()
	if !manual.NamesNamespace(steps) {
		return r.paste(r.namespace, steps)
	}
	foreign := newWorld(r.t)
	outputs := r.paste(foreign.namespace, steps)
	kinds := "etcdclusters.quorate.dev,etcdarchives,etcdbackups.quorate.dev,etcdusers,pods,secrets,networkpolicies"
	if created := strings.TrimSpace(foreign.kubectl("get", kinds, "-o", "name")); created != "" {
		r.t.Errorf("%s created objects in the context's namespace:\n%s", page, created)
	}
	return outputs
}

func (r *reader) edit(section string) string {
	r.t.Helper()
	edited := section
	for text, replacement := range r.required {
		edited = strings.ReplaceAll(edited, text, replacement)
	}
	if r.required != nil && edited == section && strings.Contains(section, "kind: EtcdArchive") {
		r.t.Fatalf("this archive would not use the test's storage:\n%s", section)
	}
	return strings.NewReplacer(r.edits...).Replace(edited)
}

func (r *reader) command(step manual.Step) string {
	r.t.Helper()
	if step.Diff == "" {
		return step.Command
	}
	diff, err := manual.ParseDiff(step.Diff)
	r.must(err)
	r.manifest, err = diff.Edit(r.manifest)
	r.must(err)
	return "cat > cluster.yaml <<'EOF'\n" + r.manifest + "\nEOF"
}

// paste starts with the context in a namespace, and returns the output of each step.
func (r *reader) paste(namespace string, steps []manual.Step) []string {
	r.t.Helper()
	const endOfStep = "\x1e"
	kubeconfig := filepath.Join(r.t.TempDir(), "kubeconfig") // a copy, so that a switch of the context affects no other test
	script := []string{
		"PATH=" + filepath.Dir(r.plugin()) + ":$PATH", r.setup, `eval "pasted_$(declare -f kubectl)"`,
		fmt.Sprintf("kubectl config view --minify --flatten > %q", kubeconfig),
		// bin/kube overrides KUBECONFIG, and a plugin's flags must follow its name.
		fmt.Sprintf(`kubectl() { if [ "$1" = quorate ]; then pasted_kubectl quorate --kubeconfig=%[1]q "${@:2}"; `+
			`else pasted_kubectl --kubeconfig=%[1]q "$@"; fi; }`, kubeconfig),
		"kubectl config set-context --current --namespace=" + namespace + " >/dev/null",
	}
	for _, step := range steps {
		script = append(script, r.command(step), "printf '"+endOfStep+"'")
	}
	bash := exec.CommandContext(r.ctx, "bash", "-euo", "pipefail", "-c", strings.Join(script, "\n"))
	bash.Dir, bash.Env, bash.WaitDelay = r.dir, slices.Concat(os.Environ(), r.env, []string{"TZ=UTC"}), 10*time.Second
	output, err := bash.CombinedOutput()
	outputs := strings.Split(string(output), endOfStep)
	for i, printed := range outputs[:min(len(outputs), len(steps))] {
		command, _, _ := strings.Cut(steps[i].Command, "\n")
		r.t.Logf("$ %s\n%s", command, printed)
	}
	r.must(err)
	return outputs
}
