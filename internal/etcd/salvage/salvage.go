// Package salvage turns the data of a member that survived a quorum loss into the data directory of a new cluster. It
// works on a copy, and only reads the member's own directory. It runs in a separate Pod, with the etcd and etcdutl
// version that wrote the data.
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
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// RevisionBump is added to the highest known revision of the old cluster, so that no revision that a client has seen is
// reused, even if its write was lost. It is etcd's recommendation, and covers a week at 1,500 writes per second.
const RevisionBump = 1_000_000_000

// Job describes the data to salvage and the identity of the new cluster.
type Job struct {
	// QuorumLossID is the ID that the user agreed to. It is empty for a manual salvage, which accepts any data and needs
	// no IDs, terms or indexes.
	QuorumLossID string
	// Source is the data directory of the survivor, Work an empty directory for the copy, and Target the new data
	// directory.
	Source, Work, Target string
	// Fill provides a database instead of Source. The directory is on the target's file system, so the database can be
	// moved instead of copied.
	Fill func(ctx context.Context, near string) (Data, error)
	// ClusterID, MemberID, LastTerm and LastIndex identify the log that the user agreed to. Any other log is rejected.
	ClusterID, MemberID uint64
	LastTerm, LastIndex uint64
	// NewName, NewPeerURL, NewToken and NewMemberID identify the only member of the new cluster.
	NewName, NewPeerURL, NewToken string
	NewMemberID                   uint64
	// Authentication is the initial state of the new cluster. A manual salvage changes no users.
	Authentication Authentication
	// DropLeasedKeys revokes all leases in the data, so that no former holder of a lock gets it back.
	DropLeasedKeys bool
	// Etcd and Etcdutl are the paths of the binaries.
	Etcd, Etcdutl string
	// FirstPort is the first of three loopback ports, for etcd's clients, peers and metrics.
	FirstPort int
}

// Data is the initial data of a new cluster.
type Data struct {
	// Database is the path of the database file. The job consumes the file.
	Database string
	// Bump is the amount by which the revision is increased.
	Bump int64
	// Digest summarizes the keys that the database must contain.
	Digest state.DataDigest
	// Origin is what is known about the source. The job completes it, and records it in the database.
	Origin Origin
	// Empty reports whether the database is new, because there was nothing to restore.
	Empty bool
	// Source describes the running etcd that the database was copied from, if any. The job drops its fence. A copy
	// without a fence is a trial: the job restores it and then deletes it.
	Source *state.SourceReport
}

// Run carries out the job and returns its report. It can be interrupted at any point: it starts over until it has
// finished once, and then returns the same report.
func Run(ctx context.Context, job Job) (state.SalvageReport, error) {
	report, done, err := job.finished()
	if done || err != nil {
		return report, err
	}
	half := job.Target + ".half"
	// Invariant: the target's volume was created for this salvage, and its member starts only after the mark was written.
	// A user may have specified a directory that holds something else.
	if err := job.wouldOverwrite(); err != nil {
		return report, err
	}
	for _, dir := range []string{half, job.Target, job.near(), job.copied()} {
		if err := os.RemoveAll(dir); err != nil {
			return report, fmt.Errorf("clean up after an earlier attempt: %w", err)
		}
	}
	data, err := job.prepare(ctx)
	if err == nil && job.DropLeasedKeys {
		data.Digest, err = datadir.RevokeLeases(data.Database, data.Digest)
	}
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
	report = state.SalvageReport{
		QuorumLossID: job.QuorumLossID, Digest: data.Digest, Empty: data.Empty, Source: data.Source,
	}
	if data.Source != nil && !data.Source.Fenced {
		return report, os.RemoveAll(half)
	}
	return report, job.finish(half, report)
}

// together runs two functions concurrently.
func together(one, other func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- other() }()
	return errors.Join(one(), <-ended)
}

func (j Job) byHand() bool { return j.QuorumLossID == "" }

// wouldOverwrite rejects existing directories that a user specified.
func (j Job) wouldOverwrite() error {
	for _, dir := range []string{j.Target, j.copied()} {
		if _, err := os.Lstat(dir); j.byHand() && err == nil {
			return fmt.Errorf("%s exists: specify another directory", dir)
		}
	}
	return nil
}

// prepare makes the database that the new cluster gets.
func (j Job) prepare(ctx context.Context) (Data, error) {
	if j.Fill != nil {
		for _, dir := range []string{j.near(), j.copied()} {
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return Data{}, fmt.Errorf("create a directory for the database: %w", err)
			}
		}
		return j.Fill(ctx, j.near())
	}
	source, err := datadir.Inspect(j.Source)
	if err != nil {
		return Data{}, fmt.Errorf("read the data: %w", err)
	}
	if err := j.check(source); err != nil {
		return Data{}, err
	}
	if err := datadir.Copy(j.Source, j.copied()); err != nil {
		return Data{}, err
	}
	if err := datadir.CommitAll(j.copied()); err != nil {
		return Data{}, err
	}
	if err := j.replay(ctx, source.LastIndex); err != nil {
		return Data{}, err
	}
	path := datadir.Database(j.copied())
	found, err := datadir.Digest(path)
	return Data{Database: path, Bump: RevisionBump, Digest: found}, err
}

func (j Job) copied() string { return filepath.Join(j.Work, "data") }

// near is a directory on the file system of the target.
func (j Job) near() string { return j.Target + ".half.new" }

// mark is the file next to the target that marks it as complete.
func (j Job) mark() string { return j.Target + ".salvaged" }

