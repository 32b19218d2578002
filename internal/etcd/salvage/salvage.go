// Package salvage turns the data of a member that survived a quorum loss into the data directory of a new cluster. It
// works on a copy, and only reads the member's own directory. It runs in a separate Pod, with the etcd and etcdutl
// version that wrote the data.
package salvage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// RevisionBump is added to the highest known revision of the old cluster if that is ahead of the clock; see
// revisionBump. It is etcd's recommendation, and covers a week at 1,500 writes per second.
const RevisionBump = 1_000_000_000

// Job describes the data to salvage and the identity of the new cluster.
type Job struct {
	// QuorumLossID is the ID that the user agreed to. It is empty for a manual salvage, which needs no
	// IDs, terms or indexes.
	QuorumLossID string
	// Source is the data directory of the survivor, Work a directory for temporary files, and Target the new data
	// directory.
	Source, Work, Target string
	// Fill provides a database instead of Source. The directory is on the target's file system, so the database can be
	// moved instead of copied.
	Fill func(ctx context.Context, near string) (Data, error)
	// ClusterID, MemberID, LastTerm and LastIndex identify the log that the user agreed to. Any other log is rejected.
	ClusterID, MemberID uint64
	LastTerm, LastIndex uint64
	// Expect is the Content of the inspection's report. Any other keys are rejected, which makes it unnecessary to repeat
	// the inspection's checks.
	Expect string
	// Witnesses are the data directories of other members, which a manual salvage compares the source with.
	Witnesses []string
	// NewName, NewPeerURL, NewToken and NewMemberID identify the only member of the new cluster.
	NewName, NewPeerURL, NewToken string
	NewMemberID                   uint64
	// Authentication is the initial state of the new cluster. A manual salvage changes no users.
	Authentication Authentication
	// DropLeasedKeys revokes all leases in the data, so that no former holder of a lock gets it back.
	DropLeasedKeys bool
	// Version is the etcd release of the new cluster. It may be empty if that is the one that wrote the data.
	Version string
	// Etcd and Etcdutl are the paths of the binaries.
	Etcd, Etcdutl string
	// FirstPort is the first of three loopback ports, for etcd's clients, peers and metrics.
	FirstPort int
}

// Data is the initial data of a new cluster.
type Data struct {
	// Database is the path of the database file. The job consumes the file.
	Database string
	// Bump is RevisionBump, plus how far the highest known revision is ahead of the data. 0 keeps the revision.
	Bump int64
	// Digest summarizes the keys that the database must contain.
	Digest podresult.DataDigest
	// Origin is what is known about the source. The job completes it, and records it in the database.
	Origin Origin
	// Empty reports whether the database is new, because there was nothing to restore.
	Empty bool
	// Source describes the running etcd that the database was copied from, if any. The job drops its fence. A copy
	// without a fence is a trial: the job restores it and then deletes it.
	Source *podresult.SourceReport
	// State describes the point in time that is restored from a backup.
	State string

	// inspected and check describe the member's directory that the data is from, if any.
	inspected podresult.DataReport
	check     podresult.DataCheck
}

// Run carries out the job and returns its report. It can be interrupted at any point: it starts over until it has
// finished once, and then returns the same report.
func Run(ctx context.Context, job Job) (podresult.SeedReport, error) {
	switch {
	case job.Fill != nil: // it may have to wait for its source
		return job.run(ctx)
	case job.byHand():
		return WithProgress(ctx, job.run)
	}
	attempts, err := beginAttempt(job.Work)
	if err != nil {
		return podresult.SeedReport{}, err
	}
	report, err := WithProgress(ctx, job.run)
	return report, attempts.end(err)
}

func (j Job) run(ctx context.Context) (podresult.SeedReport, error) {
	report, done, err := j.finished()
	if done || err != nil {
		return report, err
	}
	// Invariant: the target's volume was created for this salvage, and its member starts only after the mark was written.
	// A user may have specified a directory that holds something else.
	if err := j.wouldOverwrite(); err != nil {
		return report, err
	}
	half := j.Target + ".half"
	if err := removeAll(j.Target, half, j.near(), j.copied()); err != nil {
		return report, err
	}
	report, err = j.build(ctx, half)
	err = errors.Join(err, removeAll(j.near(), j.copied()))
	if trial := report.Source != nil && !report.Source.Fenced; err != nil || trial {
		return report, errors.Join(err, removeAll(half))
	}
	return report, j.finish(half, report)
}

// build writes and syncs the new data directory.
func (j Job) build(ctx context.Context, dir string) (podresult.SeedReport, error) {
	data, err := j.prepare(ctx)
	if err == nil {
		err = j.restore(ctx, data, dir)
	}
	if err != nil {
		return podresult.SeedReport{}, err
	}
	report := podresult.SeedReport{
		QuorumLossID: j.QuorumLossID, Digest: data.Digest, State: data.State, Empty: data.Empty, Source: data.Source,
		Incomplete: data.inspected.Incomplete,
	}
	if j.byHand() && j.Fill == nil {
		report.Checked = data.check.String()
	}
	return report, together( // the disk is slower than what is read from memory
		func() error { return syncTree(dir) },
		func() error { return j.checkResult(dir, data.Digest) },
	)
}

func removeAll(dirs ...string) error {
	for _, dir := range dirs {
		if err := os.RemoveAll(dir); err != nil {
			return fmt.Errorf("remove temporary files: %w", err)
		}
	}
	return nil
}

// together runs two functions concurrently.
func together(one, other func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- other() }()
	return errors.Join(one(), <-ended)
}

func (j Job) byHand() bool { return j.QuorumLossID == "" }

// wouldOverwrite rejects existing directories that a user specified, and a member's data on a reused volume.
func (j Job) wouldOverwrite() error {
	if !j.byHand() {
		owner, err := datadir.Owner(j.Target)
		if err == nil && owner != 0 && owner != j.NewMemberID {
			err = fmt.Errorf("the new volume holds the data of member %x: move its files elsewhere", owner)
		}
		return err
	}
	for _, dir := range []string{j.Target, j.copied()} {
		switch _, err := os.Lstat(dir); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return fmt.Errorf("check that nothing is overwritten: %w", err)
		default:
			return fmt.Errorf("%s exists: specify another directory", dir)
		}
	}
	return nil
}

// prepare makes the database that the new cluster gets.
func (j Job) prepare(ctx context.Context) (Data, error) {
	for _, dir := range []string{j.near(), j.copied()} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return Data{}, fmt.Errorf("create a directory for the database: %w", err)
		}
	}
	fill := j.Fill
	if fill == nil {
		fill = j.fillFromSource
	}
	data, err := fill(ctx, j.near())
	if err == nil {
		err = datadir.WriteFreelist(data.Database)
	}
	if err == nil && j.DropLeasedKeys {
		data.Digest, err = datadir.RevokeLeases(data.Database, data.Digest)
	}
	return data, err
}

func (j Job) copied() string { return filepath.Join(j.Work, "data") }

// near is a directory on the file system of the target.
func (j Job) near() string { return j.Target + ".half.new" }
