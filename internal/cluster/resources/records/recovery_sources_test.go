package records_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// The golden file is a stored format: later releases must read it, and derive the same ID.
func TestRecoveryRecord_WithSources(t *testing.T) {
	survivor := state.Survivor{Name: "demo-0", MemberID: 1, Volume: "demo-0-1", VolumeUID: "uid", LastTerm: 2, LastIndex: 9, Unstartable: true}
	loss := records.WithSource(state.QuorumLoss{
		ClusterID: 7, Survivors: []state.Survivor{survivor}, DropLeasedKeys: true, InsteadOf: "failed-2",
		Sources: []state.DataSource{
			{Name: "demo-0", State: v1alpha1.SourceFailed, Reason: "it failed", ClusterID: 7, Revision: 6, Volume: &survivor},
			{
				Name: "archive/vault", State: v1alpha1.SourceGood, Checked: "not checked", ClusterID: 7, Revision: 5, Keys: 4, Leased: 1,
				Reached: 8, Content: "5-4-00000001", Time: time.Unix(1e9, 0).UTC(), Lineage: "one", Archive: &v1alpha1.ArchiveLocation{Folder: "shop/vault"},
			},
		},
	}, "archive/vault")
	c := spectest.Cluster()
	record, err := records.ReseedRecord(c, state.Reseed{Loss: loss, From: "old-1", To: "new-2", Generation: 2, Size: 1, Version: "3.6.16"})
	if err != nil {
		t.Fatal(err)
	}
	spectest.Golden(t, "record-with-sources", record)
	if r, err := records.ParseReseed(c.Name, record); err != nil || r.Empty() || !reflect.DeepEqual(r.Loss, loss) {
		t.Errorf("the record is read as %+v (%v), want %+v", r, err, loss)
	}
}

// In this record, three restored volumes have outvoted an archive that is ahead of them.
func TestRecoveryRecord_OutvotedArchiveOfEarlierRelease(t *testing.T) {
	released := recordIn(t, "record-of-outvoted-archive-c12bacc9")
	r, err := records.ParseReseed("demo", released)
	if err != nil || r.Loss.Source != "demo-0" {
		t.Fatalf("the record is read as %+v (%v)", r, err)
	}
}

// An earlier release drops the field rival, and must compute the same ID.
func TestRecoveryRecord_WithRival(t *testing.T) {
	loss := records.WithSource(state.QuorumLoss{ClusterID: 7, Sources: []state.DataSource{{
		Name: "archive/vault", State: v1alpha1.SourceDisputed, ClusterID: 7, Revision: 5, Lineage: "two",
		Rival: state.ForkedHistory{Source: "archive/vault", Lineage: "one"},
	}}}, "archive/vault")
	c := spectest.Cluster()
	record, err := records.ReseedRecord(c, state.Reseed{Loss: loss, From: "old-1", To: "new-2", Generation: 2, Size: 1, Version: "3.6.16"})
	if err != nil {
		t.Fatal(err)
	}
	spectest.Golden(t, "record-with-rival", record)
	if r, err := records.ParseReseed(c.Name, record); err != nil || !reflect.DeepEqual(r.Loss, loss) {
		t.Errorf("the record is read as %+v (%v), want %+v", r, err, loss)
	}
	loss.Sources[0].Rival = state.ForkedHistory{}
	if records.LossID(loss) != loss.ID {
		t.Error("the ID depends on the rival")
	}
}
