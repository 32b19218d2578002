package sim

import (
	"fmt"
	"regexp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// editWindow has the user set a daily maintenance window that begins at this time.
func (w *world) editWindow(opens time.Time, lasts time.Duration) {
	schedule := fmt.Sprintf("%d %d * * *", opens.Minute(), opens.Hour())
	w.editSpec(fmt.Sprintf("maintenance window %q of %s", schedule, lasts), func(s *v1alpha1.EtcdClusterSpec) {
		if s.Maintenance == nil {
			s.Maintenance = &v1alpha1.MaintenanceSpec{}
		}
		s.Maintenance.Window = &v1alpha1.MaintenanceWindow{Schedule: schedule, Duration: &metav1.Duration{Duration: lasts}}
	})
}

// fragment has a client delete most of its data while the window is closed.
func (w *world) fragment(minutes int) {
	w.editWindow(w.now.Add(time.Duration(minutes+1)*time.Minute), time.Hour)
	w.fill(gib)
	w.freeSpace()
}

// windowOpen reports whether the spec permits non-urgent maintenance now: it has no window, or an open one.
func (w *world) windowOpen() bool {
	c := w.cluster()
	if c == nil || c.Spec.Maintenance == nil || c.Spec.Maintenance.Window == nil {
		return true
	}
	var minute, hour int
	_, err := fmt.Sscanf(c.Spec.Maintenance.Window.Schedule, "%d %d * * *", &minute, &hour)
	must(err) // editWindow wrote it
	const day = 24 * time.Hour
	opens := time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute
	since := (w.now.Sub(w.now.Truncate(day)) - opens + day) % day
	return since < c.Spec.Maintenance.Window.Duration.Duration
}

// checkWindow checks a defragmentation that begins although no alarm asks for it.
func (w *world) checkWindow(member uint64) {
	if !w.windowOpen() {
		w.fail("member %x is defragmented while the maintenance window is closed", member)
	}
	if c := w.cluster(); c != nil && c.Spec.Maintenance != nil && c.Spec.Maintenance.Window != nil {
		w.seen.faults[inWindow]++
	}
}

const inWindow = "a member is defragmented in a maintenance window"

var windowOpensAt = regexp.MustCompile(`maintenance window opens, at (\S+Z)`)

// awaitWindow advances time to the opening of the window that the status is waiting for.
func (w *world) awaitWindow(status string) bool {
	match := windowOpensAt.FindStringSubmatch(status)
	if match == nil {
		return false
	}
	opens, err := time.Parse(time.RFC3339, match[1])
	must(err)
	if !opens.After(w.now) {
		return false
	}
	w.sleepUntil(opens)
	return true
}
