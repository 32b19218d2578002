package keyspace

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestArchiveFor_NeverGuesses(t *testing.T) {
	t.Parallel()
	var all []v1alpha1.EtcdArchive
	for _, names := range [][2]string{{"one", "a"}, {"two", "b"}, {"nightly", "b"}, {"east", "c"}, {"west", "c"}} {
		a := v1alpha1.EtcdArchive{}
		if a.Name, a.Spec.ClusterName = names[0], names[1]; a.Name == "nightly" {
			a.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{}
		}
		all = append(all, a)
	}
	for asked, want := range map[[2]string]string{
		{"a"}: "one", {"b"}: "two", {"b", "nightly"}: "nightly", {"c", "west"}: "west",
		{"c"}:        "the cluster has several: choose east or west with --archive",
		{"d"}:        "the cluster has no EtcdArchive",
		{"a", "two"}: "the cluster has no EtcdArchive two",
	} {
		if a, err := archiveFor(all, asked[0], asked[1]); err != nil && err.Error() != want || err == nil && a.Name != want {
			t.Errorf("%q: got %v and %v, want %s", asked, a, err, want)
		}
	}
}
