package undo

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

// FormatTime shows a time with its zone, as one word that ParseTime accepts.
func FormatTime(t time.Time) string { return t.Format(time.RFC3339) }

// ParseTime reads a time in the past as people type it. Without a zone, it is in the zone of now.
func ParseTime(text string, now time.Time) (time.Time, error) {
	text = strings.Join(strings.Fields(text), " ")
	if age, is := parseAge(strings.TrimSuffix(strings.ToLower(text), " ago")); is {
		return now.Add(-age), nil
	}
	readings := parseDate(strings.ToUpper(text), now)
	switch {
	case len(readings) == 0:
		return time.Time{}, fmt.Errorf("%q is not a time in your zone. Examples: %s, %q, %s, \"5m ago\"", text,
			FormatTime(now), now.Format("2006-01-02 15:04"), now.Format("15:04"))
	case len(readings) > 1:
		return time.Time{}, fmt.Errorf("%q occurred twice, because the clocks were set back: use %s or %s", text,
			FormatTime(readings[0]), FormatTime(readings[1]))
	case readings[0].After(now):
		return time.Time{}, fmt.Errorf("%s is in the future: it is %s now", FormatTime(readings[0]), FormatTime(now))
	default:
		return readings[0], nil
	}
}

var (
	ageInWords = regexp.MustCompile(`^(\d{1,5}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$`)
	clockOnly  = regexp.MustCompile(`^\d\d?:\d\d(:\d\d)?$`)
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

// parseDate returns the times that a text can mean.
func parseDate(text string, now time.Time) []time.Time {
	if rest, isUTC := strings.CutSuffix(text, " UTC"); isUTC {
		text, now = rest, now.UTC()
	}
	if clockOnly.MatchString(text) {
		text = now.Format(time.DateOnly) + " " + text
	}
	text = strings.Replace(text, "T", " ", 1)
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if wall, err := time.Parse(layout, text); err == nil {
			return inZone(wall, now.Location())
		}
		for _, zone := range []string{"Z07:00", " Z07:00", "Z0700", " Z0700"} {
			if t, err := time.Parse(layout+zone, text); err == nil {
				return []time.Time{t}
			}
		}
	}
	return nil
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
