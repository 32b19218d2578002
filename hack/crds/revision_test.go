package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"
)

func decode(t *testing.T, text string) (crd schema) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &crd); err != nil {
		t.Fatal(err)
	}
	return crd
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestStampRevision_RisesWithEveryChange(t *testing.T) {
	history := "# A comment\n"
	for _, step := range []struct {
		change, kind, fields string
		want                 int
	}{
		{"the first schema", "A", "a: {enum: [one]}", 1},
		{"another kind", "B", "b: {}", 1},
		{"only a description", "A", "a: {enum: [one], description: text}", 1},
		{"a value of an enum", "A", "a: {enum: [one, two]}", 2},
		{"a field that is named like prose", "A", "a: {enum: [one, two]}, message: {}", 3},
		{"back to the first schema", "A", "a: {enum: [one]}", 4},
	} {
		crd := decode(t, fmt.Sprintf("spec: {names: {kind: %s}, versions: [{schema: {openAPIV3Schema: {properties: {%s}}}}]}",
			step.kind, step.fields))
		history = stampRevision(crd, history)
		got := crd.child("spec").children("versions")[0].child("schema").child("openAPIV3Schema")["title"]
		if want := fmt.Sprintf("%s, schema revision %d", step.kind, step.want); got != want {
			t.Errorf("%s: got %q, want %q", step.change, got, want)
		}
	}
}

// Git can merge two changes of a CRD without a conflict, and the result needs a revision of its own.
func TestStampRevision_ShippedCRDsAreCurrent(t *testing.T) {
	files, err := filepath.Glob("../../config/crd/bases/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no CRDs: %v", err)
	}
	history := read(t, "../../"+historyFile)
	for _, file := range files {
		shipped, stamped := decode(t, read(t, file)), decode(t, read(t, file))
		if stampRevision(stamped, history) != history || !reflect.DeepEqual(shipped, stamped) {
			t.Errorf("the schema revision of %s is outdated: run make generate", filepath.Base(file))
		}
	}
}
