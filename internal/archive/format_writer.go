package archive

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
)

const (
	// HeadInterval is how often the archiver records in the store that nothing has changed.
	HeadInterval = time.Minute
	// ClockStep is the tolerated clock difference. Skew between nodes and its corrections are expected to be smaller.
	ClockStep = time.Minute
)

// writer is the mark that an archiver leaves when it starts and when it shuts down.
type writer struct {
	At time.Time
	// Silence is the longest time for which the running archiver stores nothing. It is 0 once it has shut down.
	Silence time.Duration
}

// MarkRunning records in a lineage that an archiver has started, which closes a segment at the given interval.
func MarkRunning(ctx context.Context, storage store.Store, interval time.Duration) error {
	return markWriter(ctx, storage, maxSilence(interval))
}

// MarkStopped records in a lineage that its archiver has shut down.
func MarkStopped(ctx context.Context, storage store.Store) error { return markWriter(ctx, storage, 0) }

func markWriter(ctx context.Context, storage store.Store, silence time.Duration) error {
	// Names have milliseconds. Rounding up keeps the mark after everything that was recorded before it.
	w := writer{At: clock.Now(ctx).Add(time.Millisecond), Silence: silence}
	return storage.Create(ctx, w.objectName(), strings.NewReader("writer\n"))
}

// MarkComplete records in a lineage that a revision was the newest until a time.
func MarkComplete(ctx context.Context, storage store.Store, revision int64, until time.Time) error {
	return storage.Create(ctx, logname.Mark(logname.HeadDir, revision, until), strings.NewReader("complete\n"))
}

// MarkSnapshot records in a lineage that a scheduled snapshot of a revision was taken.
func MarkSnapshot(ctx context.Context, storage store.Store, revision int64, at time.Time) error {
	return storage.Create(ctx, logname.Mark(momentDir, revision, at), strings.NewReader("complete\n"))
}

func (w writer) objectName() string {
	return fmt.Sprintf("%s%013d-%d", writerDir, w.At.UnixMilli(), int64(w.Silence/time.Second))
}

func parseWriter(name string) (writer, bool) {
	var ms, seconds int64
	n, err := fmt.Sscanf(strings.TrimPrefix(name, writerDir), "%d-%d", &ms, &seconds)
	w := writer{At: time.UnixMilli(ms).UTC(), Silence: time.Duration(seconds) * time.Second}
	return w, err == nil && n == 2 && w.objectName() == name
}

// maxSilence returns the longest time between two uploads of a healthy archiver: a write just before the next head is
// due stays in its segment for the whole interval. The rest allows for the upload and for clock skew.
func maxSilence(interval time.Duration) time.Duration {
	return HeadInterval + interval + 10*time.Second
}

// activeUntil returns the time until which the lineage's archiver counts as running, unless it stores more.
func (idx LineageIndex) activeUntil() time.Time {
	last := idx.lastWritten()
	if n := len(idx.writers); n > 0 && !idx.writers[n-1].At.Before(last) {
		last = idx.writers[n-1].At
		if idx.writers[n-1].Silence == 0 {
			return time.Time{}
		}
	}
	if n := len(idx.Moments); n > 0 && !idx.Moments[n-1].Time.Before(last.Truncate(time.Millisecond)) {
		return time.Time{} // no archiver runs between scheduled snapshots
	}
	return last.Add(idx.longestSilence())
}

func (idx LineageIndex) longestSilence() time.Duration {
	if n := len(idx.writers); n > 0 && idx.writers[n-1].Silence > 0 {
		return idx.writers[n-1].Silence
	}
	const defaultInterval = 10 * time.Second // archivers up to format 3 left no mark
	return maxSilence(defaultInterval)
}

// supersedesName names the record that an administrator declared a lineage superseded, as it was last written then.
func supersedesName(lineage string, written time.Time) string {
	return fmt.Sprintf("%s%s/%013d", supersedesDir, lineage, written.UnixMilli())
}

// noteSupersedes parses a name built by supersedesName. Other names are ignored.
func (idx *LineageIndex) noteSupersedes(name string) {
	var ms int64
	lineage, at, _ := strings.Cut(strings.TrimPrefix(name, supersedesDir), "/")
	_, err := fmt.Sscanf(at, "%d", &ms)
	written := time.UnixMilli(ms).UTC()
	if err != nil || supersedesName(lineage, written) != name || written.Before(idx.supersedes[lineage]) {
		return
	}
	if idx.supersedes == nil {
		idx.supersedes = map[string]time.Time{}
	}
	idx.supersedes[lineage] = written
}
