package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// archive is the name in backup.yaml.
const archive = "demo"

// deletionLine finds the revision of the last deletion in a history.
var deletionLine = regexp.MustCompile(`(?s).*\n(\d+) +\S+ +deleted `)

func (d *demo) deleteKeys(ctx context.Context) error {
	if _, err := d.command(ctx, "apply", "-f", "test/demo/backup.yaml"); err != nil {
		return err
	}
	timeout := fmt.Sprintf("--timeout=%.0fm", d.patience.Minutes()+2) // the step times out first, with a diagnosis
	if _, err := d.command(ctx, "wait", "etcdarchive/"+archive, "--for=condition=Ready", timeout); err != nil {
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

func (d *demo) undoDeletion(ctx context.Context) error {
	start := time.Now()
	// History has the time of the deletion once that is archived.
	if err := d.eventually(ctx, d.archivedDeletion); err != nil {
		return err
	}
	out, err := d.command(ctx, "quorate", "history", cluster, settingsPrefix)
	if err != nil {
		return err
	}
	d.show(out)
	deletion := deletionLine.FindStringSubmatch(out)
	if deletion == nil {
		return errors.New("the history does not show the deletion")
	}
	out, err = d.command(ctx, "quorate", "undo", cluster, settingsPrefix, "--revert", deletion[1], "--yes")
	if err != nil {
		return err
	}
	d.show(out)
	d.event(start, "the keys are back, and the client kept writing")
	return nil
}

func (d *demo) archivedDeletion(ctx context.Context) string {
	out, err := d.kubectl(ctx, "quorate", "history", cluster, settingsPrefix, "--output=json")
	if err != nil {
		return err.Error()
	}
	if !strings.Contains(out, `"time"`) {
		return "the archive does not have the deletion"
	}
	return ""
}

// clock returns the time in Kubernetes, rounded down by up to a second. Backups are stamped there, and the clock of a
// virtual machine, such as kind's on macOS, can differ from this machine's.
func (d *demo) clock(ctx context.Context) (func() time.Time, error) {
	probe := &corev1.ConfigMap{Namespace: namespace, Name: "clock"}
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
	return slices.ContainsFunc(a.Lineages, func(l contents.Lineage) bool {
		return slices.ContainsFunc(l.Stretches, contains) && !slices.ContainsFunc(l.Untimed, contains)
	})
}
