//go:build integration

package archiver

import (
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func TestInspect_ArchiveConfirmsVolumesBeforeAndAfterIt(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	programs := etcdtest.Programs(t, scope.EtcdMinor())
	job := salvage.Job{Source: filepath.Join(t.TempDir(), "data"), Etcd: programs + "/etcd", Etcdutl: programs + "/etcdutl"}
	server := etcdtest.Start(t, scope.EtcdMinor(), job.Source)
	c, random := server.Client(), rand.New(rand.NewPCG(1, 2))
	storage, err := store.NewDirectory(t.TempDir())
	must(err)
	work(t, c, random, 100)
	a, end := archived(t, server, storage)
	revision := work(t, c, random, 300)
	reaches(t, a, revision)
	_, err = c.Compact(t.Context(), revision-150)
	must(err)
	work(t, c, random, 10)
	before, err := salvage.Inspect(t.Context(), job)
	must(err)
	reaches(t, a, work(t, c, random, 50))
	end()
	work(t, c, random, 50)
	after, err := salvage.Inspect(t.Context(), job)
	must(err)

	point, err := archive.FindForRecovery(t.Context(), storage, archive.Target{Cluster: after.ClusterID})
	must(err)
	vault, err := archive.Inspect(t.Context(), storage, point, t.TempDir(), filepath.Join(t.TempDir(), "db"))
	must(err)
	if want := len(everything(t, c, vault.Revision)); vault.Keys != want || vault.ClusterID != after.ClusterID {
		t.Errorf("the archive has the report %+v, want %d keys of the volume's cluster", vault, want)
	}
	for _, volume := range []podresult.DataReport{before, after} {
		check := podresult.CrossCheckSources(map[string]podresult.DataReport{"volume": volume, "vault": vault})["volume"]
		if check.String() != "verified against vault and "+podresult.OwnLog {
			t.Errorf("the volume is %q: %+v", check, volume)
		}
	}
}
