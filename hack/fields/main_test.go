package main

import (
	"strings"
	"testing"
)

func TestRender_ClustersFirstAndDestinationOnce(t *testing.T) {
	storage := schema{Properties: map[string]schema{destination: {
		Properties: map[string]schema{"bucket": {Type: "string", Description: "bucket is the name\nof the bucket."}},
	}}}
	got := string(render(map[string]schema{"EtcdArchive": storage, "EtcdCluster": storage}))
	if strings.Index(got, "## EtcdCluster") > strings.Index(got, "## EtcdArchive") {
		t.Errorf("EtcdCluster is not first:\n%s", got)
	}
	if strings.Count(got, "bucket`") != 1 || !strings.Contains(got, "* `destination.bucket` (string): The name of the bucket.\n") {
		t.Errorf("want one entry for the bucket, without its name in the text:\n%s", got)
	}
}

func TestRender_SectionsRequiredFieldsAndDefaults(t *testing.T) {
	got := string(render(map[string]schema{"EtcdCluster": {Properties: map[string]schema{
		"tls": {Required: []string{"mode"}, Properties: map[string]schema{
			"mode":  {Enum: []any{"", "A", "B"}, Description: "mode selects."},
			"grace": {Type: "string", Description: "grace is a wait. Defaults to 1.5h. It repeats."},
			"size":  {IntOrString: true, Description: "size is a limit. Defaults to 40% of the volume, or to 2Gi."},
		}},
		"env":    {Type: "array", Items: &schema{Properties: map[string]schema{"valueFrom": {}}}},
		"secret": {Properties: map[string]schema{"name": {Type: "string"}}},
	}}}))
	for _, want := range []string{
		"* `tls` ([object](#tls))", "\n### tls\n", "* `tls.mode` (`A`/`B`, **required**): Selects.\n",
		"* `tls.grace` (string, default `1.5h`): A wait. It repeats.\n",
		"* `tls.size` (quantity): A limit. **Default:** 40% of the volume, or 2Gi.\n",
		"* `env` (list of Kubernetes EnvVar)", "* `secret` (object): \n* `secret.name` (string)",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing:\n%s", want, got)
		}
	}
	if strings.Contains(got, "valueFrom") {
		t.Errorf("a Kubernetes type is expanded:\n%s", got)
	}
}
