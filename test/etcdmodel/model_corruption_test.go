package etcdmodel_test

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd"
)

func TestModel_CorruptData(t *testing.T) {
	w := newCluster(t, "a", "b", "c")
	w.model.Corrupt("b")
	hashes := map[string]etcd.Hash{}
	for name := range w.volumes {
		h, err := w.client(name).HashKV(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		hashes[name] = h
	}
	if hashes["a"] != hashes["c"] || hashes["a"] == hashes["b"] {
		t.Errorf("got hashes %v, want only b's to differ", hashes)
	}
	w.model.SetAlarms(w.volumes["a"].ClusterID(), etcd.Alarm{MemberID: w.id("b"), Type: etcd.AlarmCorrupt})
	if w.model.Put("a", "value") == nil || w.leader().Compact(t.Context(), 1) == nil {
		t.Error("etcd writes or compacts while the alarm is raised")
	}
	if s := w.model.Start(w.config("c")); s.Running || s.ExitCode != 1 {
		t.Errorf("c starts beside a peer with other data: %+v", s)
	}
	w.model.Stop("b")
	if s := w.model.Start(w.config("c")); !s.Running {
		t.Errorf("c does not start beside a peer with the same data: %+v", s)
	}
}

func TestModel_CorruptAlarmMemberID(t *testing.T) {
	for version, named := range map[string]bool{"3.5.35": false, "3.6.16": true, "3.7.3": true} {
		w := newModelWorld(t)
		w.version = version
		for _, name := range []string{"a", "b", "c"} {
			w.start(name, false, "a", "b", "c")
		}
		w.pass(6 * time.Second)
		w.model.Corrupt("b")
		w.model.FindCorrupt("b")
		w.model.FindCorrupt("b")
		want := etcd.Alarm{Type: etcd.AlarmCorrupt}
		if named {
			want.MemberID = w.id("b")
		}
		if got := w.model.Alarms(w.volumes["a"].ClusterID()); !slices.Equal(got, []etcd.Alarm{want}) {
			t.Errorf("etcd %s raises %v, want %v", version, got, want)
		}
	}
}
