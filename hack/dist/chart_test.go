package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/cluster/releases"
)

const top = "../../"

type chartMetadata struct {
	Home        string
	Sources     []string
	Annotations map[string]string
}

func decode[T any](t *testing.T, text string) T {
	t.Helper()
	var value T
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func chart(t *testing.T) chartMetadata {
	t.Helper()
	return decode[chartMetadata](t, read(t, top+"charts/quorate/Chart.yaml"))
}

// find returns the first group of the pattern in a file of the repository.
func find(t *testing.T, file, pattern string) string {
	t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(read(t, top+file))
	if found == nil {
		t.Fatalf("%s does not match %s", file, pattern)
	}
	return found[1]
}

func TestArtifactHub_CRDsAndSamples(t *testing.T) {
	type crd struct {
		Metadata struct{ Name string }
		Spec     struct {
			Names    struct{ Kind string }
			Versions []struct{ Name string }
		}
	}
	files, err := filepath.Glob(top + "config/crd/bases/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d CRDs: %v", len(files), err)
	}
	names, samples := map[string]string{}, map[any]any{}
	for _, file := range files {
		c := decode[crd](t, read(t, file))
		kind := c.Spec.Names.Kind
		names[kind] = c.Metadata.Name + " " + c.Spec.Versions[0].Name
		samples[kind] = decode[any](t, read(t, top+"config/samples/"+strings.ToLower(kind)+"_demo.yaml"))
	}
	annotations, cards, examples := chart(t).Annotations, map[string]string{}, map[any]any{}
	for _, card := range decode[[]map[string]string](t, annotations["artifacthub.io/crds"]) {
		cards[card["kind"]] = card["name"] + " " + card["version"]
		if card["displayName"] == "" || card["description"] == "" {
			t.Errorf("%s lacks a displayName or a description", card["kind"])
		}
	}
	for _, example := range decode[[]map[string]any](t, annotations["artifacthub.io/crdsExamples"]) {
		examples[example["kind"]] = example
	}
	if diff := cmp.Diff(names, cards); diff != "" {
		t.Errorf("artifacthub.io/crds (-config/crd +Chart.yaml):\n%s", diff)
	}
	if diff := cmp.Diff(samples, examples); diff != "" {
		t.Errorf("artifacthub.io/crdsExamples (-config/samples +Chart.yaml):\n%s", diff)
	}
}

func TestArtifactHub_DefaultImages(t *testing.T) {
	etcd := find(t, "internal/cluster/resources/member/pod_container.go", `DefaultImageRepository += "(.+)"`) + ":v" +
		releases.Default
	want := []map[string]string{
		{"name": "quorate", "image": "quorate.dev/quorate:dev"}, // make dist replaces it
		{"name": "etcd", "image": etcd},
	}
	if diff := cmp.Diff(want, decode[[]map[string]string](t, chart(t).Annotations["artifacthub.io/images"])); diff != "" {
		t.Errorf("artifacthub.io/images (-want +got):\n%s", diff)
	}
}

func TestChart_Links(t *testing.T) {
	source, c := find(t, "hack/dist/address.mk", `SOURCE := (.+)`), chart(t)
	if c.Home != source || !cmp.Equal(c.Sources, []string{source}) {
		t.Errorf("home is %s and sources are %v, want %s", c.Home, c.Sources, source)
	}
	links := decode[[]struct{ Name, URL string }](t, c.Annotations["artifacthub.io/links"])
	if len(links) == 0 {
		t.Error("the chart has no links")
	}
	for _, link := range links {
		page, isFile := strings.CutPrefix(link.URL, source+"/blob/main/")
		if isFile && read(t, top+page) == "" || !isFile && link.URL != source+"/releases" {
			t.Errorf("the link %q leads to %s", link.Name, link.URL)
		}
	}
}
