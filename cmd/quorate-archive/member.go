package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/takeover"
)

// restoreMember makes the data directory with which a cluster begins. It is checked before the operator uses it.
func restoreMember(ctx context.Context, fs *commandLine) error {
	var o fillOptions
	var inspect inspection
	var source takeover.Job
	job := salvage.Job{Etcd: "etcd", Etcdutl: "etcdutl", FirstPort: 2379}
	o.flags(fs.FlagSet)
	sourceFlags(fs.FlagSet, &source)
	jobFlags(fs.FlagSet, &job)
	inspect.flags(fs.FlagSet)
	etcdVersion := fs.String("etcd-version", "", "etcd version that will run on the data")
	snapshot := fs.String("snapshot", "", "path of a snapshot file, to restore instead of an archive")
	quota := fs.Int64("quota", 0, "the member's database quota in bytes")
	at, err := fs.parse()
	if err != nil {
		return err
	}
	if inspect.wanted {
		inspect.target, inspect.work = o.target, job.Work
		return inspect.run(ctx, at)
	}
	job.Version = *etcdVersion
	run := salvage.Run
	if len(source.Access.URLs) > 0 {
		source.Copier.Version, source.Copier.Quota = *etcdVersion, *quota
		run = source.Run // it brings its own Fill
	}
	job.Fill = func(ctx context.Context, near string) (data salvage.Data, err error) {
		if *snapshot != "" {
			data, err = o.fillFromSnapshot(ctx, at, *snapshot, near, job.Work, *quota)
		} else {
			data, err = o.fill(ctx, at, near, job.Work, *quota)
		}
		switch {
		case o.startsEmpty(err) && o.readMinor:
			return data, backupMinor("")
		case o.startsEmpty(err):
			return job.Blank(ctx)
		case err != nil:
			return data, err
		}
		return data, o.usable(data.Database, *etcdVersion, *quota)
	}
	report, err := run(ctx, job)
	if size, is := errors.AsType[outgrown](err); is {
		return podresult.Write(podresult.SeedReport{Outgrown: int64(size)})
	}
	if minor, is := errors.AsType[backupMinor](err); is {
		return podresult.Write(podresult.SeedReport{Minor: new(string(minor))})
	}
	if err != nil {
		return err
	}
	return podresult.Write(report)
}

func jobFlags(fs *flag.FlagSet, job *salvage.Job) {
	job.Authentication.Flags(fs)
	fs.StringVar(&job.QuorumLossID, "id", "", "the operator's ID for this restore")
	fs.StringVar(&job.Work, "work", "", "working directory with space for two copies of the database")
	fs.StringVar(&job.Target, "target", "", "data directory of the member")
	fs.StringVar(&job.NewName, "new-name", "", "name of the member")
	fs.StringVar(&job.NewPeerURL, "new-peer-url", "", "peer URL of the member")
	fs.StringVar(&job.NewToken, "new-token", "", "token of the cluster")
	fs.BoolVar(&job.DropLeasedKeys, "drop-leased-keys", false, "restore no lease, and no key that has one")
	fs.Func("new-member-id", "member ID in hexadecimal", hexID(&job.NewMemberID))
}

// usable checks the version first, so that no volume is expanded for a database that is refused anyway.
func (o *fillOptions) usable(database, version string, quota int64) error {
	if err := starts(database, version); err != nil {
		return err
	}
	return o.fits(database, quota)
}

// starts refuses a database on which the release would crash, or the next minor after an upgrade.
func starts(database, version string) error {
	needed, err := archive.NeededMinor(database)
	if err != nil {
		return err
	}
	if !releases.StartsOn(version, needed) {
		return salvage.Refuse(fmt.Errorf("the data needs etcd %s or newer, but the cluster would run etcd %s: set "+
			"spec.version to a release of %s", needed, version, needed))
	}
	return nil
}

// fits checks the database against the member's quota, above which etcd would accept no writes.
func (o *fillOptions) fits(database string, quota int64) error {
	info, err := os.Stat(database)
	if err != nil {
		return fmt.Errorf("inspect the database: %w", err)
	}
	if info.Size() >= quota && o.maxQuota > quota {
		return outgrown(info.Size())
	}
	if quota > 0 && info.Size() >= quota {
		return salvage.Refuse(fmt.Errorf("the database has %d bytes, but the quota of the cluster is %d: increase "+
			"spec.storage.size, spec.storage.maxSize or spec.etcd.quotaBackendBytes", info.Size(), quota))
	}
	return nil
}
