package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
)

func TestRelease_StrictJSONSchemas(t *testing.T) {
	r := release{dir: t.TempDir(), crds: "../../config/crd/bases"}
	if err := r.write(); err != nil {
		t.Fatal(err)
	}
	type schema struct {
		Const                string
		AdditionalProperties any
		Properties           map[string]schema
	}
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"} {
		text := read(t, filepath.Join(r.dir, "quorate.dev_"+strings.ToLower(kind)+"_v1alpha1.json"))
		var got schema
		if err := json.Unmarshal([]byte(text), &got); err != nil {
			t.Fatal(err)
		}
		switch {
		case got.Properties["kind"].Const != kind:
			t.Errorf("the schema of %s is for %q", kind, got.Properties["kind"].Const)
		case got.Properties["spec"].AdditionalProperties != false:
			t.Errorf("%s accepts a misspelled field in its spec", kind)
		case got.Properties["metadata"].AdditionalProperties != nil:
			t.Errorf("%s restricts its metadata", kind)
		case strings.Contains(text, `"x-kubernetes-`):
			t.Errorf("%s has keywords that strict validators reject", kind)
		}
	}
}
