package memory

import "testing"

func TestPerCluster_IgnoresChangeAfterForget(t *testing.T) {
	var p PerCluster[int]
	p.Keep("ns/here", 1)
	p.Keep("ns/gone", 1)
	p.Forget("ns/gone")
	for _, cluster := range []string{"ns/here", "ns/gone"} {
		p.Change(cluster, func(was int) int { return was + 1 })
	}
	if here, gone := p.Of("ns/here"), p.Of("ns/gone"); here != 2 || gone != 0 || len(p.values) != 1 {
		t.Errorf("got %d, %d (%d clusters), want 2, 0 (1 cluster)", here, gone, len(p.values))
	}
}
