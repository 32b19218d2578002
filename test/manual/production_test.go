package manual

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
)

const productionSample = "../../config/samples/etcdcluster_production.yaml"

// sample is the production manifest.
type sample struct {
	namespace corev1.Namespace
	priority  schedulingv1.PriorityClass
	cluster   v1alpha1.EtcdCluster
	archive   v1alpha1.EtcdArchive
	user      v1alpha1.EtcdUser
	// objects are all of these, untyped.
	objects []map[string]any
}

func (s *sample) spec() *v1alpha1.EtcdClusterSpec { return &s.cluster.Spec }
func (s *sample) pod() *v1alpha1.PodSpec          { return s.cluster.Spec.PodTemplate.Spec }

// checks has an entry for each item of the checklist that the samples meet: whether a sample meets it, and an edit
// that violates it.
var checks = map[string]struct {
	met     func(*sample) bool
	violate func(*sample)
}{
	"Members": {
		func(s *sample) bool { return slices.Contains([]int32{3, 5}, *s.spec().Replicas) },
		func(s *sample) { *s.spec().Replicas = 1 },
	},
	"Zones": {
		func(s *sample) bool {
			return slices.ContainsFunc(s.pod().TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
				return c.TopologyKey == corev1.LabelTopologyZone && c.WhenUnsatisfiable == corev1.DoNotSchedule &&
					c.MaxSkew == 1 && ptr.Deref(c.MinDomains, 0) >= 3
			})
		},
		func(s *sample) { s.pod().TopologySpreadConstraints[0].WhenUnsatisfiable = corev1.ScheduleAnyway },
	},
	"StorageClass": {
		func(s *sample) bool {
			return ptr.Deref(s.spec().Storage.StorageClassName, "") != ""
		},
		func(s *sample) { s.spec().Storage.StorageClassName = nil },
	},
	"Growth": {
		func(s *sample) bool {
			storage := s.spec().Storage
			size := ptr.Deref(storage.Size, resource.MustParse("8Gi"))
			fixedQuota := s.spec().Etcd != nil && s.spec().Etcd.QuotaBackendBytes != nil
			return storage.MaxSize.Cmp(size) > 0 && storage.Ephemeral == nil && !fixedQuota
		},
		func(s *sample) { s.spec().Storage.Size = s.spec().Storage.MaxSize },
	},
	"Size": {
		func(s *sample) bool { return s.spec().Storage.Size.Value() >= 2<<30 },
		func(s *sample) { s.spec().Storage.Size = new(resource.MustParse("1Gi")) },
	},
	"CPU": {
		func(s *sample) bool {
			return s.pod().Resources.Requests.Cpu().MilliValue() == 500 && s.pod().Resources.Limits.Cpu().IsZero()
		},
		func(s *sample) { s.pod().Resources.Limits = s.pod().Resources.Requests },
	},
	// Any memory in the spec, even a limit, would stop the request from following the data.
	"Memory": {
		func(s *sample) bool { return !member.SetsMemory(&s.cluster) },
		func(s *sample) {
			s.pod().Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("8Gi")}
		},
	},
	"Priority": {
		func(s *sample) bool { return *s.pod().PriorityClassName == s.priority.Name && s.priority.Value > 0 },
		func(s *sample) { s.priority.Name = "another" },
	},
	"Version": {
		func(s *sample) bool { return s.spec().Version != nil },
		func(s *sample) { s.spec().Version = nil },
	},
	"Authentication": {
		func(s *sample) bool { return s.sets("access.authentication", "Enabled") },
		func(s *sample) { s.objects = nil },
	},
	"Key": {
		func(s *sample) bool { return s.archive.Spec.Encryption != nil },
		func(s *sample) { s.archive.Spec.Encryption = nil },
	},
	"HTTP port": {
		func(s *sample) bool { return s.spec().Etcd.HTTPPort != nil },
		func(s *sample) { s.spec().Etcd.HTTPPort = nil },
	},
	"Bucket": {
		func(s *sample) bool {
			a := s.archive.Spec
			return a.ClusterName == s.cluster.Name && a.Destination.Volume == nil
		},
		func(s *sample) { s.archive.Spec.ClusterName = "another" },
	},
	"Automatic restore": {
		func(s *sample) bool { return ptr.Deref(s.spec().Restore.From.ArchiveName, "") == s.archive.Name },
		func(s *sample) { s.archive.Name = "another" },
	},
	"Clients": {
		func(s *sample) bool { return len(s.spec().NetworkPolicy.Clients) > 0 },
		func(s *sample) { s.spec().NetworkPolicy.Clients = nil },
	},
	"Prefixes": {
		func(s *sample) bool {
			u := s.user.Spec
			return u.ClusterName == s.cluster.Name && len(u.Permissions) > 0 &&
				slices.Contains(s.spec().Access.Users[0].Prefixes, u.Permissions[0].Prefix)
		},
		func(s *sample) { s.user.Spec.Permissions = nil },
	},
	"Alerts": {
		func(s *sample) bool { return len(s.spec().NetworkPolicy.Monitoring) > 0 },
		func(s *sample) { s.spec().NetworkPolicy.Monitoring = nil },
	},
	"Deletion": {
		func(s *sample) bool { return s.sets("deletionProtection", "true") },
		func(s *sample) { s.objects = nil },
	},
}

