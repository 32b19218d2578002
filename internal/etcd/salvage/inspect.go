package salvage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// MaxReason leaves room for the rest of a report in a termination message.
const MaxReason = 500

// Inspect tries a salvage of the job's source in its working directory, and reports what it yields. The keys are also
// hashed at the revisions at. It returns an error only if it was interrupted.
// Invariant: a failure that does not prove damage makes the source unknown, never empty or good.
func Inspect(ctx context.Context, job Job, at ...int64) (podresult.DataReport, error) {
	report, err := WithProgress(ctx, func(ctx context.Context) (podresult.DataReport, error) {
		return job.inspect(ctx, at)
	})
	switch {
	case ctx.Err() != nil:
		return podresult.DataReport{}, fmt.Errorf("inspect the data: %w", ctx.Err())
	case errors.Is(err, datadir.ErrDamaged):
		report.Problem = reasons.Shorten(err.Error(), MaxReason)
	case err != nil:
		report.Unknown = reasons.Shorten(err.Error(), MaxReason)
	}
	return report, nil
}

func (j Job) inspect(ctx context.Context, at []int64) (podresult.DataReport, error) {
	dir, err := scratchDir(j.Work)
	if err != nil {
		return podresult.DataReport{}, fmt.Errorf("create a directory for the copy: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // it only takes room
	source := &datadir.Source{Dir: j.Source, Copy: filepath.Join(dir, "db")}
	defer source.Close()
	if err := source.Open(); err != nil || source.Report.Empty {
		return source.Report, err
	}
	return j.examine(ctx, source, at)
}

// scratchDir reuses its place in a working directory, so that the copies of killed attempts do not add up.
func scratchDir(work string) (string, error) {
	if work == "" {
		return os.MkdirTemp("", "quorate-inspection")
	}
	dir := filepath.Join(work, "quorate-inspection")
	return dir, errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700))
}

// examine checks the copy, and has etcd start on it and apply the rest of the log.
func (j Job) examine(ctx context.Context, source *datadir.Source, at []int64) (podresult.DataReport, error) {
	r := source.Report
	confirmedAfter, err := source.Check()
	if err != nil {
		return r, err
	}
	if err := j.replay(ctx, source); err != nil {
		return r, err
	}
	if r.Fingerprint, err = datadir.Fingerprint(source.Copy, at...); err != nil {
		return r, err
	}
	r.Uncommitted = min(source.Uncommitted, r.Revision-source.Revision)
	if confirmedAfter > 0 {
		r.Logged = r.Revision - confirmedAfter
	}
	return r, Describe(source.Copy, &r)
}

// Describe adds the size and the authentication of a database to its report, and the origin if that is about the
// report's cluster.
func Describe(database string, r *podresult.DataReport) error {
	return datadir.View(database, func(tx *bolt.Tx) error {
		enabled, managed := ReadAuthentication(tx)
		r.Size, r.Authentication = tx.Size(), enabled && managed
		if o := ReadOrigin(tx); o.Replaces != 0 && o.Cluster == r.ClusterID {
			r.Descent = podresult.Descent{Replaces: o.Replaces, At: o.At, Recovered: o.Recovered}
		}
		return nil
	})
}
