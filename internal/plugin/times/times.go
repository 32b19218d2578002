// Package times reads times as people type them. Every command of the plugin uses it, and accepts what any prints.
package times

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

// Format shows a time with its zone, as one word that Parse accepts.
func Format(t time.Time) string { return t.Format(time.RFC3339) }

// Parse reads a time in the past as people type it. Without a zone, it is in the zone of now.
func Parse(text string, now time.Time) (time.Time, error) {
	text = strings.Join(strings.Fields(text), " ")
	if age, is := parseAge(strings.TrimSuffix(strings.ToLower(text), " ago")); is {
		return now.Add(-age), nil
	}
	readings := parseDate(strings.ToUpper(text), now)
	switch {
	case len(readings) == 0:
		return time.Time{}, fmt.Errorf("%q is not a time in your zone. Examples: %s, %q, %s, \"5m ago\"", text,
			Format(now), now.Format("2006-01-02 15:04"), now.Format("15:04"))
	case len(readings) > 1:
		return time.Time{}, fmt.Errorf("%q occurred twice, because the clocks were set back: use %s or %s", text,
			Format(readings[0]), Format(readings[1]))
	case readings[0].After(now):
		return time.Time{}, fmt.Errorf("%s is in the future: it is %s now", Format(readings[0]), Format(now))
	default:
		return readings[0], nil
	}
}

var (
	ageInWords = regexp.MustCompile(`^(\d{1,5}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$`)
	zoneName   = regexp.MustCompile(`^(.*\d) ([A-Z]{3,5})$`)
)

func parseAge(text string) (time.Duration, bool) {
	if age, err := time.ParseDuration(text); err == nil {
		return age, age > 0
	}
	words := ageInWords.FindStringSubmatch(text)
	if words == nil {
		return 0, false
	}
	n, err := strconv.Atoi(words[1])
	unit := map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': day}[words[2][0]]
	return time.Duration(n) * unit, err == nil
}

// parseDate returns the times that a text can mean. Zone abbreviations are ambiguous, so it knows only UTC and the
// reader's own.
func parseDate(text string, now time.Time) []time.Time {
	named := zoneName.FindStringSubmatch(text)
	switch {
	case named == nil:
		return parseNumbers(text, now)
	case named[2] == "UTC":
		return parseNumbers(named[1], now.UTC())
	default:
		return slices.DeleteFunc(parseNumbers(named[1], now), func(t time.Time) bool {
			return !strings.EqualFold(t.Format("MST"), named[2])
		})
	}
}

// parseNumbers is parseDate for a text whose zone is an offset or absent.
func parseNumbers(text string, now time.Time) []time.Time {
	const clockAlone = "15:04"
	text = strings.Replace(text, "T", " ", 1)
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04", time.DateOnly, time.TimeOnly, clockAlone} {
		if wall, err := time.Parse(layout, text); err == nil {
			return inZone(dated(wall, now), now.Location())
		}
		for _, zone := range []string{"Z07:00", " Z07:00", "Z0700", " Z0700", "Z07", " Z07"} {
			if t, err := time.Parse(layout+zone, text); err == nil {
				_, offset := t.Zone()
				return []time.Time{dated(t, now.In(time.FixedZone("", offset)))}
			}
		}
	}
	return nil
}

// dated gives a time of day the date of today.
func dated(t, today time.Time) time.Time {
	if t.Year() != 0 {
		return t
	}
	return time.Date(today.Year(), today.Month(), today.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(),
		t.Location())
}

// inZone returns the times at which a zone's clocks showed a reading. Daylight saving time skips some, and repeats
// others.
func inZone(wall time.Time, zone *time.Location) []time.Time {
	var times []time.Time
	for _, near := range []time.Time{wall.Add(-day), wall.Add(day)} {
		_, offset := near.In(zone).Zone()
		t := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		if _, actual := t.Zone(); actual == offset && !slices.ContainsFunc(times, t.Equal) {
			times = append(times, t)
		}
	}
	return times
}
