package times

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // the machine may have none
)

func TestParse(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, berlin)
	for text, want := range map[string]string{
		"2026-11-30T10:00:00Z":      "2026-11-30T10:00:00Z",
		"2026-11-30t10:00:00.5z":    "2026-11-30T10:00:00.5Z",
		"2026-11-30T10:00:00+02:00": "2026-11-30T08:00:00Z",
		"2026-11-30 10:00:00 +0200": "2026-11-30T08:00:00Z",
		"2026-11-30 10:00Z":         "2026-11-30T10:00:00Z",
		"2026-11-30 10:00 UTC":      "2026-11-30T10:00:00Z",
		"2026-11-30  10:00":         "2026-11-30T09:00:00Z",
		"2026-07-01T10:00":          "2026-07-01T08:00:00Z",
		"2026-11-30":                "2026-11-29T23:00:00Z",
		"9:30":                      "2026-12-01T08:30:00Z",
		"10:59:30 utc":              "2026-12-01T10:59:30Z",
		"2026-11-30 10:00:55+00:00": "2026-11-30T10:00:55Z",
		"2026-11-30T10:00+0100":     "2026-11-30T09:00:00Z",
		"11:30 CET":                 "2026-12-01T10:30:00Z",
		"2026-10-25 02:30:10 CEST":  "2026-10-25T00:30:10Z",
		"13:00 +03":                 "2026-12-01T10:00:00Z",
		"0:30 +14":                  "2026-12-01T10:30:00Z",
		"10:00Z":                    "2026-12-01T10:00:00Z",
		"11:30 CEST":                "not a time",
		"5m ago":                    "2026-12-01T10:55:00Z",
		"1h30m":                     "2026-12-01T09:30:00Z",
		"5 minutes ago":             "2026-12-01T10:55:00Z",
		"2d ago":                    "2026-11-29T11:00:00Z",
		Format(now):                 "2026-12-01T11:00:00Z",
		"12:01":                     "in the future",
		"2026-10-25 02:30":          "use 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00",
		"2026-03-29 02:30":          "not a time",
		"2026-11-30 10:00 CST":      "not a time",
		"-5m":                       "not a time",
		"4711":                      "not a time",
		"":                          "not a time",
	} {
		at, err := Parse(text, now)
		got := at.UTC().Format(time.RFC3339Nano)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && got != want {
			t.Errorf("%q: got %s and %v, want %s", text, got, err, want)
		}
	}
}
