//go:build integration

package archiver

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// taken stores a full copy of a server and runs a restore test on it.
func taken(t *testing.T, c *clientv3.Client, minor string, storage store.Store, schedule bool) archive.Taken {
	t.Helper()
	got, err := TakeSnapshot(t.Context(), Options{
		Client: c, Store: storage, Work: t.TempDir(), Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	}, schedule)
	if err != nil {
		t.Fatal(err)
	}
	p, err := archive.VerifyCopy(t.Context(), store.Within(storage, got.Lineage.ID), got.Full, t.TempDir(), restoreTest(t, minor))
	if err != nil || !strings.HasPrefix(p.Etcd, minor) {
		t.Fatalf("the restore test ran in etcd %s (%v), want %s", p.Etcd, err, minor)
	}
	return got
}

// restoreTest returns a restore test that uses a real etcd.
func restoreTest(t *testing.T, minor string) archive.RestoreTest {
	t.Helper()
	first := etcdtest.Ports(t, 3)
	programs := etcdtest.Programs(t, minor)
	return archive.Programs{
		Etcd: filepath.Join(programs, "etcd"), Etcdutl: filepath.Join(programs, "etcdutl"), FirstPort: first,
	}.RestoreTest(t.TempDir())
}

// stateAt restores a target and returns its keys.
func stateAt(t *testing.T, minor string, storage store.Store, target archive.Target) []string {
	t.Helper()
	again, _ := restored(t, minor, storage, target)
	return everything(t, again.Client(), 0)
}

// puts writes without leases, which could expire at any time. It returns the last revision.
func puts(t *testing.T, c *clientv3.Client, n int) (revision int64) {
	t.Helper()
	for i := range n {
		r, err := c.Put(t.Context(), fmt.Sprintf("/%d/%d", i%7, i), fmt.Sprint(revision))
		if err != nil {
			t.Fatal(err)
		}
		revision = r.Header.Revision
	}
	return revision
}

func TestFind_TimeBetweenSnapshots(t *testing.T) {
	t.Parallel()
	minor := scope.EtcdMinor()
	source := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"))
	c := source.Client()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	puts(t, c, 50)
	first := taken(t, c, minor, storage, true)
	want := everything(t, c, first.Full.Revision)
	time.Sleep(10 * time.Millisecond) // times have milliseconds
	between := time.Now()
	// Delete and compact everything, so that the two snapshots have nothing in common.
	if _, err := c.Delete(t.Context(), "", clientv3.WithPrefix()); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Compact(t.Context(), puts(t, c, 50)); err != nil {
		t.Fatal(err)
	}
	second := taken(t, c, minor, storage, true)
	third := taken(t, c, minor, storage, true)
	if second.Lineage.ID != first.Lineage.ID || !cmp.Equal(third.Full, second.Full) || !third.Time.After(second.Time) {
		t.Errorf("got copies %+v, %+v and %+v, want one lineage, and the same state in the last two", first, second, third)
	}
	if diff := cmp.Diff(want, stateAt(t, minor, storage, archive.Target{Time: between})); diff != "" {
		t.Errorf("a time between two snapshots does not restore the first: %s", diff)
	}
	p, err := archive.Find(t.Context(), storage, archive.Target{Time: between})
	if err != nil || !strings.Contains(p.String(), first.Time.Format(time.RFC3339)+", the last snapshot") {
		t.Errorf("the restore point is described as %s (%v)", p, err)
	}
	if _, err := archive.Find(t.Context(), storage, archive.Target{Time: first.Time.Add(-time.Second)}); err == nil {
		t.Error("a time before the first snapshot is found")
	}
	report, err := archive.Survey(t.Context(), store.Within(storage, first.Lineage.ID), report.State{})
	if err != nil || !report.Until.Equal(third.Time) || report.Proof == nil || report.Proof.Revision != third.Full.Revision {
		t.Errorf("the report is %+v (%v), want one that ends at %s", report, err, third.Time)
	}

	// An archiver continues from the last snapshot.
	_, index := indexOf(t, storage)
	snapshots := len(index.Fulls)
	a, end := archived(t, source, storage)
	reaches(t, a, puts(t, c, 20))
	end()
	lineage, index := indexOf(t, storage)
	if lineage.ID != first.Lineage.ID || len(index.Fulls) != snapshots {
		t.Errorf("the archiver wrote lineage %s with %d copies, want %s with %d", lineage.ID, len(index.Fulls),
			first.Lineage.ID, snapshots)
	}
}

