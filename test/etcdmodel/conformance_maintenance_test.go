package etcdmodel_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/etcd"
)

const (
	conformanceQuota = 16 << 20
	largeValue       = 1 << 20
)

// fillable is a world whose processes have a quota of conformanceQuota.
type fillable interface {
	world
	// overwrite writes a value of largeValue bytes, always to the same key.
	overwrite(name string) error
}

// runMaintenance fills a member's quota with history, and repairs it in the operator's order.
func runMaintenance(t *testing.T, w fillable) {
	s := &scenario{T: t, world: w}
	s.start("a", false, "a")
	s.untilServing("a")
	s.write("kept")
	a := s.client("a")

	written := int64(0)
	s.until("a write is refused for lack of space", func() bool {
		err := w.overwrite("a")
		written += largeValue
		return err != nil && strings.Contains(err.Error(), "database space exceeded")
	})
	most := 100 + 2*written*100/conformanceQuota
	full := s.wantSizes(70, most, 25, most)
	alarms, err := a.Alarms(s.ctx())
	s.wantError(nil, err)
	if diff := cmp.Diff([]etcd.Alarm{{MemberID: full.MemberID, Type: etcd.AlarmNoSpace}}, alarms); diff != "" {
		t.Errorf("alarms (-want +got):\n%s", diff)
	}

	s.wantCompacted(full.Revision-1, false)
	if err := a.Compact(s.ctx(), full.Revision+100); err == nil {
		t.Error("a future revision was compacted")
	}
	s.wantError(nil, a.Compact(s.ctx(), full.Revision))
	s.wantError(nil, a.Compact(s.ctx(), full.Revision))
	s.wantCompacted(full.Revision, true)
	s.wantCompacted(1, true)
	s.until("the compacted space is free", func() bool {
		// bbolt counts pages as free only at the next commit, and writes have stopped. Listing the alarms adds a log
		// entry, which causes a commit.
		if _, err := a.Alarms(s.ctx()); err != nil || w.commit("a") != nil {
			return false
		}
		return s.status("a").DBSizeInUse < conformanceQuota/4
	})
	s.wantSizes(70, most, 1, 25)
	if err := s.put("a", "refused"); err == nil {
		t.Error("a write was accepted while the alarm is raised")
	}

	s.wantError(nil, a.Defragment(s.ctx(), full.DBSize))
	s.wantSizes(1, 25, 1, 25)
	s.wantError(nil, a.Disarm(s.ctx(), alarms[0]))
	s.wantError(nil, a.Disarm(s.ctx(), alarms[0]))
	s.write("accepted again")
	s.checkWrites()
}

// wantSizes checks the database's file size and used size, in percent of the quota. A real server checks its quota
// against the size at its last commit (every 100 ms), so a fast writer overshoots. bbolt keeps a copy of a rewritten
// leaf until the next commit, and a leaf holds several of the large values.
func (s *scenario) wantSizes(fileMin, fileMax, usedMin, usedMax int64) etcd.Status {
	s.Helper()
	status := s.status("a")
	percent := func(n int64) int64 { return n * 100 / conformanceQuota }
	file, used := percent(status.DBSize), percent(status.DBSizeInUse)
	if file < fileMin || file > fileMax || used < usedMin || used > usedMax {
		s.Errorf("the database takes %d %% of the quota and %d %% are used, want %d to %d, and %d to %d",
			file, used, fileMin, fileMax, usedMin, usedMax)
	}
	if status.DBSizeQuota != conformanceQuota && !strings.HasPrefix(status.Version, "3.5.") {
		s.Errorf("the quota is %d, want %d", status.DBSizeQuota, conformanceQuota)
	}
	return status
}

func (s *scenario) wantCompacted(revision int64, want bool) {
	s.Helper()
	got, err := s.client("a").Compacted(s.ctx(), revision)
	s.wantError(nil, err)
	if got != want {
		s.Errorf("compacted up to revision %d: %t, want %t", revision, got, want)
	}
}

func TestModel_QuotaExceeded(t *testing.T) {
	w := newModelWorld(t)
	w.quota = conformanceQuota
	runMaintenance(t, w)
}

func (w *modelWorld) overwrite(name string) error { return w.model.Overwrite(name, largeValue) }
