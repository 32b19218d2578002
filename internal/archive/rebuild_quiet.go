package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/store"
)

// quietPoll is how often a folder is listed while its archiver may still be running.
const quietPoll = 5 * time.Second

// StillWritten is the error for a folder in which the archiver of another cluster is running.
type StillWritten struct {
	Lineage Lineage
}

func (s *StillWritten) Error() string {
	return fmt.Sprintf("another cluster (ID %x) is still backing up to this folder, as lineage %s. Restoring now would "+
		"create a second copy of it that misses its later writes. The restore starts by itself when that backup stops. "+
		"If you want a copy, restore with from.archive instead of ifEmpty, and give the copy's EtcdArchive another prefix",
		s.Lineage.Cluster, s.Lineage.ID)
}

// IsStillWritten reports whether the error is, or wraps, a StillWritten.
func IsStillWritten(err error) bool {
	_, is := errors.AsType[*StillWritten](err)
	return is
}

// AwaitQuiet returns when no archiver writes to the newest lineage of a folder. That is immediately if the last one
// shut down cleanly, and otherwise when it has been silent for longer than a running one is. If it stores something in
// the meantime, the error is StillWritten. With several candidates it does not wait, because Find refuses them anyway.
func AwaitQuiet(ctx context.Context, storage store.Store) error {
	var before *indexedLineage
	var began time.Time
	for {
		listed := time.Now()
		all, err := readLineages(ctx, storage)
		if err != nil {
			return err
		}
		newest := findCandidates(all)
		if len(newest) != 1 {
			return nil
		}
		l := newest[0]
		if before == nil {
			began, listed = time.Now(), time.Now()
		}
		// The archiver's clock may have been ahead, so one silence between two listings is enough.
		left := min(l.activeUntil().Sub(clock.Now(ctx)), l.longestSilence()-listed.Sub(began))
		if before != nil && l.grewSince(*before) && clock.Now(ctx).Before(l.activeUntil()) {
			return &StillWritten{Lineage: l.Lineage}
		}
		if left <= 0 {
			return nil
		}
		before = &l
		select {
		case <-time.After(min(quietPoll, left)):
		case <-ctx.Done():
			return fmt.Errorf("wait for the previous archiver to stop: %w", ctx.Err())
		}
	}
}

// grewSince reports whether an archiver has stored something, whatever its date.
func (l indexedLineage) grewSince(before indexedLineage) bool {
	return l.activeUntil().After(before.activeUntil()) || l.lastRevision() > before.lastRevision() ||
		len(l.heads) > len(before.heads)
}
