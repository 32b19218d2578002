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
	readings := parseDate(normalize(strings.ToUpper(text), now), now)
	switch {
	case len(readings) == 0:
		return time.Time{}, fmt.Errorf("%q is not a time in a known format and zone. Examples: %s, %q, %s, "+
			`"yesterday 14:00", "5m ago", @%d`, text,
			Format(now), now.Format("2006-01-02 15:04"), now.Format("15:04"), now.Unix())
	case len(readings) > 1:
		return time.Time{}, fmt.Errorf("%q occurred twice, because the clocks were set back: use %s or %s", text,
			Format(readings[0]), Format(readings[1]))
	case readings[0].After(now):
		return time.Time{}, fmt.Errorf("%s is in the future: it is %s now. For an earlier day, add the date or "+
			`"yesterday"`, Format(readings[0]), Format(now))
	default:
		return readings[0], nil
	}
}

var (
	ageInWords = regexp.MustCompile(`^(\d{1,5}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?)$`)
	zoneName   = regexp.MustCompile(`^(.*\d) ([A-Z]{3,5})$`)
	twelveHour = regexp.MustCompile(`(?:^| )(0?[1-9]|1[0-2])((?::\d\d){1,2}) ?([AP])M\b`)
	// dateOutput is what date prints: Mon Jan 2 15:04:05 MST 2006.
	dateOutput = regexp.MustCompile(`^[A-Z]{3} ([A-Z]{3} \d\d?) (.+) (\d{4})$`)
	// unixTime needs the @ of date -d, because revisions have ten digits too after a restore.
	unixTime = regexp.MustCompile(`^@\d{1,10}$`)
)

// normalize rewrites other spellings as numbers that parseDate reads.
func normalize(text string, now time.Time) string {
	if unixTime.MatchString(text) {
		seconds, _ := strconv.ParseInt(text[1:], 10, 64) // it has only digits
		return Format(time.Unix(seconds, 0).UTC())
	}
	if m := twelveHour.FindStringSubmatch(text); m != nil {
		hour, _ := strconv.Atoi(m[1]) // as above
		if hour %= 12; m[3] == "P" {
			hour += 12
		}
		text = strings.Replace(text, strings.TrimSpace(m[0]), fmt.Sprintf("%02d%s", hour, m[2]), 1)
	}
	if m := dateOutput.FindStringSubmatch(text); m != nil {
		if date, err := time.Parse("Jan 2 2006", m[1]+" "+m[3]); err == nil {
			return date.Format(time.DateOnly) + " " + m[2]
		}
	}
	return strings.NewReplacer("TODAY ", "", "YESTERDAY ", now.AddDate(0, 0, -1).Format(time.DateOnly)+" ").Replace(text)
}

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
	case named[2] == "UTC" || named[2] == "GMT":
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
