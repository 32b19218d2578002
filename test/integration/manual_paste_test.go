package integration

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/docs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/manual"
)

// Each change is a server-side dry run on the sample, because pages show alternatives. New objects are stored, so two
// examples cannot give one name to different objects.
func TestDocs_ExamplesAreSafeOnProduction(t *testing.T) {
	t.Parallel()
	o := newClusterOwner(t)
	pages := []string{"README.md", "charts/quorate/README.md"}
	o.must(fs.WalkDir(docs.Pages, ".", func(page string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(page, ".md") {
			pages = append(pages, "docs/"+page)
		}
		return err
	}))
	for _, page := range pages {
		if err := o.follow(checkoutFile(t, page)); err != nil {
			t.Errorf("%s: %v", page, err)
		}
	}
	if t.Logf("followed: %v", o.followed); o.followed["diff"] < 10 || o.followed["manifest"] < 10 || o.followed["command"] < 5 {
		t.Error("too few examples were found")
	}
}

func TestDocs_UnsafeExamplesAreFound(t *testing.T) {
	t.Parallel()
	o := newClusterOwner(t)
	const (
		patch = "`kubectl patch etcdclusters.quorate.dev demo --type=merge -p "
		diff  = "```diff\n kind: EtcdCluster\n spec:\n"
		demo  = "apiVersion: quorate.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: demo}\nspec: {replicas: 3}\n"
	)
	for page, want := range map[string]string{
		"```yaml\n" + demo + "```":                                  "removes spec.deletionProtection",
		"```sh\nkubectl apply -f - <<'EOF'\n" + demo + "EOF\n```":   "removes spec.networkPolicy",
		"`kubectl apply -f config/samples/etcdcluster_demo.yaml`":   "removes spec.access",
		"```yaml\nspec: {replicas: 3}\n```":                         "as a diff",
		patch + `'{"spec":{"tls":{"extraSANs":["a.test"]}}}'` + "`": "removes spec.tls.extraSANs",
		patch + `'{"spec":{"tls":{"plainClients":true}}}'` + "`":    "httpPort",
		diff + "+  storage: {size: 2Gi}\n```":                       "overwrites spec.storage.size",
		diff + "+  replica: 3\n```":                                 "unknown field",
	} {
		if err := o.follow(page); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q for:\n%s", err, want, page)
		}
	}
}

// clusterOwner is a reader who has applied the production sample under the name demo, which the manual uses.
type clusterOwner struct {
	t               *testing.T
	root, namespace string
	command         []string
	// files are the sample's manifests by kind, and stored are the settings of all objects by kind and name.
	files    map[string]string
	stored   map[string]map[string]string
	followed map[string]int
}

// ownLists are lists that the sample lacks, and that a merge patch would replace.
const ownLists = ` kind: EtcdCluster
 spec:
+  etcd: {extraArgs: [{name: max-txn-ops, value: "256"}]}
+  tls: {extraSANs: [own.example.com]}
+  image: {pullSecrets: [{name: own}]}
`

func newClusterOwner(t *testing.T) *clusterOwner {
	t.Helper()
	o := &clusterOwner{
		t: t, namespace: newNamespace(t),
		files: map[string]string{}, stored: map[string]map[string]string{}, followed: map[string]int{},
	}
	var err error
	o.root, err = checkoutRoot()
	o.must(err)
	kubeconfig, err := server.Kubeconfig()
	o.must(err)
	o.command = []string{
		kubectlProgram(t), "--kubeconfig=" + writeFile(t, filepath.Join(t.TempDir(), "kubeconfig"), string(kubeconfig)),
		"--cache-dir=" + t.TempDir(), "--namespace=" + o.namespace,
	}
	lists, err := manual.ParseDiff(ownLists)
	o.must(err)
	sample, err := lists.Edit(strings.ReplaceAll(checkoutFile(t, "config/samples/etcdcluster_production.yaml"), "production", "demo"))
	o.must(err)
	for _, object := range objectsOf(t, manual.Block{Text: sample}) {
		o.files[object.GetKind()] = o.file(object)
	}
	o.must(o.applyManifests(sample, false))
	return o
}

func (o *clusterOwner) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *clusterOwner) file(object *unstructured.Unstructured) string {
	object.SetNamespace(o.namespace)
	text, err := yaml.Marshal(object.Object)
	o.must(err)
	return string(text)
}

var (
	hereDocument = regexp.MustCompile(`(?ms)kubectl apply -f - <<'EOF'\n(.*?)^EOF$`)
	editsCluster = regexp.MustCompile(`\b(patch|scale) etcd(clusters\.quorate\.dev|archive)[ /]demo |\bapply -f config/samples/`)
)

