// Command quorate-archive backs up an etcd cluster continuously, tests the backup, and restores from it. It runs in
// separate Pods, so that the operator needs no object storage libraries.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// command is one thing that the program does.
type command struct {
	does string
	run  func(ctx context.Context, args []string) error
}

func commands() map[string]command {
	return map[string]command{
		"run":            {"back up a cluster continuously until terminated", run},
		"keep":           {"build and test the next full copy, and delete expired objects", keep},
		"snapshot":       {"take one snapshot of a cluster and test it", snapshot},
		"list":           {"list what can be restored", list},
		"read":           {"stream keys or their changes to the kubectl plugin", read},
		"restore-member": {"write the data directory of a new cluster's first member", restoreMember},
		"restore":        {"write the state of a revision or time to a snapshot file", restore},
	}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := do(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "quorate-archive:", err)
		os.Exit(exitCode(os.Args[1:], err))
	}
}

// exitCode tells the operator whether a restore was refused, or what caused a backup Pod to fail.
func exitCode(args []string, err error) int {
	switch {
	case len(args) > 0 && slices.Contains([]string{"run", "keep", "snapshot"}, args[0]):
		return cmp.Or(int(archive.FaultOf(err)), 1)
	case len(args) == 0 || args[0] != "restore-member":
		return 1
	}
	if archive.Refused(err) {
		err = salvage.Refuse(err)
	}
	return salvage.Fail(err)
}

func do(ctx context.Context, args []string) error {
	if len(args) > 0 {
		if c, known := commands()[args[0]]; known {
			return c.run(ctx, args[1:])
		}
	}
	text := "usage: quorate-archive COMMAND --destination=... --folder=NAMESPACE/NAME"
	for _, name := range []string{"run", "snapshot", "keep", "list", "read", "restore", "restore-member"} {
		text += fmt.Sprintf("\n  %-15s %s", name, commands()[name].does)
	}
	return fmt.Errorf("%s", text)
}