// setting matches a field of a spec in the checklist, with its value if the checklist gives one.
var setting = regexp.MustCompile("`([\\w.]+)(?:: ([^`]+))?`")

// notFields are the other words in code font: a binding mode and a severity.
var notFields = []string{"WaitForFirstConsumer", "critical"}

func TestProductionSample_MeetsTheChecklist(t *testing.T) {
	t.Parallel()
	lines, optional := checklist(t)
	delete(lines, "Tenants") // it is about RBAC, which no sample has
	if diff := cmp.Diff(slices.Sorted(maps.Keys(lines)), slices.Sorted(maps.Keys(checks))); diff != "" {
		t.Fatalf("each item of production.md needs a check (-items, +checks):\n%s", diff)
	}
	for name, check := range checks {
		readers := map[string]func(*testing.T) *sample{"sample": readSample, "base": readBase}
		if !optional[name] {
			readers["page"] = readShortManifest
		}
		for title, read := range readers {
			t.Run(title+"/"+name, func(t *testing.T) {
				t.Parallel()
				s := read(t)
				for _, found := range setting.FindAllStringSubmatch(lines[name], -1) {
					if !slices.Contains(notFields, found[1]) && !s.sets(found[1], found[2]) {
						t.Fatalf("the sample does not set %s", found[0])
					}
				}
				if !check.met(s) {
					t.Fatalf("the sample does not meet this line: %s", lines[name])
				}
				if check.violate(s); check.met(s) {
					t.Error("the check also accepts a sample that violates the line")
				}
			})
		}
	}
}

func TestProductionSample_IsValidForTheOperator(t *testing.T) {
	t.Parallel()
	version := *readSample(t).spec().Version
	for _, s := range []*sample{readSample(t), readShortManifest(t)} {
		c := &s.cluster
		for _, problem := range append(member.Validate(c, version), member.ValidateBeside(c)...) {
			t.Errorf("%s: %v", c.Name, problem)
		}
	}
}

func TestProductionSample_SurvivesPruning(t *testing.T) {
	t.Parallel()
	for _, s := range []*sample{readSample(t), readBase(t)} {
		kept := s.namespace.Name == s.cluster.Namespace &&
			s.sets("storage.reclaimPolicy", "Retain") &&
			s.archive.Annotations["argocd.argoproj.io/sync-options"] == "Delete=false" &&
			maps.Equal(s.priority.Annotations, s.namespace.Annotations) &&
			s.namespace.Annotations["kustomize.toolkit.fluxcd.io/prune"] == "disabled" &&
			s.namespace.Annotations["argocd.argoproj.io/sync-options"] == "Prune=false,Delete=false"
		if !kept {
			t.Errorf("%s: Argo CD or Flux may delete the namespace, the volumes, the archive or the PriorityClass", s.cluster.Name)
		}
	}
}

