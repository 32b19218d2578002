// Package salvage brings the data of the member that is left of a lost quorum into a data directory of a new cluster.
// It works on a copy: the member's own directory is only read. It runs beside etcd and etcdutl of the version that
// wrote the data, in a Pod of its own.
package salvage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// RevisionBump is how much the revision grows beyond the highest that is known of a former cluster. So no revision that
// a client has seen, also of writes that are lost, is ever used again: etcd's own advice for a week at 1500 writes a
// second.
const RevisionBump = 1_000_000_000

// Job is what to salvage, and as what.
type Job struct {
	// QuorumLossID of the consent. It is empty when a person salvages a copy by hand: then any data is taken as it is, and
	// IDs, terms and indexes need not be given.
	QuorumLossID string
	// Source is the data directory of the survivor, Work an empty directory for the copy, and Target the new data
	// directory.
	Source, Work, Target string
	// Fill writes another database, in place of that of Source. The directory is near the target, from where the database
	// is moved and not copied.
	Fill func(ctx context.Context, near string) (Data, error)
	// ClusterID, MemberID, LastTerm and LastIndex that the consent speaks of: another log is not touched.
	ClusterID, MemberID uint64
	LastTerm, LastIndex uint64
	// NewName, NewPeerURL, NewToken and NewMemberID of the only member of the new cluster.
	NewName, NewPeerURL, NewToken string
	NewMemberID                   uint64
	// Authentication that the new cluster begins with. A salvage by hand changes no user.
	Authentication Authentication
	// Etcd and Etcdutl are the programs.
	Etcd, Etcdutl string
	// FirstPort of three on the loopback interface, for etcd's clients, peers and metrics.
	FirstPort int
}

// Data is what a new cluster begins with.
type Data struct {
	// Database is its path. It is used up.
	Database string
	// Bump is by how much its revision is to grow.
	Bump int64
	// Digest is of the keys that it was made of.
	Digest state.DataDigest
}

// Run does the job, and tells what it has found. It may be run again after it was stopped at any point: it begins anew
// until it has finished, and then only repeats what it told.
func Run(ctx context.Context, job Job) (state.SalvageReport, error) {
	report, done, err := job.finished()
	if done || err != nil {
		return report, err
	}
	half := job.Target + ".half"
	// Invariant: the target's volume was made for this salvage, and its member starts only after the mark was written. A
	// person may have named a directory that holds something else.
	if err := job.wouldOverwrite(); err != nil {
		return report, err
	}
	for _, dir := range []string{half, job.Target, job.near(), job.copied()} {
		if err := os.RemoveAll(dir); err != nil {
			return report, fmt.Errorf("clear what a former attempt has left: %w", err)
		}
	}
	data, err := job.prepare(ctx)
	if err != nil {
		return report, err
	}
	if err := job.restore(ctx, data, half); err != nil {
		return report, err
	}
	if err := together( // the disk is slower than what is read from memory
		func() error { return syncTree(half) },
		func() error { return job.verify(half, data.Digest) },
	); err != nil {
		return report, err
	}
	report = state.SalvageReport{QuorumLossID: job.QuorumLossID, Digest: data.Digest}
	return report, job.finish(half, report)
}

// together does two things at the same time.
func together(one, other func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- other() }()
	return errors.Join(one(), <-ended)
}

func (j Job) byHand() bool { return j.QuorumLossID == "" }

// wouldOverwrite refuses directories of a person's that exist.
func (j Job) wouldOverwrite() error {
	for _, dir := range []string{j.Target, j.copied()} {
		if _, err := os.Lstat(dir); j.byHand() && err == nil {
			return fmt.Errorf("%s exists: name another directory", dir)
		}
	}
	return nil
}

// prepare makes the database that the new cluster gets.
func (j Job) prepare(ctx context.Context) (Data, error) {
	if j.Fill != nil {
		for _, dir := range []string{j.near(), j.copied()} {
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return Data{}, fmt.Errorf("make a directory for the database: %w", err)
			}
		}
		return j.Fill(ctx, j.near())
	}
	if err := j.check(); err != nil {
		return Data{}, err
	}
	if err := datadir.Copy(j.Source, j.copied()); err != nil {
		return Data{}, err
	}
	if err := datadir.CommitAll(j.copied()); err != nil {
		return Data{}, err
	}
	if err := j.replay(ctx); err != nil {
		return Data{}, err
	}
	path := datadir.Database(j.copied())
	found, err := datadir.Digest(path)
	return Data{Database: path, Bump: RevisionBump, Digest: found}, err
}

func (j Job) copied() string { return filepath.Join(j.Work, "data") }

// near is a directory on the file system of the target.
func (j Job) near() string { return j.Target + ".half.new" }

// mark is the file beside the target that tells that it is complete.
func (j Job) mark() string { return j.Target + ".salvaged" }

