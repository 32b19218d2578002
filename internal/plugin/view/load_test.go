package view_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

// calm gives each member the same light load, during which it commits ten entries.
func calm(k *view.Known) *view.Known {
	for i := range k.Answers {
		a := &k.Answers[i]
		a.Load = &view.Load{Requests: 10, Writes: 10, Written: 1e5, Fsync: 0.002, OpenFiles: 40, FileLimit: 1024}
		a.Committed, a.Applied, a.Progress = 1010, 1010, view.Progress{Committed: 1000, Applied: 1000, Unanswered: true}
	}
	return k
}

func TestBusy_NamesTheCause(t *testing.T) {
	stop := func(a *view.Answer, unanswered bool) {
		a.Load, a.Committed = &view.Load{}, 900
		a.Progress = view.Progress{Committed: 900, Applied: 900, Unanswered: unanswered}
	}
	for name, row := range map[string]struct {
		change    func([]view.Answer)
		busy, fix string
	}{
		"a member catches up": {change: func(a []view.Answer) { a[0].Load.Writes, a[0].Progress.Applied = 900, 100 }},
		"clients delete much": {func(a []view.Answer) { a[0].Load.Writes, a[0].Load.Deletes = 900, 890 }, "900 writes/s", ""},
		"leases expire": {func(a []view.Answer) {
			a[0].Load.Writes, a[0].Load.Deletes, a[1].Load.Expiries = 900, 890, 445
		}, "expire together: 445/s", "many-leases"},
		"logins are spread over the members": {func(a []view.Answer) {
			for i := range a {
				a[i].Load.Calls = map[string]float64{"Authenticate": 2}
			}
		}, "6.0 password logins/s for 24 other", "a-login"},
		"few descriptors are left": {func(a []view.Answer) { a[1].Load.OpenFiles = 800 }, "demo-1 has 800", "connections"},
		"a disk hangs":             {func(a []view.Answer) { stop(&a[2], true) }, "demo-2 has a hung", "volume"},
		"a member is isolated":     {change: func(a []view.Answer) { stop(&a[2], false) }},
		"an idle cluster gets a write between two members' readings": {change: func(a []view.Answer) {
			a[2].Load, a[2].Committed = &view.Load{}, 1000
		}},
	} {
		t.Run(name, func(t *testing.T) {
			k := calm(viewtest.World())
			row.change(k.Answers)
			c := view.Build(*k).Clusters[0]
			only := func(list []string, want string) bool {
				return len(list) == min(1, len(want)) && strings.Contains(strings.Join(list, ""), want)
			}
			if !only(c.Busy, row.busy) || !only(c.Fixes, row.fix) {
				t.Errorf("busy %q with the fixes %q, want only %q and %q", c.Busy, c.Fixes, row.busy, row.fix)
			}
			if strings.Contains(c.Advice, c.TopCommand()) != (row.busy != "") {
				t.Errorf("the advice is %q", c.Advice)
			}
		})
	}
}

func TestLoad_ArchiverIsNoClient(t *testing.T) {
	k := calm(viewtest.In("archived")) // one of its two archives works
	for i := range 2 {
		l := k.Answers[i].Load
		l.Watchers, l.Events, l.Sent, l.WatchRequests = 1, 10, 100400, float64(i)
	}
	members := view.Build(*k).Clusters[0].Members
	if l := members[1].Load; l.Watchers != 0 || l.Events != 0 || l.Sent != 0 {
		t.Errorf("the archiver's member has the load %+v", l)
	}
	if l := members[0].Load; l.Watchers != 1 || l.Sent != 100400 {
		t.Errorf("a client's watch is not counted: %+v", l)
	}
}

func TestMember_UnhealthyAndAvoided(t *testing.T) {
	k := viewtest.In("node-away")
	k.Clusters[0].Status.Members[1].Slow = &v1alpha1.SlowStatus{Message: new("its disk hangs"), Avoided: new(true)}
	text := view.Build(*k).Clusters[0].Text(viewtest.Now, 0)
	for _, want := range []string{"2 of 3 healthy", "Unhealthy, avoided", "is not ready; its disk hangs"} {
		if !strings.Contains(text, want) {
			t.Errorf("the status lacks %q:\n%s", want, text)
		}
	}
}

func TestCluster_SharedSlowdownIsSaidOnce(t *testing.T) {
	const detail = "kept clients waiting"
	k := viewtest.In("serving")
	status := &k.Clusters[0].Status
	for i := range status.Members {
		status.Members[i].Slow = &v1alpha1.SlowStatus{Message: new(detail)}
	}
	status.Waits = []v1alpha1.Wait{{Reason: v1alpha1.ReasonMemberSlow, Message: "the whole cluster " + detail}}
	text := view.Build(*k).Clusters[0].Text(viewtest.Now, 0)
	if strings.Count(text, detail) != 1 || strings.Contains(text, "nothing to do") {
		t.Error(text)
	}
}

func TestFold_LongAdvice(t *testing.T) {
	const command = "kubectl quorate replace a-cluster-with-a-long-name a-cluster-with-a-long-name-1 -n shop"
	want := []string{"Its disk is slow.", "Check its node, or run", command, "Then wait for it.", ""}
	for _, width := range []int{0, 40, 400} {
		text := view.Fold("", "Its disk is slow. Check its node, or run "+command+". Then wait for it.", viewtest.Now, width)
		if !slices.Equal(strings.Split(text, "\n"), want) {
			t.Errorf("at width %d:\n%s", width, text)
		}
	}
}

func TestBusy_NotWhileLookingForALeader(t *testing.T) {
	for _, leaderless := range []bool{false, true} {
		k := calm(viewtest.World())
		k.Answers[2].HandshakeLate, k.Answers[2].Leaderless = true, leaderless
		if busy := view.Build(*k).Clusters[0].Busy; (len(busy) == 0) != leaderless {
			t.Errorf("a late handshake without a leader (%t) gives %q", leaderless, busy)
		}
	}
}
