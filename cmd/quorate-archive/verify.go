package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/store"
)

// verifier runs a restore test on the newest state of any folder.
// Invariant: it only lists and reads, because the folder belongs to another site.
type verifier struct {
	lineage string
	maxAge  time.Duration
	work    string
	// test returns the restore test for a working directory.
	test     func(work string) archive.RestoreTest
	out, log io.Writer
}

// verify proves that this site's credentials, keys and etcd can restore a recent state.
func verify(ctx context.Context, fs *commandLine) error {
	programs := archive.Programs{Etcd: "etcd", Etcdutl: "etcdutl"}
	v := verifier{out: os.Stdout, log: os.Stderr}
	fs.DurationVar(&v.maxAge, "max-age", 15*time.Minute, "fail unless the archive has every write up to this long ago")
	fs.StringVar(&v.lineage, "lineage", "", "lineage to test, if several could have the newest state")
	fs.StringVar(&v.work, "work", os.TempDir(), "working directory with space for three copies of the database")
	fs.IntVar(&programs.FirstPort, "first-port", 2379, "first of three ports on the loopback interface")
	at, err := fs.parse()
	if err != nil {
		return err
	}
	if v.maxAge <= 0 {
		return errors.New("--max-age must be positive, such as 15m")
	}
	storage, err := at.Open()
	if err != nil {
		return err
	}
	v.test = programs.RestoreTest
	return v.run(ctx, storage)
}

// run also restores an archive that is too old, because the user then wants to know what is left.
func (v verifier) run(ctx context.Context, storage store.Store) error {
	point, err := archive.Find(ctx, storage, archive.Target{Lineage: v.lineage})
	if err != nil {
		return err
	}
	listed := clock.Now(ctx) // the restore may take longer than maxAge
	until, unknown := point.CompleteUntil(ctx, storage)
	if err := v.restore(ctx, storage, point); err != nil {
		return err
	}
	if unknown != nil {
		return unknown
	}
	return v.checkAge(until, listed)
}

func (v verifier) restore(ctx context.Context, storage store.Store, point archive.Point) error {
	work, err := os.MkdirTemp(v.work, "verify-")
	if err != nil {
		return fmt.Errorf("create a directory in --work: %w", err)
	}
	defer func() { _ = os.RemoveAll(work) }() // nothing else could remove it
	snapshot, revision := filepath.Join(work, "snapshot.db"), point.Path.Revision
	built, err := archive.Build(ctx, storage, point, work, snapshot)
	if err != nil {
		return err
	}
	warnOfPlainObjects(v.log, storage)
	etcd, err := v.test(work)(ctx, snapshot, revision, built.Keys)
	if err != nil {
		return fmt.Errorf("revision %d failed its restore test, which needs etcd and etcdutl %s or newer in the PATH: %w",
			revision, point.Path.Full.Etcd, err)
	}
	fmt.Fprintf(v.out, "revision %d of lineage %s, with %d keys, was restored in etcd %s%s\n", revision, point.Lineage.ID,
		built.Keys, etcd, built.LeaseWarning())
	return nil
}

// checkAge never passes an archive whose age is unknown.
func (v verifier) checkAge(until, now time.Time) error {
	const advice = "Check that its EtcdArchive is Ready, and that any replication of the bucket works"
	if until.IsZero() {
		return errors.New("nothing shows up to when the archive is complete. " + advice)
	}
	age := max(0, now.Sub(until))
	when := fmt.Sprintf("%s (%s ago)", until.UTC().Format(time.RFC3339), age.Round(time.Second))
	if age > v.maxAge {
		return fmt.Errorf("the archive is known to be complete only up to %s, and --max-age is %s. %s", when, v.maxAge,
			advice)
	}
	fmt.Fprintln(v.out, "the archive is complete up to", when)
	return nil
}
