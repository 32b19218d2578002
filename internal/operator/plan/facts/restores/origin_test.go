package restores

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestDescribeOrigin(t *testing.T) {
	archive := &state.Restore{Archive: v1alpha1.ArchiveLocation{
		Folder: "shop/demo", Destination: v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "b"}},
	}}
	file := &state.Restore{Asked: v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Snapshot: &v1alpha1.SnapshotLocation{}}}}
	running := &state.Restore{Adopt: &state.TakeoverOrigin{Endpoints: []string{"http://etcd:2379"}}}
	from := func(name string) state.QuorumLoss {
		return state.QuorumLoss{Source: name, Sources: []state.DataSource{
			{Name: "demo-2", Volume: &state.Survivor{Volume: "demo-2-1f"}}, {Name: "archive/demo"},
		}}
	}
	copied := &state.SeedPod{Report: &podresult.SeedReport{Digest: podresult.DataDigest{Revision: 7}}}
	restored := &state.SeedPod{Report: &podresult.SeedReport{State: "STATE"}}
	blank := &state.SeedPod{Report: &podresult.SeedReport{Empty: true}}
	for _, tt := range []struct {
		reseed *state.Reseed
		want   string
	}{
		{nil, "started empty at NOW"},
		{&state.Reseed{Loss: from(state.EmptySource)}, "started empty at NOW"},
		{&state.Reseed{Restore: archive, SeedPod: blank}, "started empty at NOW: no backup was found in s3://b/shop/demo"},
		{&state.Reseed{Restore: archive, SeedPod: restored}, "restored at NOW from s3://b/shop/demo: STATE"},
		{&state.Reseed{Restore: archive}, "created at NOW with whatever s3://b/shop/demo held: the revision was not recorded"},
		{&state.Reseed{Restore: file, SeedPod: restored}, "restored at NOW from a snapshot file: STATE"},
		{&state.Reseed{Restore: running, SeedPod: copied}, "taken over at NOW from http://etcd:2379: revision 7"},
		{&state.Reseed{Loss: from("demo-2"), SeedPod: copied}, "recovered at NOW from PVC demo-2-1f: revision 7"},
		{&state.Reseed{Loss: from("archive/demo"), SeedPod: restored}, "recovered at NOW from archive/demo: STATE"},
	} {
		if got := DescribeOrigin(tt.reseed, time.Unix(0, 0)); got != strings.Replace(tt.want, "NOW", "1970-01-01T00:00:00Z", 1) {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
