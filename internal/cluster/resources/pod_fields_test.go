package resources

import (
	"errors"
	"io/fs"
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
)

// podField says who else takes a field of podTemplate.spec. By default, every helper Pod and the importer do.
type podField struct {
	// value is valid and not the default, in YAML.
	value string
	// lacking are the Pods of everyPod that do not take it, and whyLacking is the reason.
	lacking    []string
	whyLacking string
	// whyNotImported is why kubectl quorate import does not copy it from a StatefulSet.
	whyNotImported string
}

var (
	// boundHelpers bypass the scheduler, and pluginHelpers only run while a plugin command does.
	boundHelpers  = []string{"an inspection", "a holder"}
	pluginHelpers = []string{"a listing", "a reader", "a relay"}
	// smallHelpers are those that placeLikeMember does not apply to.
	smallHelpers = slices.Concat(boundHelpers, pluginHelpers, []string{"an archiver"})
	allHelpers   = slices.Concat(smallHelpers, []string{"a salvage", "a restore", "a takeover", "a restore test", "a backup"})
	// placeholder is placed like a member in every respect but its priority.
	placeholder = []string{"a placeholder"}
)

// everyPodField must list each field of v1alpha1.PodSpec.
var everyPodField = map[string]podField{
	"resources": {
		value: "{limits: {memory: 3Gi}}", lacking: []string{"a relay"}, whyLacking: "it only forwards connections",
	},
	"nodeSelector":     {value: "{pool: a}"},
	"tolerations":      {value: "[{key: a, operator: Exists}]"},
	"runtimeClassName": {value: "other"},
	"affinity": {
		value: "{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"{nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}",
		lacking: slices.Concat(boundHelpers, pluginHelpers), whyLacking: "they decide the place of no volume",
	},
	"priorityClassName": {
		value: "high", lacking: slices.Concat(smallHelpers, placeholder),
		whyLacking: "only a Pod that does the work of a restore or a snapshot may evict others, as a member does",
	},
	"schedulerName": {
		value: "other", lacking: smallHelpers,
		whyLacking: "they are not placed like a member",
	},
	"topologySpreadConstraints": {
		value:   "[{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]",
		lacking: allHelpers, whyLacking: "it could leave no node for a Pod that runs alongside all members",
	},
	"terminationGracePeriodSeconds": {
		value: "90", lacking: slices.Concat(allHelpers, placeholder), whyLacking: "it is the time for etcd to stop",
	},
	"env": {
		value: "[{name: GOGC, value: '50'}]", lacking: slices.Concat(allHelpers, placeholder), whyLacking: "they take helperPods.env",
		whyNotImported: "etcd's variables become options, and others may belong to the source's scripts",
	},
	"serviceAccountName": {value: "etcd", whyNotImported: "the source's ServiceAccount is deleted with its chart"},
	"securityContext":    {value: "{runAsUser: 4242}", whyNotImported: "it is meant for the source's image"},
}

func TestPodFields_AllAreListed(t *testing.T) {
	var fields []string
	for field := range reflect.TypeFor[v1alpha1.PodSpec]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields = append(fields, name)
		if everyPodField[name].value == "" {
			t.Errorf("podTemplate.spec.%s is new: add it to everyPodField, and see \"A Pod field\" in docs/develop/adding.md", name)
		}
	}
	for name, field := range everyPodField {
		if !slices.Contains(fields, name) {
			t.Errorf("podTemplate.spec.%s does not exist: remove it from everyPodField", name)
		}
		if len(field.lacking) > 0 && field.whyLacking == "" {
			t.Errorf("everyPodField does not say why some Pods lack %s", name)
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
	for name, field := range everyPodField {
		var spec v1alpha1.PodSpec
		setField(t, name, field.value, &spec)
		for pod, with := range everyPod(spectest.Observed(spectest.Cluster(spectest.PodSpec(spec)))) {
			switch takes, lacks := !equality.Semantic.DeepEqual(with, without[pod]), slices.Contains(field.lacking, pod); {
			case !takes && !lacks:
				t.Errorf("%s does not take %s: copy it in jobs/helper_pod.go, or say in everyPodField why not", pod, name)
			case takes && lacks:
				t.Errorf("%s takes %s, although everyPodField says that it does not", pod, name)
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
	for name, field := range everyPodField {
		var given v1alpha1.PodSpec
		setField(t, name, field.value, &given)
		got, manifest := importWith(t, name, field.value)
		switch copied := equality.Semantic.DeepEqual(got, given); {
		case !copied && field.whyNotImported == "":
			t.Errorf("the importer drops %s: copy it in importer/pod.go, or say in everyPodField why not", name)
		case copied && field.whyNotImported != "":
			t.Errorf("the importer copies %s, although everyPodField says that it does not", name)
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
	for name := range everyPodField {
		if regexp.MustCompile(`\b` + name + `\b`).Match(denial) {
			t.Errorf("podTemplate.spec.%s exists, but operate/policies.md says: %s", name, denial)
		}
	}
}
