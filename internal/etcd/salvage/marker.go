package salvage

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// marker records that a job is complete, so that a restarted Pod reports the same result. Its JSON is a stored format.
// A manual salvage has none: it does the work or fails.
type marker struct {
	podresult.SeedReport
	// Input identifies what the job was asked to read. Markers up to format 6 lack it.
	Input string `json:"input,omitempty"`
}

// mark is the path of the marker, next to the target.
func (j Job) mark() string { return j.Target + ".salvaged" }

// input complements the job's ID, which covers the source of a restore.
func (j Job) input() string {
	return fmt.Sprintf("%x/%x/%d/%d/%s/%t", j.ClusterID, j.MemberID, j.LastTerm, j.LastIndex, j.Expect, j.DropLeasedKeys)
}

// finished returns the report of an earlier attempt, if it had the same input and its output is still there.
// Invariant: a marked target is never replaced, because a member may have run on it.
func (j Job) finished() (report podresult.SeedReport, done bool, err error) {
	content, err := os.ReadFile(j.mark())
	if j.byHand() || errors.Is(err, fs.ErrNotExist) {
		return report, false, nil
	}
	if err != nil {
		return report, false, fmt.Errorf("read the result of an earlier attempt: %w", err)
	}
	var m marker
	if json.Unmarshal(content, &m) != nil || m.QuorumLossID != j.QuorumLossID || (m.Input != "" && m.Input != j.input()) {
		return report, false, Refuse(fmt.Errorf("%s belongs to another recovery or restore", j.mark()))
	}
	if _, err := os.Lstat(j.Target); errors.Is(err, fs.ErrNotExist) {
		return report, false, os.Remove(j.mark())
	}
	if err = datadir.CheckDatabase(datadir.Database(j.Target)); err == nil {
		err = j.checkResult(j.Target, m.Digest)
	}
	if err != nil {
		return report, false, Refuse(fmt.Errorf("check the result of an earlier attempt in %s: %w", j.Target, err))
	}
	return m.SeedReport, true, nil
}

// finish renames the synced directory to the target, and writes the mark last.
func (j Job) finish(half string, report podresult.SeedReport) error {
	if err := os.Rename(half, j.Target); err != nil {
		return fmt.Errorf("move the data into place: %w", err)
	}
	if j.byHand() {
		return syncFile(filepath.Dir(j.Target))
	}
	content, err := json.Marshal(marker{SeedReport: report, Input: j.input()})
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	if err := os.WriteFile(j.mark()+".half", content, 0o600); err != nil {
		return fmt.Errorf("write the completion marker: %w", err)
	}
	if err := syncFile(j.mark() + ".half"); err != nil {
		return err
	}
	if err := os.Rename(j.mark()+".half", j.mark()); err != nil {
		return fmt.Errorf("write the completion marker: %w", err)
	}
	return syncFile(filepath.Dir(j.Target))
}

func syncTree(dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return fmt.Errorf("sync the data: %w", err)
		}
		return syncFile(path)
	})
}

// syncFile makes a file, or the entries of a directory, survive a crash of the node.
func syncFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	defer func() { _ = f.Close() }() // it is only read
	if err := f.Sync(); err != nil {
		return fmt.Errorf("sync %s: %w", path, err)
	}
	return nil
}
