package archive

import (
	"fmt"
	"time"
)

// Moment records the newest revision at a point in time. A scheduled snapshot represents all times until the next.
type Moment struct {
	Revision int64
	Time     time.Time // zero when it is not known
}

// String formats the revision and the time so that either can be pasted into a restore.
func (m Moment) String() string {
	if m.Time.IsZero() {
		return fmt.Sprintf("revision %d", m.Revision)
	}
	return fmt.Sprintf("revision %d of %s", m.Revision, timeText(m.Time))
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
