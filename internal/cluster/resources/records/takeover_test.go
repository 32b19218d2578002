package records_test

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func storedTakeOver(t *testing.T, name string) *corev1.ConfigMap {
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

func TestTakeoverRecord_RoundTrip(t *testing.T) {
	for name, rolledBack := range map[string]bool{
		"record-of-take-over": false, "record-of-rollback": true, "record-of-return": true,
	} {
		t.Run(name, func(t *testing.T) {
			if r := roundTrip(t, storedTakeOver(t, name)); r.RolledBack != rolledBack || (r.Trial.Quota > 0) != rolledBack {
				t.Errorf("the record is read as %+v", r)
			}
		})
	}
}

func roundTrip(t *testing.T, stored *corev1.ConfigMap) state.Takeover {
	t.Helper()
	r, err := records.ParseReseed("demo", stored)
	if err != nil {
		t.Fatal(err)
	}
	written, err := records.ReseedRecord(spectest.Cluster(), *r)
	if err != nil {
		t.Fatal(err)
	}
	records.RecordTakeover(written, r.Takeover)
	if diff := cmp.Diff(stored.Data, written.Data) + cmp.Diff(stored.Annotations, written.Annotations); diff != "" {
		t.Errorf("the record (-stored +written):\n%s", diff)
	}
	if r.Kind() != state.KindTakeover || r.Empty() || r.Takeover.Copy.Revision != 40 {
		t.Errorf("the record is read as %+v", r)
	}
	return r.Takeover
}

// Such a record would look like one whose source has never been fenced.
func TestTakeoverRecord_DamagedIsRefused(t *testing.T) {
	for _, damaged := range []string{"", "{}", `{"trial":`} {
		cm := storedTakeOver(t, "record-of-take-over")
		cm.Annotations[records.AnnotationTakeover] = damaged
		if _, err := records.ParseReseed("demo", cm); err == nil {
			t.Errorf("%q is accepted", damaged)
		}
	}
}
