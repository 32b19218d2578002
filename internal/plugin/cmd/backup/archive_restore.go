package backup

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// printRestoreCommand prints how to restore a choice: a command if the EtcdArchive exists, otherwise a manifest.
func printRestoreCommand(ctx context.Context, p *cli.Plugin, a wantedArchive, choice contents.Choice) error {
	var to v1alpha1.RestoreTarget
	if choice.Lineage != "" {
		to.Lineage = &choice.Lineage
	}
	if choice.Revision > 0 {
		to.Revision = &choice.Revision
	}
	if a.name == "" {
		return printManifest(ctx, p, a, to)
	}
	if c, err := p.Source.Cluster(ctx, p.Key(a.cluster.Name)); err == nil && awaitsTarget(c, a.name) {
		what, command := "To restore this state instead", jobs.RetargetCommand(c, *c.Status.ClusterID, to)
		if to == (v1alpha1.RestoreTarget{}) { // a listing does not show a damaged object
			what, command = "To see why, and what to do", "kubectl quorate status "+c.Name+" -n "+c.Namespace
		}
		fmt.Fprintf(p.Out, "The restore of %s was refused. %s:\n\n  %s\n", c.Name, what, command)
		return nil
	}
	command := fmt.Sprintf("kubectl quorate restore %s -n %s --archive %s", findFreeName(ctx, p, a.cluster.Name),
		p.Namespace, a.name)
	if choice.Lineage != "" {
		command += " --lineage " + reasons.ShellQuote(choice.Lineage)
	}
	if choice.Revision > 0 {
		command += fmt.Sprint(" --revision ", choice.Revision)
	}
	fmt.Fprintf(p.Out, "To restore it (or pick another point with --time, --revision or --backup):\n\n  %s\n", command)
	return nil
}

// awaitsTarget reports whether the cluster has never served, because its restore from the archive was refused.
func awaitsTarget(c *v1alpha1.EtcdCluster, archive string) bool {
	refused := func(w v1alpha1.Wait) bool { return w.Reason == v1alpha1.ReasonRestoreRefused }
	return len(c.Status.Endpoints) == 0 && c.Status.ClusterID != nil && slices.ContainsFunc(c.Status.Waits, refused) &&
		state.RestoreSelectsByRevision(c.Spec.Restore) && ptr.Deref(c.Spec.Restore.From.ArchiveName, "") == archive
}

// printManifest prints the user's EtcdCluster, in which only spec.restore is changed.
func printManifest(ctx context.Context, p *cli.Plugin, a wantedArchive, to v1alpha1.RestoreTarget) error {
	c := a.cluster.DeepCopy()
	c.Spec.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Archive: &a.at}}
	if to != (v1alpha1.RestoreTarget{}) {
		c.Spec.Restore.To = &to
	}
	manifest, err := manifestOf(c)
	if err != nil {
		return err
	}
	if !a.specKnown {
		fmt.Fprintln(p.Out, "The spec of the original EtcdCluster is unknown. Add your settings, especially access, or pass "+
			"its manifest with -f too.")
	}
	warnIfNameTaken(ctx, p, c.Name)
	fmt.Fprintf(p.Out, "To restore it, apply this manifest (or pick another point with restore.to):\n\n%s", manifest)
	return nil
}

// warnIfNameTaken says so if a manifest with this name would not restore anything.
func warnIfNameTaken(ctx context.Context, p *cli.Plugin, name string) {
	live, err := p.Source.Cluster(ctx, p.Key(name))
	if err == nil && live.Status.ClusterID != nil {
		fmt.Fprintf(p.Out, "EtcdCluster %s exists. Choose another name, or replace its data by adding replaces: %q and "+
			"leasedKeys: Drop or Restore to spec.restore.\n", name, *live.Status.ClusterID)
	}
	if !apierrors.IsNotFound(err) {
		return
	}
	retained, _ := findRetained(ctx, p, name) // the warning is only a courtesy to those who may look
	if len(retained) > 0 {
		fmt.Fprintf(p.Out, "A deleted cluster named %s has left %s. With this name, the manifest continues with that data "+
			"instead of the backup. To get the backup, choose another name.\n", name, state.Abbreviate(retained))
	}
}

// findFreeName suggests a name that restore accepts: the original name, unless that cluster or its data still exists.
func findFreeName(ctx context.Context, p *cli.Plugin, cluster string) string {
	const longest, attempts = 45, 100
	name := cluster
	for n := 1; n < attempts && isNameTaken(ctx, p, name, cluster); n++ {
		suffix := "-restored"
		if n > 1 {
			suffix += strconv.Itoa(n)
		}
		name = strings.TrimRight(cluster[:min(len(cluster), longest-len(suffix))], "-") + suffix
	}
	return name
}

// isNameTaken reports whether a cluster or its retained data has the name. If clusters cannot be read, only the
// original is assumed to exist.
func isNameTaken(ctx context.Context, p *cli.Plugin, name, original string) bool {
	_, err := p.Source.Cluster(ctx, p.Key(name))
	if !apierrors.IsNotFound(err) {
		return err == nil || name == original
	}
	retained, _ := findRetained(ctx, p, name) // restore says what it cannot check
	return len(retained) > 0
}
