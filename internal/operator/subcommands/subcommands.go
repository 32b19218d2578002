// Package subcommands has what the operator's binary runs in other Pods, such as those of a recovery or a restore.
package subcommands

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// Named returns the subcommand with this name, or nil.
func Named(name string) func(ctx context.Context, args []string) error {
	return map[string]func(context.Context, []string) error{
		"check-volume": checkVolume,
		"hold-volume":  holdVolume,
		"inspect-data": inspectData,
		"install":      install,
		"salvage-data": salvageData,
	}[name]
}

// programFlags defines the flags for running etcd on a copy of the data.
func programFlags(fs *flag.FlagSet, job *salvage.Job) {
	fs.StringVar(&job.Etcd, "etcd", "etcd", "path to the etcd binary")
	fs.StringVar(&job.Etcdutl, "etcdutl", "etcdutl", "path to the etcdutl binary")
	fs.IntVar(&job.FirstPort, "first-port", 0, "first of three ports on the loopback interface (default: unused ports)")
}

// inspectData reports in its termination message what a salvage of a data directory would yield.
func inspectData(ctx context.Context, args []string) error {
	var job salvage.Job
	var at []int64
	fs := flag.NewFlagSet("quorate inspect-data", flag.ContinueOnError)
	fs.StringVar(&job.Source, "data-dir", "", "etcd data directory to inspect (read-only)")
	fs.StringVar(&job.Work, "work", "", "directory with space for a copy of the database (default: a temporary one)")
	fs.Func("at", "comma-separated revisions of other sources, at which the keys are also hashed", func(s string) error {
		return json.Unmarshal([]byte("["+s+"]"), &at)
	})
	programFlags(fs, &job)
	if err := fs.Parse(args); err != nil {
		return fmt.Errorf("flags: %w", err)
	}
	if job.Source == "" {
		return errors.New("flags: --data-dir is required")
	}
	report, err := salvage.Inspect(ctx, job, at...)
	if err != nil {
		return err
	}
	return podresult.Write(report)
}

// salvageData rebuilds a new cluster's data directory from a surviving member's.
func salvageData(ctx context.Context, args []string) error {
	var job salvage.Job
	if err := salvageFlags(&job).Parse(args); err != nil {
		return fmt.Errorf("flags: %w", err)
	}
	if job.Source == "" || job.Target == "" {
		return errors.New("flags: --source and --target are required")
	}
	job.Target = filepath.Clean(job.Target) // temporary directories are named after it
	report, err := salvage.Run(ctx, job)
	if err != nil {
		return err
	}
	return podresult.Write(report)
}

func salvageFlags(job *salvage.Job) *flag.FlagSet {
	fs := flag.NewFlagSet("quorate salvage-data", flag.ContinueOnError)
	fs.StringVar(&job.QuorumLossID, "quorum-loss-id", "", "ID of the approved quorum loss; empty for a manual recovery")
	fs.StringVar(&job.Source, "source", "", "data directory of the surviving member (read-only)")
	fs.StringVar(&job.Work, "work", "", "directory for temporary files")
	fs.StringVar(&job.Target, "target", "", "data directory of the new cluster's member")
	fs.Uint64Var(&job.LastTerm, "last-term", 0, "term of the last entry of the survivor's log")
	fs.Uint64Var(&job.LastIndex, "last-index", 0, "index of the last entry of the survivor's log")
	fs.StringVar(&job.NewName, "new-name", "salvaged", "name of the new member")
	fs.StringVar(&job.NewPeerURL, "new-peer-url", "http://127.0.0.1:2380", "peer URL of the new member")
	fs.StringVar(&job.NewToken, "new-token", "salvaged", "token of the new cluster")
	fs.StringVar(&job.Expect, "expect", "", "revision, number and hash of the keys that the inspection found")
	fs.BoolVar(&job.DropLeasedKeys, "drop-leased-keys", false, "keep no lease, and no key that has one")
	fs.Func("witness", "data directory of another member to compare the source with (repeatable)", func(s string) error {
		job.Witnesses = append(job.Witnesses, s)
		return nil
	})
	programFlags(fs, job)
	job.Authentication.Flags(fs)
	for name, into := range map[string]*uint64{
		"cluster-id": &job.ClusterID, "member-id": &job.MemberID, "new-member-id": &job.NewMemberID,
	} {
		fs.Func(name, "etcd ID in hexadecimal", func(s string) (err error) {
			*into, err = strconv.ParseUint(s, 16, 64)
			return err
		})
	}
	return fs
}

// install copies this binary, or another from the same image, to a path shared with another container.
func install(_ context.Context, args []string) (err error) {
	if len(args) != 1 && len(args) != 2 {
		return errors.New("usage: quorate install PATH [PROGRAM]")
	}
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find the program: %w", err)
	}
	if len(args) == 2 {
		program = args[1]
	}
	in, err := os.Open(program)
	if err != nil {
		return fmt.Errorf("read the program: %w", err)
	}
	defer func() { _ = in.Close() }() // it was only read
	out, err := os.OpenFile(args[0], os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755)
	if err != nil {
		return fmt.Errorf("write the program: %w", err)
	}
	_, err = io.Copy(out, in)
	if err = errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("write the program: %w", err)
	}
	return nil
}
