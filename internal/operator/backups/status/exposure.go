package status

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// exposedPrefix begins the one sentence about exposed backups. The manual tells users to look for it.
const exposedPrefix = "Some backups are unencrypted or readable with a retired key: "

// exposure says how long backups remain that today's keys do not protect; "" if there are none.
// Invariant: only a listing without them ends the message, because users delete the retired key when it is gone.
func (v archiveView) exposure() string {
	// A report that was rebuilt from the status, after the Pod of a snapshot was deleted, has no size.
	if r := v.Report; r == nil || r.From.IsZero() || r.Bytes == 0 || r.Exposed.Unknown {
		return v.previousExposure()
	}
	var parts []string
	e := v.Report.Exposed
	switch {
	case !e.Expiring:
	case e.Replaced.IsZero():
		parts = append(parts, "earlier backups, until one retention window after the next restore test passes")
	default:
		until := e.Replaced.Add(jobs.ArchiveWindow(v.Object))
		parts = append(parts, "earlier backups, until they expire after "+timeText(until))
	}
	if e.Backups.Count > 0 {
		parts = append(parts, "EtcdBackup "+groupText(e.Backups)+", until deleted")
	}
	if e.Lineages.Count > 0 {
		parts = append(parts, "lineage "+groupText(e.Lineages)+", whose last state never expires")
	}
	if len(parts) == 0 {
		return ""
	}
	return exposedPrefix + strings.Join(parts, "; ")
}

// previousExposure repeats the sentence in the last status. No decision depends on it.
func (v archiveView) previousExposure() string {
	ready := meta.FindStatusCondition(v.Object.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil {
		return ""
	}
	_, rest, found := strings.Cut(ready.Message, exposedPrefix)
	if !found {
		return ""
	}
	rest, _, _ = strings.Cut(rest, ". ")
	return exposedPrefix + rest
}

func groupText(g report.Group) string {
	if g.Count == 1 {
		return g.First
	}
	return fmt.Sprintf("%s and %d more", g.First, g.Count-1)
}
