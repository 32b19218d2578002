package sim

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func (w *advised) raftIndex() uint64 {
	c, err := w.clientOf(w.pod("demo-0"))
	must(err)
	status, err := c.Status(w.t.Context())
	must(err)
	return status.Applied
}

func TestRaftSnapshots_LateMember(t *testing.T) {
	for name, row := range map[string]struct {
		count       int64
		mostEntries uint64
	}{
		"entries reach a small count": {929, 4000},
		"a large count costs no more": {1_000_000, 100},
	} {
		t.Run(name, func(t *testing.T) {
			w := emptyWorld(t, 5)
			w.unschedulableIf(func(p *corev1.Pod) bool { return p.Name == "demo-2" })
			w.apply(3, snapshotCount(row.count))
			w.steps(10)
			w.obstacles.scheduler = nil
			w.rest()
			scale(w.world, 5)
			w.mustReach("a learner is promoted", func() bool { voters, _ := standing(w.truth().members); return voters == 4 })
			w.killTwice("demo-0")
			w.rest()
			if got := w.raftIndex(); got > row.mostEntries {
				t.Errorf("the log has %d entries, want at most %d", got, row.mostEntries)
			}
		})
	}
}

func TestRaftSnapshots_UpgradeWithALargeCount(t *testing.T) {
	w := atRestWith(t, 1, release("3.5.35"), snapshotCount(1_000_000))
	replayTriggers["an upgrade from 3.5"](w.world)
	w.killTwice("demo-0")
	w.rest()
	if count := argument(w.pod("demo-0"), "--snapshot-count="); count != "1000000" || w.raftIndex() > 11_000 {
		t.Errorf("the count is %s, and the log has %d entries", count, w.raftIndex())
	}
}

func TestRaftSnapshots_NotRepeatedByANewOperator(t *testing.T) {
	w := atRestWith(t, 3)
	before := w.raftIndex()
	w.restart(0)
	if w.wait(time.Minute); w.raftIndex() != before {
		t.Errorf("the log grew from %d to %d entries", before, w.raftIndex())
	}
}

func TestRaftSnapshots_HeldCountFallsLater(t *testing.T) {
	w := atRestWith(t, 1)
	replayTriggers["an outage that lowers the snapshot count"](w.world)
	held := argument(w.pod("demo-0"), "--snapshot-count=")
	w.rest()
	if later := argument(w.pod("demo-0"), "--snapshot-count="); held == "100" || later != "100" {
		t.Errorf("the count was %s and then %s, want the former one and then 100", held, later)
	}
}

// withStaleVoters has three members, of which demo-2 is a replacement that the named ones have forgotten.
func withStaleVoters(t *testing.T, leader string, stale []string, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, 3, edits...)
	w.replace("demo-2")
	w.rest()
	w.makeLeader(leader)
	for _, name := range stale {
		w.etcd.ForgetChanges(string(w.pod(name).UID))
	}
	w.restart(0)
	return w
}

func TestStaleVoters_NamedAndReplaced(t *testing.T) {
	for role, leader := range map[string]string{"as the leader": "demo-0", "as a follower": "demo-2"} {
		t.Run(role, func(t *testing.T) {
			w := withStaleVoters(t, leader, []string{"demo-0"})
			w.statuses = &strings.Builder{}
			w.awaitKept(pvcOf(w.pod("demo-0")))
			if said := w.statuses.String(); !strings.Contains(said, reasons.StaleVoters.Reason) || strings.Contains(said, "hung") {
				t.Errorf("the statuses must name the stale voters, and no hung disk:\n%s", said)
			}
		})
	}
}

func TestAdvice_StaleVotersWithoutAVolumeToKeep(t *testing.T) {
	w := withStaleVoters(t, "demo-0", []string{"demo-0"}, inMemory)
	w.steps(5)
	w.restart(0) // as a follower of demo-1, it has no symptom
	w.follow(advice.Follows(t, reasons.ReplaceStaleMember), w.replaceAs)
}

func TestStaleVoters_AMajorityIsLeftAlone(t *testing.T) {
	w := withStaleVoters(t, "demo-0", []string{"demo-0", "demo-1"})
	before := w.pod("demo-0").UID + w.pod("demo-1").UID + w.pod("demo-2").UID
	w.wait(10 * time.Minute)
	if first := w.cluster().Status.Waits[0]; first.Reason != reasons.StaleVoters.Reason || !reasons.Due(first) {
		t.Errorf("the status does not ask for action first:\n%s", describeStatus(w.cluster()))
	}
	if w.pod("demo-0").UID+w.pod("demo-1").UID+w.pod("demo-2").UID != before || !w.selects("demo-client", w.pod("demo-0")) {
		t.Error("a member was stopped, or the only majority lost its clients")
	}
}
