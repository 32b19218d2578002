package main

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
)

// tellWayBack prints how to restore the latest state: a command if the EtcdArchive exists, otherwise a manifest.
func (p *plugin) tellWayBack(ctx context.Context, a wantedArchive, found contents.Archive) error {
	lineage, revision := found.Naming()
	if a.name != "" {
		command := fmt.Sprintf("kubectl quorate restore %s -n %s --archive %s", p.freeName(ctx, a.cluster.Name), p.namespace,
			a.name)
		if lineage != "" {
			command += " --lineage " + lineage
		}
		if revision > 0 {
			command += fmt.Sprint(" --revision ", revision)
		}
		fmt.Fprintf(p.out, "To restore it (or pick another point with --time, --revision or --backup):\n\n  "+
			"%s\n", command)
		return nil
	}
	c := a.cluster.DeepCopy()
	c.Spec.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Archive: &a.at}}
	var to v1alpha1.RestoreTarget
	if lineage != "" {
		to.Lineage = &lineage
	}
	if revision > 0 {
		to.Revision = &revision
	}
	if to != (v1alpha1.RestoreTarget{}) {
		c.Spec.Restore.To = &to
	}
	manifest, err := manifestOf(c)
	if err != nil {
		return err
	}
	fmt.Fprintf(p.out, "To restore it, apply this manifest (or pick another point with restore.to):\n\n%s", manifest)
	return nil
}

// freeName suggests a name for the restored cluster: the original name, unless that cluster still exists.
func (p *plugin) freeName(ctx context.Context, cluster string) string {
	const longest, suffix = 45, "-restored"
	if _, err := p.source.Cluster(ctx, p.key(cluster)); apierrors.IsNotFound(err) {
		return cluster
	}
	return strings.TrimRight(cluster[:min(len(cluster), longest-len(suffix))], "-") + suffix
}
