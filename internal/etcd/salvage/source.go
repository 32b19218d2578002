package salvage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// fillFromSource is the Fill for a member's data directory. The database is copied once, to the target's file system.
func (j Job) fillFromSource(ctx context.Context, near string) (data Data, err error) {
	source := &datadir.Source{Dir: j.Source, Copy: filepath.Join(near, "db"), Kept: true, TailOnly: j.Expect != ""}
	defer source.Close()
	if err := source.Open(); err != nil {
		return data, fmt.Errorf("read %s: %w", j.Source, err)
	}
	if err := j.checkConsent(source.Report); err != nil {
		return data, Refuse(err)
	}
	take := j.takeUninspected
	if j.Expect != "" {
		take = j.takeInspected
	}
	if data, err = take(ctx, source); err != nil {
		return data, fmt.Errorf("salvage %s: %w", j.Source, err)
	}
	data.Database, data.Bump = source.Copy, RevisionBump
	data.Origin = Origin{Replaces: j.ClusterID, Recovered: true, Revision: data.inspected.Revision}
	return data, nil
}

// checkConsent checks that the log is still the one that the user approved. A database alone has no IDs.
func (j Job) checkConsent(r podresult.DataReport) error {
	switch {
	case r.Empty:
		return fmt.Errorf("there is no etcd data in %s", j.Source)
	case j.byHand():
		return nil
	case r.MemberID != 0 && (r.ClusterID != j.ClusterID || r.MemberID != j.MemberID):
		return fmt.Errorf("the data belongs to member %x of cluster %x, expected %x of %x",
			r.MemberID, r.ClusterID, j.MemberID, j.ClusterID)
	case r.LastTerm != j.LastTerm || r.LastIndex != j.LastIndex:
		return fmt.Errorf("the log ends with term %d, index %d, but the approval was for term %d, index %d",
			r.LastTerm, r.LastIndex, j.LastTerm, j.LastIndex)
	}
	return nil
}

// takeInspected does as little as it can, because clients are waiting.
// Invariant: the keys are those that the inspection checked.
func (j Job) takeInspected(ctx context.Context, source *datadir.Source) (Data, error) {
	data := Data{inspected: source.Report}
	if source.HasPending() {
		if err := j.replay(ctx, source); err != nil {
			return data, err
		}
	}
	err := together(func() (err error) {
		data.inspected.Fingerprint, err = datadir.Fingerprint(source.Copy)
		return err
	}, func() (err error) {
		data.Digest, err = datadir.Digest(source.Copy)
		return err
	})
	if found := data.inspected.Content(); err == nil && found != j.Expect {
		err = Refuse(fmt.Errorf("the data changed after its inspection: its revision, keys and hash are %s, but the "+
			"approval was for %s", found, j.Expect))
	}
	return data, err
}

// takeUninspected checks the source as an inspection does, and compares it with the witnesses.
func (j Job) takeUninspected(ctx context.Context, source *datadir.Source) (data Data, err error) {
	reports, revisions := map[string]podresult.DataReport{}, []int64{}
	for _, dir := range j.Witnesses {
		if reports[dir], err = j.inspectWitness(ctx, dir, source); err != nil {
			return data, fmt.Errorf("the witness %s: %w", dir, err)
		}
		revisions = append(revisions, reports[dir].Revision)
	}
	if data.inspected, err = j.examine(ctx, source, revisions); err != nil {
		return data, err
	}
	reports[j.Source] = data.inspected
	checks := podresult.CrossCheckSources(reports)
	data.check = checks[j.Source]
	if len(data.check.ContradictedBy)+len(data.check.DisputedBy) > 0 {
		return data, Refuse(errors.New(data.check.String()))
	}
	for _, dir := range j.Witnesses {
		if newer := reports[dir].Revision; newer > data.inspected.Revision && len(checks[dir].ContradictedBy) == 0 {
			return data, Refuse(fmt.Errorf("it ends at revision %d, but %s has revision %d: use that as the source",
				data.inspected.Revision, dir, newer))
		}
	}
	data.Digest, err = datadir.Digest(source.Copy)
	return data, err
}

func (j Job) inspectWitness(ctx context.Context, dir string, source *datadir.Source) (podresult.DataReport, error) {
	j.Source = dir
	r, err := j.inspect(ctx, []int64{source.Revision})
	switch own := source.Report; {
	case err != nil:
		return r, err
	case r.Empty:
		return r, Refuse(errors.New("it has no etcd data"))
	case r.MemberID != 0 && r.MemberID == own.MemberID, isSameFile(dir, source.Dir):
		return r, Refuse(errors.New("it is the data of the same member, and so not independent"))
	case r.ClusterID != 0 && own.ClusterID != 0 && r.ClusterID != own.ClusterID:
		return r, Refuse(errors.New("it is the data of another cluster"))
	}
	return r, nil
}

func isSameFile(a, b string) bool {
	one, _ := os.Stat(a) // both were just read
	other, _ := os.Stat(b)
	return os.SameFile(one, other)
}
