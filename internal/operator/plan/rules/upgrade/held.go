package upgrade

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// ReportHeldUpgrade says when an upgrade that waits for the maintenance window will start, and wakes the operator then.
func ReportHeldUpgrade(w *planner.Planner) {
	c := w.Cluster
	if c.HeldVersion == "" {
		return
	}
	opens, known := c.NextMaintenanceWindow()
	if !known {
		return // the window is reported as invalid
	}
	p := reasons.UpgradeWaiting.With(c.HeldVersion + " starts when the maintenance window opens, at " +
		opens.UTC().Format(time.RFC3339)).About(c.HeldVersion)
	p.Deadline = opens
	w.Report(p)
	w.WakeAfter(opens.Sub(c.Now))
}
