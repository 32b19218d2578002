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

func TestRevisionBump_AboveEarlierClusters(t *testing.T) {
	t.Parallel()
	const backup, busy = 5000, 50_000 * 3600 // an hour of very heavy load
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	ahead := revisionBump(backup, RevisionBump, now) + busy
	if again := revisionBump(backup, RevisionBump, now.Add(time.Hour)); again <= ahead {
		t.Errorf("the same backup is raised by %d the second time, but the first cluster got %d ahead", again, ahead)
	}
	if got := revisionBump(backup, ahead+RevisionBump, time.Unix(0, 0)); got <= ahead {
		t.Errorf("with a wrong clock it is raised by %d, but the archive knows a revision that is %d ahead", got, ahead)
	}
}
