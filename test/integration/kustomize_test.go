package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// namesOfObjects matches spec fields that refer to an object, which kustomize may rename.
var namesOfObjects = regexp.MustCompile(
	`(Secrets?|Issuer)/name$|/tls/secrets/[a-z]+$|(Class|Account|claim|cluster|archive|backup)Name$`)

func TestKustomize_UpdatesNameReferences(t *testing.T) {
	t.Parallel()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	names, err := os.ReadFile(filepath.Join(root, "config", "kustomize", "names.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"} {
		for _, f := range specFields(t, kind) {
			path := strings.ReplaceAll("spec/"+strings.Join(f.path, "/"), "/[]", "")
			if namesOfObjects.MatchString(path) && !strings.Contains(string(names), "{kind: "+kind+", path: "+path+"}") {
				t.Errorf("config/kustomize/names.yaml lacks %s of an %s", path, kind)
			}
		}
	}
	dir := t.TempDir()
	for name, content := range map[string]string{
		"names.yaml": string(names),
		"kustomization.yaml": `
namePrefix: prod-
labels: [{pairs: {team: shop}, includeSelectors: true, includeTemplates: true}]
configurations: [names.yaml]
resources: [demo.yaml]
secretGenerator: [{name: s3, literals: [AWS_ACCESS_KEY_ID=a, AWS_SECRET_ACCESS_KEY=b]}]
`,
		"demo.yaml": `
{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: demo}, spec: {replicas: 3}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdArchive, metadata: {name: demo}, spec: {clusterName: demo,
 destination: {s3: {bucket: b, credentialsSecret: {name: s3}}}}}
`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	kubectl, err := binary{set: "kubernetes", program: "kubectl", tool: "kubernetes", module: "k8s.io/kubernetes"}.find(root)
	if err != nil {
		t.Fatal(err)
	}
	built, err := exec.CommandContext(t.Context(), kubectl, "kustomize", dir).Output()
	if err != nil {
		t.Fatal(err)
	}
	objects := map[string]*unstructured.Unstructured{}
	for _, object := range objectsIn(t, "kustomize", string(built)) {
		objects[object.GetKind()] = object
	}
	cluster, secret := objects["EtcdCluster"].GetName(), objects["Secret"].GetName()
	spec, _, _ := unstructured.NestedMap(objects["EtcdArchive"].Object, "spec")
	inStore, _, _ := unstructured.NestedString(spec, "destination", "s3", "credentialsSecret", "name")
	if cluster != "prod-demo" || spec["clusterName"] != cluster || !strings.HasPrefix(secret, "prod-s3-") || inStore != secret {
		t.Errorf("the cluster is %s and the Secret %s, but the archive has the spec %v", cluster, secret, spec)
	}
}
