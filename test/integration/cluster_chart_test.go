package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/manual"
)

const clusterChart = "charts/etcd-cluster"

func writeFile(t *testing.T, file, content string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// parentChart is an application's chart with the dependency and the values that the manual shows.
func parentChart(t *testing.T) string {
	t.Helper()
	blocks, err := manual.Blocks("yaml")
	if err != nil {
		t.Fatal(err)
	}
	dir, files := t.TempDir(), map[string]string{}
	for _, block := range blocks {
		if title, _, _ := strings.Cut(block.Text, "\n"); strings.HasSuffix(block.Page, "cluster-chart.md") {
			files[strings.TrimPrefix(title, "# ")] = block.Text
		}
	}
	writeFile(t, filepath.Join(dir, "Chart.yaml"), "apiVersion: v2\nname: shop\nversion: 1.0.0\n"+files["Chart.yaml"])
	writeFile(t, filepath.Join(dir, "values.yaml"), files["values.yaml"])
	writeFile(t, filepath.Join(dir, "templates", "app.yaml"), `{{ if .Values.etcd.enabled }}
apiVersion: v1
kind: ConfigMap
metadata: {name: app, namespace: {{ .Release.Namespace }}}
data: {url: {{ include "etcd-cluster.url" .Subcharts.etcd | quote }}}
{{ end }}`)
	if _, err := helm(t, "package", clusterChart, "--version=0.1.0", "--destination="+filepath.Join(dir, "charts")); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestClusterChart_AsDependency(t *testing.T) {
	parent, namespace, other := parentChart(t), newNamespace(t), newNamespace(t)
	text := render(t, parent, namespace, "--include-crds", "--set=global.team=a,etcd.archives.off.enabled=false",
		`--set-json=etcd.users.dns={"name": "dns", "namespace": "`+other+`", "spec": {"allRights": true, "password": {}}}`)
	got := map[string]any{}
	for _, object := range objectsIn(t, parent, text) {
		got[object.GetKind()+" "+object.GetName()] = object.DeepCopy().Object
		if err := client.WithFieldValidation(server.Client, "Strict").Create(t.Context(), object, client.DryRunAll); err != nil {
			t.Errorf("%s %s is refused: %v", object.GetKind(), object.GetName(), err)
		}
	}
	for path, want := range map[string]any{
		"EtcdCluster quorate-etcd.spec.restore.from.archiveName": "quorate-etcd-s3",
		"EtcdArchive quorate-etcd-s3.spec.clusterName":           "quorate-etcd",
		"EtcdUser quorate-etcd-app.spec.clusterName":             "quorate-etcd",
		"EtcdUser dns.metadata.namespace":                        other,
		"EtcdUser dns.spec.clusterNamespace":                     namespace,
		"EtcdUser dns.spec.password":                             map[string]any{},
		"ConfigMap app.data.url":                                 "https://quorate-etcd-client." + namespace + ".svc:2379",
	} {
		if diff := cmp.Diff(want, at(got, path)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
	if len(got) != 5 {
		t.Errorf("the chart has %d objects, want 5:\n%s", len(got), text)
	}
	if text := render(t, parent, namespace, "--set=etcd.enabled=false"); strings.Contains(text, "kind:") {
		t.Errorf("the condition is off, but the chart has:\n%s", text)
	}
}

func TestClusterChart_PassesSpecsThrough(t *testing.T) {
	full, _, _ := unstructured.NestedMap(tree(t, "config/samples/etcdcluster_full.yaml"), "spec")
	for name, spec := range map[string]map[string]any{"the defaults": {}, "the full sample": full} {
		values, err := yaml.Marshal(map[string]any{"cluster": map[string]any{"spec": spec}})
		if err != nil {
			t.Fatal(err)
		}
		text := render(t, clusterChart, "shop", "--values="+writeFile(t, filepath.Join(t.TempDir(), "values.yaml"), string(values)))
		var got map[string]any
		if err := yaml.Unmarshal([]byte(text), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(spec, got["spec"]); diff != "" {
			t.Errorf("%s (-values +rendered):\n%s", name, diff)
		}
	}
}

func TestClusterChart_KeepsOnlyAProtectedClusterAndItsArchives(t *testing.T) {
	const others = `
global: {protect: true}
archives: {a: {spec: {destination: {volume: {claimName: a}}}}}
users: {app: {spec: {allRights: true}}}
cluster: `
	const archive, argo = " EtcdArchive=Keep+Delete=false", "\ncommonAnnotations: {argocd.argoproj.io/sync-options: %s}"
	for cluster, want := range map[string]string{
		`{spec: {deletionProtection: true}}`:                                               "EtcdCluster=Keep+Delete=false" + archive,
		`{spec: {deletionProtection: "{{ .Values.global.protect }}"}}`:                     "EtcdCluster=Keep+Delete=false" + archive,
		`{spec: {deletionProtection: true}, annotations: {helm.sh/resource-policy: mine}}`: "EtcdCluster=mine+Delete=false" + archive,
		`{spec: {deletionProtection: true}}` + fmt.Sprintf(argo, "Prune=false"):            "EtcdCluster=Keep+Prune=false,Delete=false EtcdArchive=Keep+Prune=false,Delete=false",
		`{spec: {deletionProtection: true}}` + fmt.Sprintf(argo, "Delete=confirm"):         "EtcdCluster=Keep+Delete=confirm EtcdArchive=Keep+Delete=confirm",
		`{spec: {deletionProtection: "false"}}`:                                            "",
		`{spec: {replicas: 3}}`:                                                            "",
	} {
		text := render(t, clusterChart, "shop", "--values="+writeFile(t, filepath.Join(t.TempDir(), "values.yaml"), others+cluster))
		var kept []string
		for _, object := range objectsIn(t, clusterChart, text) {
			if a := object.GetAnnotations(); a["helm.sh/resource-policy"] != "" {
				kept = append(kept, object.GetKind()+"="+a["helm.sh/resource-policy"]+"+"+a["argocd.argoproj.io/sync-options"])
			}
		}
		slices.SortFunc(kept, func(a, b string) int { return strings.Compare(b, a) })
		if got := strings.Join(kept, " "); got != want {
			t.Errorf("%s: the resource policies are %q, want %q", cluster, got, want)
		}
	}
}

func TestClusterChart_InvalidValues(t *testing.T) {
	for value, mistake := range map[string]string{
		"replicaCount=3":                              "a value of Bitnami's chart",
		"cluster.spec.storage.sise=2Gi":               "a misspelled field",
		"cluster.spec.storage.size=2GB":               "no quantity",
		"cluster.spec.tls.mode=off":                   "a mode that does not exist",
		"archives.s3.spec.interval=10s":               "an archive without a destination",
		"fullnameOverride=" + strings.Repeat("a", 46): "a name that is too long",
	} {
		if _, err := helm(t, "template", "demo", clusterChart, "--set="+value); err == nil {
			t.Errorf("%s is accepted: %s", mistake, value)
		}
	}
}

func TestClusterChart_ValuesAsPeopleTypeThem(t *testing.T) {
	namespace := newNamespace(t)
	text := render(t, clusterChart, namespace, "--values="+writeFile(t, filepath.Join(t.TempDir(), "values.yaml"), `
prefix: /apisix
global: {members: 5, imageRegistry: registry.example, imagePullSecrets: [pull], storageClass: fast}
cluster:
  spec:
    replicas: "{{ .Values.global.members }}"
    storage: {storageClassName: }
    etcd: {autoCompaction: {mode: Revision, retention: 1000}}
    podTemplate: {spec: {nodeSelector: {}, resources: {requests: {cpu: 0.5}}}}
`))
	cluster := objectsIn(t, clusterChart, text)[0]
	want := `{"etcd":{"autoCompaction":{"mode":"Revision","retention":"1000"}},` +
		`"image":{"pullSecrets":[{"name":"pull"}],"repository":"registry.example/etcd-development/etcd"},` +
		`"podTemplate":{"spec":{"resources":{"requests":{"cpu":"0.5"}}}},"replicas":5,"storage":{"storageClassName":"fast"}}`
	if got, err := json.Marshal(cluster.Object["spec"]); err != nil || string(got) != want {
		t.Errorf("the spec is %s (%v), want %s", got, err, want)
	}
	if err := client.WithFieldValidation(server.Client, "Strict").Create(t.Context(), cluster, client.DryRunAll); err != nil {
		t.Error(err)
	}
}

// lookupFlags let helm template read the namespace, which gets the ConfigMap that kube-controller-manager would add.
func lookupFlags(t *testing.T, namespace string) []string {
	t.Helper()
	kubeconfig, err := server.Kubeconfig()
	if err == nil {
		err = server.Client.Create(t.Context(), &corev1.ConfigMap{Namespace: namespace, Name: "kube-root-ca.crt"})
	}
	if err != nil {
		t.Fatal(err)
	}
	return []string{"--dry-run=server", "--take-ownership", "--kubeconfig=" + writeFile(t, filepath.Join(t.TempDir(), "kubeconfig"), string(kubeconfig))}
}

func TestClusterChart_IgnoredValues(t *testing.T) {
	parent, namespace := parentChart(t), newNamespace(t)
	template := func(args ...string) (string, error) {
		return helm(t, append([]string{"template", "shop", parent, "--namespace=" + namespace}, args...)...)
	}
	const ignored = "--set=etcd.autoCompactionMode=revision,etcd.nodeSelector.a=b,etcd.replicas=5,etcd.archive.a=b,etcd.clsuter.a=b"
	warned, err := template(append(lookupFlags(t, namespace), ignored)...)
	if err != nil {
		t.Fatalf("an installation into an existing namespace is refused: %v", err)
	}
	for _, want := range []string{
		"autoCompactionMode: use cluster.spec.etcd.autoCompaction", "nodeSelector: use cluster.spec.podTemplate.spec.nodeSelector",
		"replicas: use cluster.spec.replicas", "archive: use archives", "clsuter: use cluster",
	} {
		if !strings.Contains(warned, want) {
			t.Errorf("%q is missing from the warning:\n%s", want, warned)
		}
	}
	for _, object := range objectsIn(t, parent, warned) {
		if err := server.Client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	for _, key := range []string{"auth", "disasterRecovery", "image", "persistence", "replicaCount", "resources", "spec"} {
		if _, err := template("--set=etcd."+key+"=5", "--is-upgrade"); err == nil || !strings.Contains(err.Error(), key+": use") {
			t.Errorf("%s, which no installed release can have, ends with %v", key, err)
		}
	}
	if text, err := template("--set=etcd.prefix=/a,etcd.name=a,etcd.user=root,etcd.pdb=null,etcd.service.port=1,etcd.parentValues={service}"); err != nil ||
		strings.Contains(text, "ignored-values") {
		t.Errorf("the parent's own values are refused or reported: %v", err)
	}
}
