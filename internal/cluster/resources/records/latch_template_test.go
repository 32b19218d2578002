package records

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestLatch_TemplateFormat(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "shop", "demo"
	stored := Latch(c, NewLatch(c, 1, "token-1", 3, "3.6.16"))
	stored.Data["proven-template"] = `{"version":"3.6.16","etcd":{"snapshotCount":500},"storageClassName":"fast"}`
	stored.Data["canaries"] = `{"spec":"1f","members":["demo-2"],"rescued":true,"since":"2026-01-01T00:00:00Z",` +
		`"failure":{"reason":"CrashLoop","message":"etcd keeps crashing"},"failures":2}`
	l, err := ParseLatch(stored)
	if err != nil {
		t.Fatal(err)
	}
	want := state.Canaries{
		Spec: "1f", Members: []string{"demo-2"}, Rescued: true, Since: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		Failure: &v1alpha1.Wait{Reason: "CrashLoop", Message: "etcd keeps crashing"}, Failures: 2,
	}
	if diff := cmp.Diff(want, l.Canaries) + cmp.Diff(stored.Data, Latch(c, l).Data); diff != "" {
		t.Error(diff)
	}
	if s := member.WithTemplate(c, l.Template).Spec; *s.Version != "3.6.16" || *s.Etcd.SnapshotCount != 500 || *s.Storage.StorageClassName != "fast" {
		t.Errorf("the template gives the spec %+v", s)
	}

	stored.Data["canaries"] = `{"spec":"1f","inOutage":true,"since":"2026-01-01T00:00:00Z"}`
	if l, err := ParseLatch(stored); err != nil || !l.Canaries.InOutage || !cmp.Equal(stored.Data, Latch(c, l).Data) {
		t.Errorf("an edit during an outage gives %+v and %v", l.Canaries, err)
	}

	stored.Data["canaries"] = `{"spec":"1f","awaitsNode":true,"attempt":true,"noNodeFor":"2e","since":"2026-01-01T00:00:00Z"}`
	if l, err := ParseLatch(stored); err != nil || l.Canaries.NoNodeFor != "2e" || !cmp.Equal(stored.Data, Latch(c, l).Data) {
		t.Errorf("an attempt to get a node gives %+v and %v", l.Canaries, err)
	}

	stored.Data["proven-template"] = "{"
	if l, err := ParseLatch(stored); err != nil || l.Template != "" || l.Canaries.Spec != "" {
		t.Errorf("an unreadable template gives %+v and %v, want a latch without one", l, err)
	}
}

func TestLatch_RaftFormat(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "shop", "demo"
	stored := Latch(c, NewLatch(c, 1, "token-1", 3, "3.6.16"))
	stored.Data["raft-snapshot"] = `{"voters":"[a b c]","index":7,"count":929,"firstSaved":true,"since":5,"downgraded":true}`
	stored.Data["stale-voters"] = "1a2b3c4d5e6f7081"
	l, err := ParseLatch(stored)
	if err != nil {
		t.Fatal(err)
	}
	want := state.RaftSnapshot{Voters: "[a b c]", Index: 7, Count: 929, FirstSaved: true, Since: 5, Downgraded: true}
	if diff := cmp.Diff(want, l.RaftSnapshot) + cmp.Diff([]uint64{0x1a2b3c4d5e6f7081}, l.StaleVoters) +
		cmp.Diff(stored.Data, Latch(c, l).Data); diff != "" {
		t.Error(diff)
	}

	stored.Data["raft-snapshot"] = `{"firstSaved":true,"index":"x"}`
	if l, err := ParseLatch(stored); err != nil || l.RaftSnapshot != (state.RaftSnapshot{}) {
		t.Errorf("an unreadable record gives %+v and %v, want a latch without one", l, err)
	}
}

func TestLatch_OriginFormat(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "shop", "demo"
	stored := Latch(c, NewLatch(c, 1, "token-1", 3, "3.6.16"))
	if _, written := stored.Data["origin"]; written {
		t.Error("an unknown origin is written")
	}
	stored.Data["origin"] = "any text"
	if l, err := ParseLatch(stored); err != nil || l.Origin != "any text" || !cmp.Equal(stored.Data, Latch(c, l).Data) {
		t.Errorf("the origin is %q (%v), or is not written back", l.Origin, err)
	}
}

func TestLatch_SpreadFormat(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name = "shop", "demo"
	stored := Latch(c, NewLatch(c, 1, "token-1", 3, "3.6.16"))
	if l, err := ParseLatch(stored); err != nil || l.Spread != (state.Spread{}) {
		t.Errorf("a latch without the keys has %+v (%v)", l.Spread, err)
	}
	stored.Data["asked-for-node"], stored.Data["asked-for-node-count"] = "2027-01-05T12:00:00Z free-node", "2"
	stored.Data["moved-apart"], stored.Data["moved-apart-count"] = "2027-01-05T12:05:00Z demo-1 uid relocation", "3"
	l, err := ParseLatch(stored)
	if err != nil || l.Spread.Asks.Count != 2 || l.Spread.Moves.Count != 3 || !cmp.Equal(stored.Data, Latch(c, l).Data) {
		t.Errorf("the record is %+v (%v), or is not written back", l.Spread, err)
	}
	observed := state.Cluster{Latch: &l, Now: l.Spread.Moves.At}
	if got := observed.RecentMove("demo-1"); got != state.ByRelocation || observed.RecentMove("demo-2") != "" {
		t.Errorf("the move of demo-1 is %q", got)
	}
}
