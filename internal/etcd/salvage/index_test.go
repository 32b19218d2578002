package salvage

import (
	"testing"
	"time"
)

func TestFirstIndex_AboveEarlierClusters(t *testing.T) {
	t.Parallel()
	const backup, busy = 5000, 50_000 * 3600 // an hour of very heavy load
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	reached := firstIndex(backup, now) + busy
	if again := firstIndex(backup, now.Add(time.Hour)); again <= reached {
		t.Errorf("the same backup begins at %d the second time, but the first cluster reached %d", again, reached)
	}
	if got := firstIndex(reached, time.Unix(0, 0)); got <= reached {
		t.Errorf("with a wrong clock it begins at %d, but the data has applied %d", got, reached)
	}
}

// backupRevision is the revision of the data that these tests restore.
const backupRevision = 5000

// restoredRevision is where a cluster begins if its archive knows revisions up to highest.
func restoredRevision(highest int64, now time.Time) int64 {
	return backupRevision + revisionBump(backupRevision, highest-backupRevision+RevisionBump, now)
}

func TestRevisionBump_AboveEarlierClusters(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 3, 31, 0, 0, 0, 0, time.UTC)
	anHourAgo := restoredRevision(backupRevision, now.Add(-time.Hour))
	released := func(at time.Time) int64 { return (at.Unix() - indexEpoch) * 1_000_000 }
	for name, tt := range map[string]struct {
		reached  int64
		archived bool
		clock    time.Time
	}{
		"a busy cluster that left no trace":          {anHourAgo + 19_000*3600, false, now},
		"a cluster that outran the clock":            {anHourAgo + 50_000*3600, true, now},
		"a clock that is behind":                     {anHourAgo, true, time.Unix(0, 0)},
		"an earlier release that left no trace":      {released(now), false, now},
		"an earlier release that was used for years": {released(now.AddDate(2, 0, 0)), true, now.AddDate(2, 0, 0)},
	} {
		highest := int64(backupRevision)
		if tt.archived {
			highest = tt.reached
		}
		if got := restoredRevision(highest, tt.clock); got <= tt.reached {
			t.Errorf("%s: the restore begins at %d, but clients have seen %d", name, got, tt.reached)
		}
	}
}

func TestRevisionBump_Keeps14Digits(t *testing.T) {
	t.Parallel()
	highest := int64(backupRevision)
	for now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC); now.Year() < 2072; now = now.AddDate(0, 0, 1) {
		if highest = restoredRevision(highest, now); highest >= 1e14 {
			t.Fatalf("after daily restores, the one at %s begins at revision %d", now, highest)
		}
	}
}