// kubectl delete -f continues after a refusal, and would delete the users and the PriorityClass.
func TestProductionSample_ClusterIsAloneInItsFile(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../config/samples/production/*")
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	var all []map[string]any
	for _, file := range files {
		var inFile []string
		for _, object := range readObjects(t, file) {
			inFile = append(inFile, fmt.Sprint(object["kind"]))
			all = append(all, object)
		}
		kinds = append(kinds, strings.Join(inFile, " "))
	}
	if diff := cmp.Diff([]string{"Namespace PriorityClass", "EtcdCluster", "EtcdArchive EtcdUser"}, kinds); diff != "" {
		t.Errorf("the kinds in each file, in the order of kubectl apply (-want, +got):\n%s", diff)
	}
	if diff := cmp.Diff(all, readObjects(t, productionSample)); diff != "" {
		t.Errorf("run make generate (-directory, +released file):\n%s", diff)
	}
}

func readObjects(t *testing.T, file string) []map[string]any {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var objects []map[string]any
	for document := range strings.SplitSeq(string(content), "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatal(err)
		}
		objects = append(objects, object)
	}
	return objects
}

// checklist returns the items of the checklist by their names, and which of them are optional.
func checklist(t *testing.T) (lines map[string]string, optional map[string]bool) {
	t.Helper()
	lines, optional = map[string]string{}, map[string]bool{}
	item := regexp.MustCompile(`(?m)^\* \*\*(.+?):\*\* (.+(?:\n  .+)*)`)
	for _, heading := range []string{"Four decisions", "Required", "Optional"} {
		for _, found := range item.FindAllStringSubmatch(checklistSection(t, heading), -1) {
			lines[found[1]], optional[found[1]] = found[2], heading == "Optional"
		}
	}
	return lines, optional
}

func checklistSection(t *testing.T, heading string) string {
	t.Helper()
	section, err := Section("operate/production.md", heading)
	if err != nil {
		t.Fatal(err)
	}
	return section
}

// readShortManifest returns the checklist's own manifest, with the PriorityClass that the page links to.
func readShortManifest(t *testing.T) *sample {
	t.Helper()
	s := parseManifests(t, Fenced(checklistSection(t, "Four decisions"), "yaml"))
	s.priority = readSample(t).priority
	return s
}

func readSample(t *testing.T) *sample {
	t.Helper()
	return parseSample(t, productionSample)
}

// readBase returns the Kustomize base for teams, with the namespace set as an overlay sets it.
func readBase(t *testing.T) *sample {
	t.Helper()
	const dir = "../../config/samples/platform/"
	s := parseSample(t, dir+"priority-class.yaml", dir+"base/namespace.yaml", dir+"base/cluster.yaml",
		dir+"base/archive.yaml", dir+"base/user.yaml")
	s.cluster.Namespace = s.namespace.Name
	return s
}

func parseSample(t *testing.T, files ...string) *sample {
	t.Helper()
	var contents []string
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		contents = append(contents, string(content))
	}
	return parseManifests(t, contents)
}

func parseManifests(t *testing.T, contents []string) *sample {
	t.Helper()
	// The reader sets the pin, because one that we shipped would upgrade a cluster whenever we raised it.
	pinned := strings.Replace(strings.Join(contents, "\n---\n"), "  # version: ", "  version: ", 1)
	s := &sample{}
	typed := map[any]any{
		"Namespace": &s.namespace, "PriorityClass": &s.priority, "EtcdCluster": &s.cluster, "EtcdArchive": &s.archive,
		"EtcdUser": &s.user,
	}
	for document := range strings.SplitSeq(pinned, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict([]byte(document), typed[object["kind"]]); err != nil {
			t.Fatalf("%s: %v", object["kind"], err)
		}
		s.objects = append(s.objects, object)
	}
	return s
}

// sets reports whether the spec of an object has the field, and the value unless that is empty.
func (s *sample) sets(field, value string) bool {
	return slices.ContainsFunc(s.objects, func(object map[string]any) bool {
		got, found, err := unstructured.NestedFieldNoCopy(object, strings.Split("spec."+field, ".")...)
		return err == nil && found && (value == "" || fmt.Sprint(got) == value)
	})
}