// follow returns the harm that the examples of a page do, and those that are refused.
func (o *clusterOwner) follow(page string) error {
	var harm []error
	for _, diff := range manual.Fenced(page, "diff") {
		harm = append(harm, o.applyDiff(diff))
	}
	for _, text := range manual.Fenced(page, "yaml") {
		title, _, _ := strings.Cut(strings.TrimPrefix(text, "# "), "\n")
		harm = append(harm, o.applyManifests(text, strings.Contains(page, "kubectl create --save-config -f "+title)))
	}
	for _, found := range hereDocument.FindAllStringSubmatch(page, -1) {
		harm = append(harm, o.applyManifests(found[1], false))
	}
	for _, command := range manual.CommandsIn(page) {
		if editsCluster.MatchString(command) {
			harm = append(harm, o.run(command))
		}
	}
	return errors.Join(harm...)
}

func (o *clusterOwner) applyDiff(text string) error {
	o.followed["diff"]++
	diff, err := manual.ParseDiff(text)
	if err != nil {
		return err
	}
	file, err := diff.Edit(o.files[fmt.Sprint(diff.After["kind"])])
	if err != nil {
		return err
	}
	result, err := o.kubectl(file, "apply", "-f", "-", "--dry-run=server")
	if err != nil {
		return err
	}
	return o.lost(result, settings("spec", diff.Before["spec"]))
}

// applyManifests applies Quorate's objects. If the page only creates them, a name that is taken does no harm.
func (o *clusterOwner) applyManifests(text string, creates bool) error {
	if strings.Contains("\n"+text, "\nspec:") && !strings.Contains("\n"+text, "\nkind:") {
		return fmt.Errorf("show this as a diff, or as a whole object with its own name:\n%s", text)
	}
	var harm []error
	for _, object := range objectsOf(o.t, manual.Block{Text: text}) {
		key, mode := object.GetKind()+"/"+object.GetName(), "none"
		if object.GetAPIVersion() != v1alpha1.GroupVersion.String() || creates && o.stored[key] != nil {
			continue
		}
		if o.followed["manifest"]++; o.stored[key] != nil {
			mode = "server"
		}
		result, err := o.kubectl(o.file(object), "apply", "-f", "-", "--dry-run="+mode)
		if err != nil {
			return err
		}
		if harm = append(harm, o.lost(result, nil)); o.stored[key] == nil {
			o.stored[key] = settings("spec", result.Object["spec"])
		}
	}
	return errors.Join(harm...)
}

// run makes the calls that edit the cluster. They name the values that they set, so only a removal is a surprise.
func (o *clusterOwner) run(command string) error {
	calls, err := manual.Block{Text: command}.Kubectl(o.t.Context())
	harm := []error{err}
	for _, call := range calls {
		if !editsCluster.MatchString(strings.Join(call, " ")) {
			continue
		}
		o.followed["command"]++
		result, err := o.kubectl("", append(call, "--dry-run=server")...)
		if err != nil {
			return err
		}
		harm = append(harm, o.lost(result, settings("spec", result.Object["spec"])))
	}
	return errors.Join(harm...)
}

// kubectl returns the resulting object, unless the API server or the operator's validation refuses it.
func (o *clusterOwner) kubectl(input string, args ...string) (*unstructured.Unstructured, error) {
	cmd := exec.CommandContext(o.t.Context(), o.command[0], slices.Concat(args, o.command[1:], []string{"-o=json", "--warnings-as-errors"})...)
	var complaint strings.Builder
	cmd.Dir, cmd.Stdin, cmd.Stderr = o.root, strings.NewReader(input), &complaint
	cmd.Env = append(os.Environ(), "KUBERC=off")
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, &complaint)
	}
	result := &unstructured.Unstructured{}
	o.must(result.UnmarshalJSON(output))
	var c v1alpha1.EtcdCluster
	if result.GetKind() == "EtcdCluster" {
		o.must(runtime.DefaultUnstructuredConverter.FromUnstructured(result.Object, &c))
	}
	if c.Spec.Version != nil {
		if problems := append(member.Validate(&c, *c.Spec.Version), member.ValidateBeside(&c)...); len(problems) > 0 {
			return nil, fmt.Errorf("the operator refuses %s: %v", c.Name, problems)
		}
	}
	return result, nil
}

// lost lists the stored settings that an object no longer has, except those that the example announces.
func (o *clusterOwner) lost(result *unstructured.Unstructured, announced map[string]string) error {
	key := result.GetKind() + "/" + result.GetName()
	before, after := o.stored[key], settings("spec", result.Object["spec"])
	var harm []error
	for _, path := range slices.Sorted(maps.Keys(before)) {
		switch {
		case announced[path] != "":
		case after[path] == "":
			harm = append(harm, fmt.Errorf("an example removes %s of %s", path, key))
		case after[path] != before[path]:
			harm = append(harm, fmt.Errorf("an example overwrites %s of %s: %s becomes %s", path, key, before[path], after[path]))
		}
	}
	return errors.Join(harm...)
}

// settings returns the values of a spec by their paths. Each item of a list is one setting.
func settings(path string, value any) map[string]string {
	found := map[string]string{}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, inner := range value {
			maps.Copy(found, settings(path+"."+key, inner))
		}
	case []any:
		for _, item := range value {
			found[fmt.Sprintf("%s[%v]", path, item)] = "listed"
		}
	default:
		found[path] = fmt.Sprintf("%#v", value)
	}
	return found
}
