package sim

import "testing"

func TestQuorum_CountsNoSeedWithoutTheLatch(t *testing.T) {
	s, err := parseSchedule(`the user creates a cluster from a backup: version=; replicas=3; revision=3
a cluster at rest is damaged while a restore waits for its data: revision=5; until=step HoldVolume + 2s; a member loses its volume=true; pod=demo-0
the latch is deleted`)
	must(err)
	if p := replay(t, s); p.failed() {
		t.Error(p.report())
	}
}
