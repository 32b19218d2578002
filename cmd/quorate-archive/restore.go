package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/quorate/quorate/internal/archive"
)

// restore creates an ordinary snapshot, which etcdutl then restores.
func restore(ctx context.Context, args []string) error {
	var at place
	var target archive.Target
	fs := flag.NewFlagSet("quorate-archive restore", flag.ContinueOnError)
	at.flags(fs)
	target.Flags(fs)
	work := fs.String("work", os.TempDir(), "working directory with space for a copy of the database")
	out := fs.String("out", "snapshot.db", "the snapshot file to write")
	if err := fs.Parse(args); err != nil {
		return fmt.Errorf("flags: %w", err)
	}
	storage, err := at.Open()
	if err != nil {
		return err
	}
	point, err := archive.Find(ctx, storage, target)
	if err != nil {
		return err
	}
	built, err := archive.Build(ctx, storage, point, *work, *out)
	if err != nil {
		return err
	}
	fmt.Printf("%s has the %d keys of %s. Continue with etcdutl snapshot restore from etcd %s or newer\n",
		*out, built.Keys, point, point.Path.Full.Etcd)
	return nil
}