func TestExpire_KeepsNamedPoint(t *testing.T) {
	t.Parallel()
	const minor = "3.7"
	random := rand.New(rand.NewPCG(9, 9))
	source := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data"))
	c := source.Client()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	a, end := archived(t, source, storage)
	reaches(t, a, work(t, c, random, 50))
	point := taken(t, c, minor, storage, false) // while the archiver runs
	inside := store.Within(storage, point.Lineage.ID)
	want := everything(t, c, point.Full.Revision)
	if err := archive.WriteNamedBackup(t.Context(), inside, archive.NamedBackup{
		Name: "before-upgrade", ID: "1", Owner: "demo", Full: point.Full.Name(), Revision: point.Full.Revision, Time: point.Time,
	}); err != nil {
		t.Fatal(err)
	}
	reaches(t, a, work(t, c, random, 50))
	end()
	taken(t, c, minor, storage, false)
	later := time.Now().Add(100 * time.Hour)
	if _, err := archive.Expire(t.Context(), inside, archive.KeyChecks{}, later, time.Hour); err != nil {
		t.Fatal(err)
	}
	if _, index := indexOf(t, storage); len(index.Fulls) != 2 || len(index.Segments) > 1 {
		t.Errorf("objects older than the retention window remain: %+v", index)
	}
	if diff := cmp.Diff(want, stateAt(t, minor, storage, archive.Target{Name: "before-upgrade"})); diff != "" {
		t.Error(diff)
	}
	if _, err := archive.Find(t.Context(), storage, archive.Target{Name: "before"}); err == nil || !strings.Contains(err.Error(), "before-upgrade") {
		t.Errorf("an unknown name: got error %v, want it to list the existing name", err)
	}
	report, err := archive.Survey(t.Context(), inside, report.State{})
	if err != nil || len(report.Holes) != 0 || !report.From.After(point.Time) {
		t.Errorf("the report is %+v (%v), want one that begins after the point", report, err)
	}

	names := func() (all []string) {
		_, index := indexOf(t, storage)
		for _, n := range index.Backups {
			all = append(all, n.Name)
		}
		return all
	}
	for _, tt := range []struct {
		what, owner string
		kept        []string
		at          time.Time
		left        int
	}{
		{"that has an EtcdBackup", "demo", []string{"1"}, later, 1},
		{"of another EtcdArchive", "other", nil, later, 1},
		{"that is new", "demo", nil, time.Now(), 1},
		{"that is no longer wanted", "demo", nil, later, 0},
	} {
		if err := archive.ReleaseNamedBackups(t.Context(), inside, archive.KeptBackups{Owner: tt.owner, IDs: tt.kept}, tt.at); err != nil {
			t.Fatal(err)
		}
		if got := names(); len(got) != tt.left {
			t.Errorf("after Release of a point %s, the points are %v", tt.what, got)
		}
	}
	if _, err := archive.Expire(t.Context(), inside, archive.KeyChecks{}, later, time.Hour); err != nil {
		t.Fatal(err)
	}
	if _, index := indexOf(t, storage); slices.ContainsFunc(index.Fulls, func(f archive.Full) bool { return f.Name() == point.Full.Name() }) {
		t.Error("the copy of a released point was not deleted")
	}
}

func TestProve_AuthenticationEnabled(t *testing.T) {
	t.Parallel()
	minor, user := scope.EtcdMinor(), "root"
	c := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data")).Client()
	ctx := t.Context()
	if _, err := c.UserAdd(ctx, user, "secret"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.UserGrantRole(ctx, user, user); err != nil {
		t.Fatal(err)
	}
	if _, err := c.AuthEnable(ctx); err != nil {
		t.Fatal(err)
	}
	rooted, err := clientv3.New(clientv3.Config{Endpoints: c.Endpoints(), Username: user, Password: "secret"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rooted.Close() }()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	taken(t, rooted, minor, storage, true)
}

func TestAdvance_IdleCluster(t *testing.T) {
	t.Parallel()
	const minor = "3.7"
	c := etcdtest.Start(t, minor, filepath.Join(t.TempDir(), "data")).Client()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	last := puts(t, c, 10)
	got, err := TakeSnapshot(t.Context(), Options{Client: c, Store: storage, Work: t.TempDir(), Log: slog.New(slog.DiscardHandler)}, false)
	if err != nil {
		t.Fatal(err)
	}
	inside := store.Within(storage, got.Lineage.ID)
	p, err := archive.BuildNextCopy(t.Context(), inside, archive.KeyChecks{}, t.TempDir(), restoreTest(t, minor), false)
	if err != nil || p.Full != got.Full.Name() || p.Revision != last || !strings.HasPrefix(p.Etcd, minor) {
		t.Errorf("got proof %+v (%v), want the copy of revision %d in etcd %s", p, err, last, minor)
	}
	if _, err := archive.BuildNextCopy(t.Context(), inside, archive.KeyChecks{}, t.TempDir(), restoreTest(t, minor), false); !errors.Is(err, archive.ErrNothingNew) {
		t.Errorf("second Advance: got error %v, want ErrNothingNew", err)
	}
	if again, err := archive.BuildNextCopy(t.Context(), inside, archive.KeyChecks{}, t.TempDir(), restoreTest(t, minor), true); err != nil || !again.At.After(p.At) {
		t.Errorf("a repeated test gives the proof %+v (%v), want a newer one", again, err)
	}
}

// The first of two endpoints is down, and etcd 3.5 does not send its version with a snapshot.
func TestTakeFull_MemberDown(t *testing.T) {
	t.Parallel()
	source := etcdtest.Start(t, "3.5", filepath.Join(t.TempDir(), "data"))
	puts(t, source.Client(), 3)
	c, err := clientv3.New(clientv3.Config{
		Endpoints: []string{fmt.Sprintf("http://127.0.0.1:%d", etcdtest.Port(t)), source.URL()}, Logger: zap.NewNop(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	f, err := archive.TakeFull(t.Context(), c, c, filepath.Join(t.TempDir(), "full.db"))
	if err != nil || !strings.HasPrefix(f.Etcd, "3.5.") || f.Revision != 4 {
		t.Errorf("the copy is %+v (%v), want one of etcd 3.5 at revision 4", f, err)
	}
}
