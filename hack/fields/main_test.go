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
	if strings.Count(got, "bucket`") != 1 || !strings.Contains(got, "| `destination.bucket` | string | The name of the bucket. |") {
		t.Errorf("want one row for the bucket, without its name in the text:\n%s", got)
	}
}
