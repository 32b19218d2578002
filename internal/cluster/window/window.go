// Package window computes whether a maintenance window is open and when it opens next. It is pure: the caller passes in
// the time.
package window

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // the operator's image has no time zone database

	"github.com/robfig/cron/v3"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Window is a recurring period of time. The zero value is always open.
type Window struct {
	schedule cron.Schedule
	duration time.Duration
}

// errNever is what a schedule is refused with that names no day of any year, such as 30 February.
var errNever = errors.New("it never occurs: use dates that exist")

// Parse parses a window; nil means always open. now is any time near the present: a schedule with no occurrence in the
// following years is rejected.
func Parse(w *v1alpha1.MaintenanceWindow, now time.Time) (Window, error) {
	if w == nil {
		return Window{}, nil
	}
	schedule, err := Schedule(w.Schedule, w.TimeZone, now)
	if err != nil {
		return Window{}, err
	}
	if w.Duration == nil || w.Duration.Duration <= 0 {
		return Window{}, errors.New("duration is missing: set one, such as 2h")
	}
	return Window{schedule: schedule, duration: w.Duration.Duration}, nil
}

// Schedule parses a recurring schedule, in UTC if no time zone is given. now is the same as for Parse.
func Schedule(text string, timeZone *string, now time.Time) (cron.Schedule, error) {
	zone := ptr.Deref(timeZone, "UTC")
	if _, err := time.LoadLocation(zone); err != nil {
		return nil, fmt.Errorf("timeZone %q is not in the IANA time zone database: use a name such as Europe/Berlin", zone)
	}
	schedule, err := cron.ParseStandard("CRON_TZ=" + zone + " " + SundayAsZero(text))
	if err == nil && schedule.Next(now).IsZero() {
		err = errNever
	}
	if err != nil {
		return nil, fmt.Errorf("schedule %q: %w", text, err)
	}
	return schedule, nil
}

// untilSeven matches a day of the week that is 7, or a range up to 7 with an optional step.
var untilSeven = regexp.MustCompile(`^(?:([0-7])-)?7(?:/([1-7]))?$`)

// SundayAsZero rewrites the day of the week 7, which crontab accepts for Sunday. Neither the parser nor a CronJob
// does. Any other schedule is returned as it is.
func SundayAsZero(schedule string) string {
	fields := strings.Fields(schedule)
	if len(fields) != 5 || !strings.Contains(fields[4], "7") {
		return schedule
	}
	var days []string
	for item := range strings.SplitSeq(fields[4], ",") {
		match := untilSeven.FindStringSubmatch(item)
		if match == nil {
			days = append(days, item)
			continue
		}
		first, step := cmp.Or(match[1], "7")[0]-'0', cmp.Or(match[2], "1")[0]-'0'
		for day := first; day <= 7; day += step {
			days = append(days, strconv.Itoa(int(day%7)))
		}
	}
	return strings.Join(fields[:4], " ") + " " + strings.Join(days, ",")
}

// Opens returns when the window opens. If it is open, the result is now or earlier.
func (w Window) Opens(now time.Time) time.Time {
	if w.schedule == nil {
		return now
	}
	// The first opening whose window has not closed yet.
	return w.schedule.Next(now.Add(-w.duration))
}
