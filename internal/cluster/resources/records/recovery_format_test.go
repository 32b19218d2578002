package records_test

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// releasedRecord reads a ConfigMap that ReseedRecord wrote at commit 5fff3e9.
func releasedRecord(t *testing.T, kind string) *corev1.ConfigMap {
	t.Helper()
	return recordIn(t, "record-of-"+kind+"-5fff3e9")
}

// recordIn reads the ConfigMap in a file of testdata.
func recordIn(t *testing.T, name string) *corev1.ConfigMap {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	var cm corev1.ConfigMap
	if err := yaml.UnmarshalStrict(text, &cm); err != nil {
		t.Fatal(err)
	}
	return &cm
}

func TestRecoveryRecord_ReleasedFormat(t *testing.T) {
	for _, kind := range []string{"recovery", "restore"} {
		released := releasedRecord(t, kind)
		r, err := records.ParseReseed("demo", released)
		if err != nil {
			t.Fatal(err)
		}
		written, err := records.ReseedRecord(spectest.Cluster(), *r)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(released.Data, written.Data); diff != "" || written.Name != released.Name {
			t.Errorf("the %s record %s is written as %s (-released +written):\n%s", kind, released.Name, written.Name, diff)
		}
	}
}

func TestParseRecovery_ReleasedRestoreRecord(t *testing.T) {
	released := releasedRecord(t, "restore")
	r, err := records.ParseReseed("demo", released)
	if err != nil {
		t.Fatal(err)
	}
	spec := &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{BackupName: new("before-upgrade")},
		Replaces: new("cdf818194e3a8c32"),
	}
	if !r.RequestedBy(spec) || r.Empty() || !cmp.Equal(r.Loss, state.QuorumLoss{}) {
		t.Errorf("the record is read as %+v with the restore %+v", r, r.Restore)
	}
	released.Data[records.KeyLoss] = strings.Replace(released.Data[records.KeyLoss], "before-upgrade", "other", 1)
	if _, err := records.ParseReseed("demo", released); err == nil {
		t.Error("a record whose target was edited is accepted")
	}
}

func TestParseReseed_DataVersion(t *testing.T) {
	cm := releasedRecord(t, "restore")
	if r, err := records.ParseReseed("demo", cm); err != nil || r.VersionFromData {
		t.Fatalf("a released record is read as %+v (%v)", r, err)
	}
	cm.Annotations = map[string]string{"quorate.dev/version": "3.5.37"}
	if r, err := records.ParseReseed("demo", cm); err != nil || !r.VersionFromData || r.Version != "3.5.37" {
		t.Errorf("with the annotation, it is read as %+v (%v)", r, err)
	}
}
