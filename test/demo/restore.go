package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	// archive is the name in backup.yaml.
	archive = "demo"
	// restored is a second cluster. Rolling back the first one would discard what the client wrote since the deletion.
	restored = "before"
)

func (d *demo) deleteKeys(ctx context.Context) error {
	if _, err := d.command(ctx, "apply", "-f", "test/demo/backup.yaml"); err != nil {
		return err
	}
	now, err := d.clock(ctx)
	if err != nil {
		return err
	}
	// The backup must have begun before the mistake.
	if err := d.eventually(ctx, d.restorable(func() time.Time { return now().Add(-2 * time.Second) })); err != nil {
		return err
	}
	if now, err = d.clock(ctx); err != nil {
		return err
	}
	at := now().Truncate(time.Second)
	d.beforeDeletion = at.Add(-time.Second)
	out, err := d.command(ctx, "quorate", "ctl", cluster, "--", "del", "--prefix", settingsPrefix)
	if err != nil {
		return err
	}
	deleted := strings.TrimSpace(out)
	if deleted != fmt.Sprint(len(settings())) {
		return fmt.Errorf("etcdctl deleted %s keys, but %d were written", deleted, len(settings()))
	}
	d.say("%s keys deleted at %s UTC", deleted, at.Format(time.TimeOnly))
	return nil
}

func (d *demo) restoreKeys(ctx context.Context) error {
	start := time.Now()
	if err := d.eventually(ctx, d.restorable(func() time.Time { return d.beforeDeletion })); err != nil {
		return err
	}
	_, err := d.command(ctx, "quorate", "restore", restored, "--archive", archive,
		"--time", d.beforeDeletion.Format(time.RFC3339), "--no-wait")
	if err != nil {
		return err
	}
	found, err := d.read(ctx, restored, metadata.MemberName(restored, 0), settingsPrefix)
	if err != nil {
		return err
	}
	d.event(start, "the cluster %q serves the old data, with %d keys under %s", restored, len(found), settingsPrefix)
	if err := d.put(ctx, found); err != nil {
		return err
	}
	d.event(start, "the demo has copied them into %q, which kept serving", cluster)
	_, err = d.command(ctx, "delete", "etcdclusters.quorate.dev", restored, "--wait=false")
	return err
}

// clock returns the time in Kubernetes, rounded down by up to a second. Backups are stamped there, and the clock of a
// virtual machine, such as kind's on macOS, can differ from this machine's.
func (d *demo) clock(ctx context.Context) (func() time.Time, error) {
	probe := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "clock"}}
	if err := d.env.Client.Create(ctx, probe, client.DryRunAll); err != nil {
		return nil, fmt.Errorf("read the API server's clock: %w", err)
	}
	read := time.Now()
	return func() time.Time { return probe.CreationTimestamp.UTC().Add(time.Since(read)) }, nil
}

// restorable checks that the archive can restore a time.
func (d *demo) restorable(at func() time.Time) func(context.Context) string {
	return func(ctx context.Context) string {
		// Without a running archiver, the plugin would start a Pod of its own to read the archive.
		archiver := client.HasLabels{jobs.LabelArchive}
		if missing := d.podReady(ctx, client.InNamespace(namespace), archiver); missing != "" {
			return "the archiver: " + missing
		}
		t := at()
		out, err := d.kubectl(ctx, "quorate", "archive", "list", archive, "--output=json")
		var listed contents.Archive
		if err == nil {
			err = json.Unmarshal([]byte(out), &listed)
		}
		switch {
		case err != nil:
			return err.Error()
		case !covers(listed, t):
			return "the archive cannot restore " + t.Format(time.RFC3339)
		}
		return ""
	}
}

func covers(a contents.Archive, t time.Time) bool {
	contains := func(s contents.Stretch) bool { return !t.Before(s.From.Time) && !t.After(s.To.Time) }
	return slices.ContainsFunc(a.Histories, func(h contents.History) bool {
		return slices.ContainsFunc(h.Stretches, contains) && !slices.ContainsFunc(h.Untimed, contains)
	})
}
