package archive

import (
	"context"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// FindForRecovery returns the highest revision that the archive has of the target's cluster, even if the cluster was
// rolled back since. If it has none, or the target selects a state, it is like Find.
func FindForRecovery(ctx context.Context, storage store.Store, t Target) (Point, error) {
	all, err := readLineages(ctx, storage)
	if err != nil {
		return Point{}, err
	}
	own, highest := Target{}, int64(1)
	for _, l := range all {
		if l.Cluster == t.Cluster && l.lastRevision() > 1 && l.lastRevision() >= highest {
			own.Lineage, highest = l.ID, l.lastRevision()
		}
	}
	if own.Lineage == "" || t.requestKey() != "" {
		return Find(ctx, storage, t)
	}
	return findIn(ctx, all, own)
}

// InspectNewest inspects the state that FindForRecovery selects. If objects are missing or damaged, it inspects the
// last state before them, and reports what that lacks.
func InspectNewest(
	ctx context.Context, storage store.Store, t Target, work, out string, at ...int64,
) (report podresult.DataReport, err error) {
	point, err := FindForRecovery(ctx, storage, t)
	if err == nil {
		report, err = Inspect(ctx, storage, point, work, out, at...)
	}
	if earlier, refused := Fallback(err); refused > 0 {
		why := reasons.Shorten(err.Error(), salvage.MaxReason)
		report, err = InspectNewest(ctx, storage, earlier, work, out, at...)
		report.Incomplete, report.Reached = why, refused
	}
	return report, err
}

// Inspect is like BuildDatabase, and describes the result so that it can be compared with volumes. The fingerprint
// reaches back to the compaction of the full copy, and includes the revisions listed in at.
func Inspect(
	ctx context.Context, storage store.Store, p Point, work, out string, at ...int64,
) (podresult.DataReport, error) {
	report := podresult.DataReport{
		Lineage: p.Lineage.ID, ClusterID: p.Lineage.Cluster, Time: p.Time, Superseded: p.superseded, Abandoned: p.abandoned,
	}
	storage = store.Within(storage, p.Lineage.ID)
	base := filepath.Join(work, "full.db")
	defer func() { _ = os.Remove(base) }() // a leftover only wastes space
	err := p.tryPaths(ctx, storage, func(path Path) error {
		fingerprint := datadir.NewFingerprinter(work, path.Full.Compacted, path.Revision, at)
		defer fingerprint.Close()
		f := &folding{storage: storage, path: path, base: base, sum: datadir.NewSum(), fingerprint: fingerprint}
		fetch := func(ctx context.Context) error { return fetchFull(ctx, storage, path.Full, base, false) }
		_, err := f.writeDatabase(ctx, out, fetch)
		if err == nil {
			report.Fingerprint = fingerprint.Result()
		}
		return err
	})
	if err == nil {
		report.Minor, err = NeededMinor(out)
	}
	return report, err
}