func (j Job) finished() (state.SalvageReport, bool, error) {
	var report state.SalvageReport
	content, err := os.ReadFile(j.mark())
	if errors.Is(err, fs.ErrNotExist) {
		return report, false, nil
	}
	if err != nil {
		return report, false, fmt.Errorf("read the result of an earlier attempt: %w", err)
	}
	if err := json.Unmarshal(content, &report); err != nil || report.QuorumLossID != j.QuorumLossID {
		return report, false, fmt.Errorf("%s belongs to another recovery or restore", j.mark())
	}
	return report, true, nil
}

// check verifies that the source is still what the user approved.
func (j Job) check(r state.DataReport) error {
	switch {
	case r.Problem != "":
		return fmt.Errorf("read the data: %s", r.Problem)
	case j.byHand():
		return nil
	case r.ClusterID != j.ClusterID || r.MemberID != j.MemberID:
		return fmt.Errorf("the data belongs to member %x of cluster %x, expected %x of %x",
			r.MemberID, r.ClusterID, j.MemberID, j.ClusterID)
	case r.LastTerm != j.LastTerm || r.LastIndex != j.LastIndex:
		return fmt.Errorf("the log ends with term %d, index %d, but the consent was for term %d, index %d",
			r.LastTerm, r.LastIndex, j.LastTerm, j.LastIndex)
	}
	return nil
}

// restore writes the data directory of the new cluster, with a new cluster ID, a new member ID and no other members.
// etcdutl would copy the database and scan it repeatedly, so it is given only the parts that it changes.
func (j Job) restore(ctx context.Context, data Data, to string) error {
	frame, restored := filepath.Join(j.copied(), "frame.db"), datadir.Database(to)
	if err := writeFrame(data.Database, frame); err != nil {
		return err
	}
	if err := j.recordOrigin(frame, data.Origin); err != nil {
		return err
	}
	if data.Source != nil {
		if err := datadir.Change(frame, dropAlarms); err != nil {
			return err
		}
	}
	if err := j.restoreFrame(ctx, frame, data.Bump, to); err != nil {
		return err
	}
	if err := takeFrame(restored, data.Database); err != nil {
		return err
	}
	if err := datadir.Move(data.Database, restored); err != nil {
		return err
	}
	if err := os.RemoveAll(j.near()); err != nil {
		return fmt.Errorf("remove temporary files: %w", err)
	}
	return nil
}

// restoreFrame runs etcdutl. Unless the job is manual, it also sets the authentication and the first raft index.
func (j Job) restoreFrame(ctx context.Context, frame string, bump int64, to string) error {
	args := []string{
		"snapshot", "restore", frame,
		"--skip-hash-check", // the file has no hash
		"--data-dir=" + to,
		"--name=" + j.NewName,
		"--initial-cluster=" + j.NewName + "=" + j.NewPeerURL,
		"--initial-advertise-peer-urls=" + j.NewPeerURL,
		"--initial-cluster-token=" + j.NewToken,
	}
	if bump > 0 {
		args = append(args, "--bump-revision="+strconv.FormatInt(bump, 10), "--mark-compacted")
	}
	if j.byHand() {
		return localetcd.Run(ctx, j.Etcdutl, args...)
	}
	if err := datadir.Change(frame, j.Authentication.write); err != nil {
		return err
	}
	applied, err := datadir.AppliedIndex(frame)
	if err != nil {
		return err
	}
	if err := localetcd.Run(ctx, j.Etcdutl, args...); err != nil {
		return err
	}
	return datadir.RaiseIndex(to, firstIndex(applied, time.Now()))
}

// verify compares the restored data with the source data, and with the identity that it must have.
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
		return fmt.Errorf("the restored data differs from the source: %d keys (%s), expected %d (%s)",
			restored.Keys, restored.Hash, found.Keys, found.Hash)
	}
	if r.Problem != "" {
		return fmt.Errorf("read the restored data: %s", r.Problem)
	}
	if j.byHand() {
		return nil
	}
	if r.MemberID != j.NewMemberID || r.ClusterID == j.ClusterID || len(r.Voters) != 1 || r.Voters[0] != j.NewMemberID {
		return fmt.Errorf("the restored data has member %x of %x in cluster %x, expected only %x in a new cluster",
			r.MemberID, r.Voters, r.ClusterID, j.NewMemberID)
	}
	return nil
}

// finish renames the synced directory to the target, and writes the mark last.
func (j Job) finish(half string, report state.SalvageReport) error {
	if err := os.Rename(half, j.Target); err != nil {
		return fmt.Errorf("move the data into place: %w", err)
	}
	content, err := json.Marshal(report)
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

// replay starts etcd on the copy as the only member, which applies the whole log to the database, and then stops it.
//
// Invariant: the log is left behind only if the database is seen to have all of it.
func (j Job) replay(ctx context.Context, lastIndex uint64) error {
	s := localetcd.Server{
		Program: j.Etcd, Dir: j.copied(), FirstPort: j.FirstPort, Flags: []string{"--name=salvage", "--force-new-cluster"},
	}
	if err := s.Serve(ctx, func(context.Context) error { return nil }); err != nil {
		return err
	}
	applied, err := datadir.AppliedIndex(datadir.Database(j.copied()))
	if err == nil && applied < lastIndex {
		err = fmt.Errorf("etcd stopped after it had saved %d of the log's %d entries", applied, lastIndex)
	}
	return err
}
