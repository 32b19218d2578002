package change

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewHibernateCommand returns the hibernate command.
func NewHibernateCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "hibernate", short: "Stop all members and keep their data",
		long: "Stop all members and keep their volumes, Services and certificates. The cluster is unavailable\n" +
			"until you wake it.",
		field: cli.FieldHibernated, value: func(*cli.Plugin) any { return true },
		warn: warnOfUnsavedWrites, question: hibernationQuestion,
		done: func(c *v1alpha1.EtcdCluster) bool {
			cond := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
			return cond != nil && cond.Reason == v1alpha1.ReasonHibernated
		},
		result: describeHibernation,
	})
}

func hibernationQuestion(c *v1alpha1.EtcdCluster) string {
	if cli.IsHibernated(c) {
		return c.Name + " is already hibernated, so nothing else stops, and nothing is deleted."
	}
	return "All members of " + c.Name + " will stop, and it will be unavailable until you wake it. " +
		"Its volumes are kept, but local volumes are lost if their nodes are deleted."
}

func describeHibernation(before, after *v1alpha1.EtcdCluster) string {
	happened := "hibernated"
	if cli.IsHibernated(before) {
		happened = "already hibernated"
	}
	if reasons.ReportsLostData(after.Status.Waits) {
		return happened + ", but a volume is lost: " + cli.CommandFor("status", after)
	}
	onLocalVolumes := func(w v1alpha1.Wait) bool { return w.Reason == reasons.LocalVolumesAsleep.Reason }
	if slices.ContainsFunc(after.Status.Waits, onLocalVolumes) { // --yes skips the question
		return happened + " on local volumes, whose nodes must not be deleted"
	}
	return happened
}

// warnOfUnsavedWrites says so if only scheduled snapshots back up the cluster. None is taken before or during a
// hibernation, which must not depend on the backup storage.
func warnOfUnsavedWrites(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster) {
	var list v1alpha1.EtcdArchiveList
	err := p.Source.Client.List(ctx, &list, client.InNamespace(c.Namespace))
	if err != nil {
		fmt.Fprintf(p.Err, "The backups were not checked: %s.\n", gather.Why(err))
		return
	}
	archive := newestSnapshotArchive(list.Items, c.Name)
	if archive == nil {
		return
	}
	unsaved := "EtcdArchive " + archive.Name + " has no snapshot yet, so the writes"
	if s := archive.Status.NewestSnapshot; s != nil && s.Time != nil {
		unsaved = "writes after the last snapshot, of " + view.Second(s.Time.Time, p.Source.Now()) + ","
	}
	when := "first"
	if cli.IsHibernated(c) {
		when = "wake the cluster, and"
	}
	fmt.Fprintf(p.Err, "Warning: %s are not backed up while %s is hibernated. To back them up, %s run:\n"+
		"  %s --archive %s --name hibernation-%s\n", unsaved, c.Name, when, cli.CommandFor("backup", c), archive.Name,
		p.Source.Now().UTC().Format("20060102-150405"))
}

// newestSnapshotArchive returns the cluster's archive with the latest snapshot. It is nil if the cluster has no
// archive, or a continuous one.
func newestSnapshotArchive(archives []v1alpha1.EtcdArchive, cluster string) *v1alpha1.EtcdArchive {
	var newest *v1alpha1.EtcdArchive
	for i := range archives {
		switch a := &archives[i]; {
		case a.Spec.ClusterName != cluster:
		case a.Spec.Snapshots == nil:
			return nil
		case newest == nil || snapshotSeconds(a) > snapshotSeconds(newest):
			newest = a
		}
	}
	return newest
}

// snapshotSeconds is the Unix time of the archive's newest snapshot; 0 if it has none.
func snapshotSeconds(a *v1alpha1.EtcdArchive) int64 {
	if s := a.Status.NewestSnapshot; s != nil && s.Time != nil {
		return s.Time.Unix()
	}
	return 0
}

// NewWakeCommand returns the wake command.
func NewWakeCommand(p *cli.Plugin) *cobra.Command {
	return editCommand(p, edit{
		use: "wake", short: "Start the members of a hibernated cluster",
		long:  "Start the members of a hibernated cluster with their data, and wait until all are healthy.",
		field: cli.FieldHibernated, value: func(*cli.Plugin) any { return nil },
		done: cli.AsSpecified, result: describeWaking,
	})
}

func describeWaking(before, _ *v1alpha1.EtcdCluster) string {
	if !cli.IsHibernated(before) {
		return "already awake, all members are healthy"
	}
	return "awake, all members are healthy"
}
