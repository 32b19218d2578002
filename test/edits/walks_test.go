package edits

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

type schema struct {
	Properties map[string]schema `json:"properties"`
}

// embedded are the fields whose types are Kubernetes' own. The operator copies each as a whole.
var embedded = regexp.MustCompile(`^podTemplate\.spec\.|\.resources$`)

func (s schema) leaves(path string) (paths []string) {
	if len(s.Properties) == 0 || embedded.MatchString(path) {
		return []string{path}
	}
	for name, field := range s.Properties {
		paths = append(paths, field.leaves(strings.TrimPrefix(path+"."+name, "."))...)
	}
	return paths
}

// specFields returns the fields of all CRDs, as KIND.PATH.
func specFields(t *testing.T) (fields []string) {
	t.Helper()
	files, err := filepath.Glob("../../config/crd/bases/*.yaml")
	if err != nil || len(files) != 4 {
		t.Fatalf("found the CRDs %v: %v", files, err)
	}
	for _, file := range files {
		var crd struct {
			Spec struct {
				Names    struct{ Kind string }
				Versions []struct {
					Schema struct{ OpenAPIV3Schema schema }
				}
			}
		}
		if err := yaml.Unmarshal(read(t, file), &crd); err != nil {
			t.Fatal(err)
		}
		for _, path := range crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].leaves("") {
			fields = append(fields, crd.Spec.Names.Kind+"."+path)
		}
	}
	return fields
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// immutable are the fields that the API server lets no one change. test/integration checks those rules.
var immutable = regexp.MustCompile(`^EtcdBackup\.|\.cluster(Name|Namespace)$|^EtcdCluster\.storage\.ephemeral\.medium$|` +
	`^EtcdArchive\.destination\.\w+\.(bucket|prefix|account|container|claimName)$`)

// exceptions returns the fields in the manual's list, as KIND.PATH.
func exceptions(t *testing.T) (fields []string) {
	t.Helper()
	_, section, _ := strings.Cut(string(read(t, "../../docs/operate/gitops.md")), "## What a revert does not undo")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, row := range regexp.MustCompile(`(?m)^\| (Etcd\w+) \| ([^|]+)`).FindAllStringSubmatch(section, -1) {
		for _, field := range regexp.MustCompile("`([\\w.]+)`").FindAllStringSubmatch(row[2], -1) {
			fields = append(fields, row[1]+"."+field[1])
		}
	}
	return fields
}

func TestWalks_CoverEveryField(t *testing.T) {
	all, err := Walks()
	if err != nil {
		t.Fatal(err)
	}
	fields, listed, walked := specFields(t), exceptions(t), map[string]bool{}
	for _, w := range all {
		for path := range w.Fields {
			_, field, _ := strings.Cut(path, ".")
			walked[kinds[path[0]]+"."+field] = true
		}
	}
	below := func(field, parent string) bool { return strings.HasPrefix(field+".", parent+".") }
	for _, exception := range listed {
		if !slices.ContainsFunc(fields, func(field string) bool { return below(field, exception) }) {
			t.Errorf("the manual lists %s, which does not exist", exception)
		}
	}
	counts := map[string]int{}
	for _, field := range fields {
		switch {
		case walked[field]:
			counts["walked"]++
		case immutable.MatchString(field):
			counts["immutable"]++
		case slices.ContainsFunc(listed, func(exception string) bool { return below(field, exception) }):
			counts["listed in the manual"]++
		default:
			t.Errorf("%s has no values in walks.yaml or pod_fields.go. If a revert cannot undo it, list it in docs/operate/gitops.md", field)
		}
	}
	t.Log(len(fields), "fields:", counts)
}
