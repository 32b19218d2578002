package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/keyspace"
	"github.com/quorate/quorate/internal/plugin/undo"
	"github.com/quorate/quorate/internal/plugin/view"
)

// restoreInPlace shows what a rollback does to locks, asks, and sets spec.restore.
func restoreInPlace(ctx context.Context, p *cli.Plugin, o restoreOptions, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	id, err := replacedID(c)
	if err != nil {
		return err
	}
	if o.archive == "" {
		o.archive, err = onlyArchive(ctx, p, name)
		if err != nil {
			return err
		}
	}
	target, err := o.target(p.Source.Now())
	if err != nil {
		return err
	}
	to := ptr.Deref(target, v1alpha1.RestoreTarget{})
	if err := previewRollback(ctx, p, o, name, to); err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	warnOfDelays(ctx, p, o, c)
	if !o.Yes && !o.DryRun {
		if err := p.Confirm(ctx, rollbackQuestion(c, describeTarget(to)+" of EtcdArchive "+o.archive), name); err != nil {
			return err
		}
	}
	return rollBack(ctx, p, o.ChangeOptions, c, &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: &o.archive}, To: target, Replaces: &id,
		LeasedKeys: cmp.Or(o.leasedKeys, new(v1alpha1.LeasedKeysRestore)), // without the flag, the preview moves no lock
	})
}

// replacedID returns the value for spec.restore.replaces.
func replacedID(c *v1alpha1.EtcdCluster) (string, error) {
	id := ptr.Deref(c.Status.ClusterID, "")
	if id == "" {
		return "", fmt.Errorf("%s has no data to replace yet: run kubectl quorate status %[1]s", c.Name)
	}
	return id, nil
}

// warnOfDelays says what a rollback would have to wait for.
func warnOfDelays(ctx context.Context, p *cli.Plugin, o restoreOptions, c *v1alpha1.EtcdCluster) {
	if err := previewVolumes(ctx, p, o, c); err != nil {
		fmt.Fprintf(p.Err, "Each member needs a new volume. Whether there are enough was not checked: %v.\n", err)
	}
	p.WarnIfPaused(c)
}

func rollbackQuestion(c *v1alpha1.EtcdCluster, target string) string {
	stop := "All members stop, so clients get no answer until the restored cluster has started."
	if cli.IsHibernated(c) {
		stop = "The cluster stays hibernated."
	}
	return fmt.Sprintf("\n%s goes back to %s, and loses every later write.\n%s Its old PVCs are kept.\n"+
		"etcd users that the operator does not manage return with their former passwords.", c.Name, target, stop)
}

func describeTarget(to v1alpha1.RestoreTarget) string {
	switch {
	case to.BackupName != nil:
		return "the backup " + *to.BackupName
	case to.Revision != nil:
		return fmt.Sprint("revision ", *to.Revision)
	case to.Time != nil:
		return "the state at " + *to.Time
	default:
		return "the newest state"
	}
}

// previewRollback returns an error if the archive lacks the state, or if a lock may go to a former holder and the user
// has not chosen what to do.
func previewRollback(
	ctx context.Context, p *cli.Plugin, o restoreOptions, name string, to v1alpha1.RestoreTarget,
) error {
	var holders undo.Holders
	unknown := errors.New("--no-check is set")
	if !o.noCheck {
		state, err := findRollback(ctx, p, o, to)
		if err != nil {
			return err
		}
		holders, unknown = compareHolders(ctx, p, o, name, state)
	}
	if unknown == nil {
		holders.Print(p.Out)
	} else {
		fmt.Fprintf(p.Err, "The keys with a lease were not compared: %v.\n", unknown)
	}
	if o.leasedKeys == nil && (unknown != nil || holders.Moved.Count+holders.Revived.Count > 0) {
		return errors.New("a former holder could get a lock back while the current one still acts on it.\n" +
			cli.ChooseLeasedKeys)
	}
	printLeasedKeys(p, o)
	return ctx.Err()
}

func printLeasedKeys(p *cli.Plugin, o restoreOptions) {
	if ptr.Deref(o.leasedKeys, "") == v1alpha1.LeasedKeysDrop {
		fmt.Fprintln(p.Out, "No key with a lease will be restored, as if all leases had expired.")
	}
}

func findRollback(
	ctx context.Context, p *cli.Plugin, o restoreOptions, to v1alpha1.RestoreTarget,
) (undo.Target, error) {
	var archive v1alpha1.EtcdArchive
	if err := p.Source.Client.Get(ctx, p.Key(o.archive), &archive); err != nil {
		return undo.Target{}, fmt.Errorf("read EtcdArchive %s: %w", o.archive, err)
	}
	o.DryRun = false // the preview is the purpose of a dry run, even if it takes a Pod
	found, err := findTarget(ctx, p, o, &archive, to)
	switch {
	case err != nil:
		return undo.Target{}, fmt.Errorf("%w\nTo restore without checking the archive, add --no-check", err)
	case found.Refusal != "":
		return undo.Target{}, o.explainRefusal(found)
	}
	fmt.Fprintf(p.Err, "The archive can restore %s.\n", view.Clean(found.State))
	return undo.Target{Revision: found.Revision, Lineage: found.Lineage}, nil
}

func compareHolders(
	ctx context.Context, p *cli.Plugin, o restoreOptions, name string, state undo.Target,
) (holders undo.Holders, err error) {
	if state.Revision == 0 {
		return holders, errors.New("the operator is older than the plugin")
	}
	keys := keyspace.Options{Cluster: name, Archive: o.archive, Relay: access.RelayOptions{Image: o.image}}
	err = keyspace.With(ctx, p, keys, func(s *keyspace.Session) (err error) {
		holders, err = s.Holders(ctx, state)
		return err
	})
	return holders, err
}
