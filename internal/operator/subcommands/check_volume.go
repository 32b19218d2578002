package subcommands

import (
	"context"
	"errors"
	"flag"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// checkVolume refuses a data directory unless it is known to be empty or the member's own.
func checkVolume(_ context.Context, args []string) error {
	fs := flag.NewFlagSet("quorate check-volume", flag.ContinueOnError)
	dir := fs.String("data-dir", "", "etcd data directory to check (read-only)")
	id := fs.String("member-id", "", "ID of the member that is about to start, in hexadecimal")
	start := fs.String("start", "", "the member's current startup settings")
	sealed := fs.String("sealed", "sealed", "its settings once it has run, with which nothing is checked")
	if err := fs.Parse(args); err != nil {
		return fmt.Errorf("flags: %w", err)
	}
	if *start == *sealed { // init containers run again after a reboot, and any damage is then for etcd to report
		return nil
	}
	owner, err := datadir.Owner(*dir)
	orphaned := false
	if err == nil && owner == 0 {
		orphaned, err = datadir.HasData(*dir)
	}
	switch {
	case err != nil:
		return salvage.Refuse(fmt.Errorf("it may hold data, which cannot be read: %w", err))
	case orphaned:
		return salvage.Refuse(errors.New("it holds the database of an earlier member"))
	case owner != 0 && metadata.FormatID(owner) != *id:
		return salvage.Refuse(errors.New("it holds the data of member " + metadata.FormatID(owner)))
	default:
		return nil
	}
}