func (j Job) finished() (state.SalvageReport, bool, error) {
	var report state.SalvageReport
	content, err := os.ReadFile(j.mark())
	if errors.Is(err, fs.ErrNotExist) {
		return report, false, nil
	}
	if err != nil {
		return report, false, fmt.Errorf("read what was done before: %w", err)
	}
	if err := json.Unmarshal(content, &report); err != nil || report.QuorumLossID != j.QuorumLossID {
		return report, false, fmt.Errorf("%s is of another recovery or restore", j.mark())
	}
	return report, true, nil
}

// check reads the source once more: it must be what the user has agreed to.
func (j Job) check() error {
	r, err := datadir.Inspect(j.Source)
	switch {
	case err != nil:
		return fmt.Errorf("read the data: %w", err)
	case r.Problem != "":
		return fmt.Errorf("read the data: %s", r.Problem)
	case j.byHand():
		return nil
	case r.ClusterID != j.ClusterID || r.MemberID != j.MemberID:
		return fmt.Errorf("the data is of member %x of cluster %x, want %x of %x",
			r.MemberID, r.ClusterID, j.MemberID, j.ClusterID)
	case r.LastTerm != j.LastTerm || r.LastIndex != j.LastIndex:
		return fmt.Errorf("the log ends with term %d, index %d; agreed was to term %d, index %d",
			r.LastTerm, r.LastIndex, j.LastTerm, j.LastIndex)
	}
	return nil
}

// restore writes the data directory of the new cluster: another cluster ID, another member ID, nobody else in it.
// etcdutl would copy the database, and go through it again and again. So it gets only what it changes.
func (j Job) restore(ctx context.Context, data Data, to string) error {
	frame, restored := filepath.Join(j.copied(), "frame.db"), datadir.Database(to)
	if err := writeFrame(data.Database, frame); err != nil {
		return err
	}
	if !j.byHand() {
		if err := datadir.Change(frame, j.Authentication.write); err != nil {
			return fmt.Errorf("set the authentication: %w", err)
		}
	}
	if err := localetcd.Run(ctx, j.Etcdutl, "snapshot", "restore", frame,
		"--skip-hash-check", // the file has no hash
		"--data-dir="+to,
		"--name="+j.NewName,
		"--initial-cluster="+j.NewName+"="+j.NewPeerURL,
		"--initial-advertise-peer-urls="+j.NewPeerURL,
		"--initial-cluster-token="+j.NewToken,
		"--bump-revision="+strconv.FormatInt(data.Bump, 10),
		"--mark-compacted",
	); err != nil {
		return err
	}
	if err := takeFrame(restored, data.Database); err != nil {
		return err
	}
	if err := datadir.Move(data.Database, restored); err != nil {
		return err
	}
	if err := os.RemoveAll(j.near()); err != nil {
		return fmt.Errorf("remove what is of no use any more: %w", err)
	}
	return nil
}

// verify compares what was restored with what was found, and with the identity that it is to have.
func (j Job) verify(dir string, found state.DataDigest) error {
	var restored state.DataDigest
	var r state.DataReport
	if err := together(
		func() (err error) {
			restored, err = datadir.Digest(datadir.Database(dir))
			return err
		},
		func() (err error) {
			r, err = datadir.InspectLog(dir)
			return err
		},
	); err != nil {
		return err
	}
	if restored.Keys != found.Keys || restored.Hash != found.Hash {
		return fmt.Errorf("what was restored differs from what was found: %d keys (%s), want %d (%s)",
			restored.Keys, restored.Hash, found.Keys, found.Hash)
	}
	if r.Problem != "" {
		return fmt.Errorf("read what was restored: %s", r.Problem)
	}
	if j.byHand() {
		return nil
	}
	if r.MemberID != j.NewMemberID || r.ClusterID == j.ClusterID || len(r.Voters) != 1 || r.Voters[0] != j.NewMemberID {
		return fmt.Errorf("what was restored is member %x of %x in cluster %x, want only %x, in another cluster",
			r.MemberID, r.Voters, r.ClusterID, j.NewMemberID)
	}
	return nil
}

// finish renames the synced directory to the target, and writes the mark last.
func (j Job) finish(half string, report state.SalvageReport) error {
	if err := os.Rename(half, j.Target); err != nil {
		return fmt.Errorf("put the data in place: %w", err)
	}
	content, err := json.Marshal(report)
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	if err := os.WriteFile(j.mark()+".half", content, 0o600); err != nil {
		return fmt.Errorf("write the mark: %w", err)
	}
	if err := syncFile(j.mark() + ".half"); err != nil {
		return err
	}
	if err := os.Rename(j.mark()+".half", j.mark()); err != nil {
		return fmt.Errorf("write the mark: %w", err)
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
