package resources

import (
	"errors"
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/docs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/test/edits"
)

func TestPodFields_AllAreListed(t *testing.T) {
	var fields []string
	for field := range reflect.TypeFor[v1alpha1.PodSpec]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields = append(fields, name)
		if edits.PodFields[name].Value == "" {
			t.Errorf("podTemplate.spec.%s is new: add it to edits.PodFields, and see \"A Pod field\" in docs/develop/adding.md", name)
		}
	}
	for name, field := range edits.PodFields {
		if !slices.Contains(fields, name) {
			t.Errorf("podTemplate.spec.%s does not exist: remove it from edits.PodFields", name)
		}
		if field.SameAsUnset == nil {
			t.Errorf("edits.PodFields does not say which values of %s mean the same as an unset field", name)
		}
		if len(field.Lacking) > 0 && field.WhyLacking == "" {
			t.Errorf("edits.PodFields does not say why some Pods lack %s", name)
		}
	}
}

// setField decodes the field into each of the objects that has one of this name.
func setField(t *testing.T, name, value string, objects ...any) {
	t.Helper()
	for _, into := range objects {
		if err := yaml.Unmarshal([]byte(name+": "+value), into); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPodFields_ReachHelperPods(t *testing.T) {
	without := everyPod(spectest.Observed(spectest.Cluster()))
	for name, field := range edits.PodFields {
		var spec v1alpha1.PodSpec
		setField(t, name, field.Value, &spec)
		for pod, with := range everyPod(spectest.Observed(spectest.Cluster(spectest.PodSpec(spec)))) {
			switch takes, lacks := !equality.Semantic.DeepEqual(with, without[pod]), slices.Contains(field.Lacking, pod); {
			case !takes && !lacks:
				t.Errorf("%s does not take %s: copy it in jobs/helper_pod.go, or say in edits.PodFields why not", pod, name)
			case takes && lacks:
				t.Errorf("%s takes %s, although edits.PodFields says that it does not", pod, name)
			}
		}
	}
}

// importWith returns what the importer makes of a StatefulSet with the field, on its Pod or its container.
func importWith(t *testing.T, name, value string) (spec v1alpha1.PodSpec, manifest string) {
	t.Helper()
	set, service := &appsv1.StatefulSet{}, corev1.Service{}
	if err := errors.Join(
		yaml.Unmarshal([]byte(`{metadata: {name: kv, namespace: shop}, spec: {serviceName: kv, template: {
  metadata: {labels: {app: kv}}, spec: {containers: [{name: etcd, image: "quay.io/coreos/etcd:v3.6.16",
  command: [etcd, "--listen-client-urls=http://0.0.0.0:2379"]}]}}}}`), set),
		yaml.Unmarshal([]byte(`{metadata: {name: kv, namespace: shop}, spec: {selector: {app: kv}, ports: [{port: 2379}]}}`), &service),
	); err != nil {
		t.Fatal(err)
	}
	setField(t, name, value, &set.Spec.Template.Spec, &set.Spec.Template.Spec.Containers[0])
	result, err := importer.Source{StatefulSet: set, Services: []corev1.Service{service}}.Translate("demo")
	var c v1alpha1.EtcdCluster
	if err := errors.Join(err, yaml.Unmarshal([]byte(result.Manifest), &c)); err != nil {
		t.Fatal(err)
	}
	return member.PodTemplateSpec(&c), result.Manifest
}

func TestPodFields_AreImported(t *testing.T) {
	for name, field := range edits.PodFields {
		var given v1alpha1.PodSpec
		setField(t, name, field.Value, &given)
		got, manifest := importWith(t, name, field.Value)
		switch copied := equality.Semantic.DeepEqual(got, given); {
		case !copied && field.WhyNotImported == "":
			t.Errorf("the importer drops %s: copy it in importer/pod.go, or say in edits.PodFields why not", name)
		case copied && field.WhyNotImported != "":
			t.Errorf("the importer copies %s, although edits.PodFields says that it does not", name)
		case copied && regexp.MustCompile(`(?m)^\s*#.*\b`+name+`\b`).MatchString(manifest):
			t.Errorf("the importer copies %s, but restOfPod in importer/pod.go still lists it:\n%s", name, manifest)
		}
	}
}

func TestPodFields_ManualDoesNotDenyThem(t *testing.T) {
	page, err := fs.ReadFile(docs.Pages, "operate/policies.md")
	denial := regexp.MustCompile(`You cannot add [^.]+`).Find(page)
	if err != nil || denial == nil {
		t.Fatalf("operate/policies.md does not say what cannot be added to a Pod (%v)", err)
	}
	for name := range edits.PodFields {
		if regexp.MustCompile(`\b` + name + `\b`).Match(denial) {
			t.Errorf("podTemplate.spec.%s exists, but operate/policies.md says: %s", name, denial)
		}
	}
}

func TestPodFields_ChartDoesNotDenyThem(t *testing.T) {
	text, err := os.ReadFile("../../../charts/etcd-cluster/replacements.yaml")
	var valuesByAdvice map[string][]string
	if err := errors.Join(err, yaml.Unmarshal(text, &valuesByAdvice)); err != nil {
		t.Fatal(err)
	}
	denied := valuesByAdvice["remove it, because there is no equivalent"]
	if len(denied) == 0 {
		t.Fatal("replacements.yaml does not say which values have no equivalent")
	}
	for name := range edits.PodFields {
		if slices.Contains(denied, name) {
			t.Errorf("podTemplate.spec.%s exists, but charts/etcd-cluster/replacements.yaml says that it has no equivalent", name)
		}
	}
}
