//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// An archive whose next snapshot is months away gets the endpoint of an empty server. Once it is Ready again, that
// server alone restores the data.
func TestArchive_MovedToAnotherEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	first, second := s3Server(), s3Server()
	second.name = "next"
	former, next := w.serve(first), w.serve(second)
	w.secret(first.name, first.credentials)
	c := w.create("demo", spec(1))
	c.ready()
	archive := &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{
			ClusterName: "demo", Destination: former, Snapshots: &v1alpha1.ArchiveSnapshots{Schedule: "@yearly"},
		},
	}
	w.must(w.Client.Create(w.ctx, archive))
	w.archiveIs("demo", v1alpha1.ConditionReady)

	kept, edited := c.fill(), time.Now()
	w.must(w.Edit(w.ctx, archive, func() { archive.Spec.Destination.S3.Endpoint = next.S3.Endpoint }))
	w.backup("moved") // it must not begin a second lineage
	w.snapshotAfter("demo", edited.Truncate(time.Second))
	w.archiveIs("demo", v1alpha1.ConditionReady)
	w.archiveIs("demo", v1alpha1.ConditionProven)
	said := w.kubectl("get", "etcdbackups.quorate.dev", "moved", `--output=jsonpath={.status.conditions[?(@.type=="Ready")].message}`)
	if !strings.Contains(said, *next.S3.Endpoint) {
		t.Errorf("the EtcdBackup does not name its endpoint: %s", said)
	}

	w.kubectl("delete", "service", first.name)
	again := w.create("again", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	}))
	again.ready()
	again.holds(kept)
}
