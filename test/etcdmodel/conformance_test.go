package etcdmodel_test

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/verdict"
)

// world runs etcd processes that are named a, b, c...: the Model or real ones. The same scenario runs in both, so that
// what the Model lets happen is what etcd does.
type world interface {
	// during sets the test that fails if a process or client cannot be created.
	during(t *testing.T)
	now() time.Time
	token() string
	peerURL(name string) string
	clientURL(name string) string
	// use selects the minor version for processes that start from now on.
	use(minor string)
	// start starts a process with --initial-cluster made of the names, on the volume that it had before.
	start(name string, existing bool, initial ...string)
	kill(name string)
	wipe(name string)
	// exited returns the process's exit code and log.
	exited(name string) (code int, message string, exited bool)
	client(name string) etcd.Client
	// activePeers returns the peers that the leader receives messages from.
	activePeers(leader string, id uint64) (map[uint64]bool, error)
	put(name, value string) error
	// lost returns the acknowledged writes that a linearizable read at the member does not find.
	lost(name string) ([]string, error)
	// wait lets 100 ms pass.
	wait()
	// commit makes a member flush its database: a kill loses the last 100 ms of writes to it.
	commit(name string) error
}

// scenario is a cluster that goes through what an operator does to it.
type scenario struct {
	*testing.T
	world
}

// steps run in this order. Each starts from the state that the previous one left.
var steps = []struct {
	name string
	do   func(*scenario)
}{
	{"three members bootstrap, and refuse a change for the first 5 s", (*scenario).changeTooEarly},
	{"only the leader can transfer leadership", (*scenario).moveLeader},
	{"all members hash the same data, and the leader hears from them", (*scenario).agree},
	{"a learner's ID derives from the second it was added", (*scenario).addLearner},
	{"a second learner, a used peer URL and an unready learner are refused", (*scenario).refuseChanges},
	{"a joiner whose list is short exits", (*scenario).joinWithShortList},
	{"a member whose list has a wrong or missing entry exits", (*scenario).startWithWrongList},
	{"a learner answers for its status only", (*scenario).startLearner},
	{"a learner in sync is promoted once", (*scenario).promote},
	{"a sealed member restarts on its log", (*scenario).restartSealed},
	{"a sealed member does not start without its log", (*scenario).startSealedWiped},
	{"a dead member is removed once", (*scenario).removeDead},
	{"a running member exits cleanly when removed", (*scenario).removeRunning},
	{"with one of three down only the dead member can be removed, and nothing added", (*scenario).oneOfThreeDown},
	{"a removed member that comes back exits", (*scenario).startRemoved},
	{"a new member takes over the peer URL of a removed one", (*scenario).refill},
	{"a member that started once does not bootstrap again", (*scenario).bootstrapAgain},
	{"a member that lost its log is given its old ID and crashes under the old leader", (*scenario).amnesia},
	{"without a quorum a member that ran answers, and one that starts does not", (*scenario).loseQuorum},
	{"one of two is removed, but not the last member", (*scenario).shrinkToOne},
	{"no acknowledged write is lost", (*scenario).checkWrites},
}

func runScenario(t *testing.T, newWorld func(*testing.T) world) {
	w := newWorld(t)
	for _, step := range steps {
		if !t.Run(step.name, func(t *testing.T) {
			w.during(t)
			step.do(&scenario{T: t, world: w})
		}) {
			t.Fatal("the scenario cannot continue")
		}
	}
}

// bootstrap starts three members, whose IDs are predicted.
func (s *scenario) bootstrap() {
	names := []string{"a", "b", "c"}
	for _, name := range names {
		s.start(name, false, names...)
	}
	s.untilServing("a", "b", "c")

	want := map[uint64]string{}
	ids := []uint64(nil)
	for _, name := range names {
		id := etcdid.BootstrapMemberID(s.peerURL(name), s.token())
		want[id], ids = name, append(ids, id)
	}
	for _, name := range names {
		if got := s.status(name); got.ClusterID != etcdid.BootstrapClusterID(ids) || want[got.MemberID] != name {
			s.Errorf("%s is member %x of cluster %x, want one of %x in %x", name, got.MemberID, got.ClusterID, want,
				etcdid.BootstrapClusterID(ids))
		}
	}
	s.wantMembers("a voter", "b voter", "c voter")
	s.wantError(nil, s.client("a").Read(s.ctx()))
	alarms, err := s.client("a").Alarms(s.ctx())
	if s.wantError(nil, err); len(alarms) != 0 {
		s.Errorf("got alarms %v", alarms)
	}
}

// changeTooEarly retries with a new cluster if a slow machine used up the 5 s.
func (s *scenario) changeTooEarly() {
	for range 10 {
		started := s.now()
		s.bootstrap()
		_, added := s.leader().AddLearner(s.ctx(), s.peerURL("d"))
		removed := s.leader().Remove(s.ctx(), s.id(s.follower()))
		if s.now().Sub(started) < 5*time.Second {
			s.wantError(etcd.ErrLater, added)
			s.wantError(etcd.ErrLater, removed)
			return
		}
		for _, name := range []string{"a", "b", "c"} {
			s.kill(name)
			s.wipe(name)
		}
	}
	s.Fatal("no cluster answered within 5 s of its start")
}

func (s *scenario) moveLeader() {
	from, to := s.untilLeader(), s.follower()
	s.wantError(etcd.ErrNotLeader, s.client(to).MoveLeader(s.ctx(), s.id(to)))
	s.wantError(nil, s.client(from).MoveLeader(s.ctx(), s.id(to)))
	s.until("all follow the new leader", func() bool {
		return s.status("a").Leader == s.id(to) && s.status("b").Leader == s.id(to) && s.status("c").Leader == s.id(to)
	})
	s.write("after the leadership moved")
}

func (s *scenario) addLearner() {
	id, before, after := s.mustAdd("d")
	possible := []uint64(nil)
	for second := before.Unix(); second <= after.Unix(); second++ {
		possible = append(possible, etcdid.BootstrapMemberID(s.peerURL("d"), strconv.FormatInt(second, 10)))
	}
	if !slices.Contains(possible, id) {
		s.Errorf("the learner is member %x, want one of %x", id, possible)
	}
	s.wantMembers("a voter", "b voter", "c voter", "d unstarted learner")
}

func (s *scenario) refuseChanges() {
	c := s.leader()
	_, err := c.AddLearner(s.ctx(), s.peerURL("e"))
	s.wantError(etcd.ErrTooManyLearners, err)
	_, err = c.AddLearner(s.ctx(), s.peerURL("d"))
	s.wantError(etcd.ErrExists, err)
	s.wantError(etcd.ErrLater, c.Promote(s.ctx(), s.id("d")))
	s.wantError(etcd.ErrNotLearner, c.Promote(s.ctx(), s.id("a")))
	s.wantError(etcd.ErrNotFound, c.Promote(s.ctx(), 4711))
	s.wantError(etcd.ErrNotFound, c.Remove(s.ctx(), 4711))
}

func (s *scenario) joinWithShortList() {
	s.start("d", true, "a", "b", "d")
	s.wantExit("d", []int{1}, "member count is unequal")
}

func (s *scenario) startLearner() {
	s.join("d", "a", "b", "c", "d")
	if got := s.status("d"); !got.Learner || got.MemberID != s.id("d") {
		s.Errorf("d answers with %+v, want learner %x", got, s.id("d"))
	}
	if _, err := s.client("d").Members(s.ctx()); err == nil || !strings.Contains(err.Error(), "not supported for learner") {
		s.Errorf("a learner that is asked for the members: got error %v, want a refusal", err)
	}
	if s.leader().MoveLeader(s.ctx(), s.id("d")) == nil {
		s.Error("leadership was transferred to a learner")
	}
	s.wantMembers("a voter", "b voter", "c voter", "d learner")
}

func (s *scenario) promote() {
	s.promoteMember("d")
	s.wantError(etcd.ErrNotLearner, s.leader().Promote(s.ctx(), s.id("d")))
	s.wantMembers("a voter", "b voter", "c voter", "d voter")
}

func (s *scenario) restartSealed() {
	for _, name := range []string{s.untilLeader(), "d"} {
		id := s.status(name).MemberID
		s.kill(name)
		s.untilLeader(name)
		s.write("while a member is down")
		s.start(name, true, name)
		s.untilServing(name)
		if got := s.status(name).MemberID; got != id {
			s.Errorf("%s restarted as member %x, was %x", name, got, id)
		}
	}
}

func (s *scenario) startSealedWiped() {
	s.kill("d")
	s.wipe("d")
	s.start("d", true, "d")
	s.wantExit("d", []int{1}, "cannot fetch cluster info")
}

func (s *scenario) removeDead() {
	s.untilLeader("d")
	id := s.id("d")
	s.mustRemove("d")
	s.wantError(etcd.ErrNotFound, s.leader().Remove(s.ctx(), id))
	s.wantError(etcd.ErrNotFound, s.leader().Promote(s.ctx(), id))
	s.wantMembers("a voter", "b voter", "c voter")
}

func (s *scenario) checkWrites() {
	lost := answer(s, "the writes are read", func() ([]string, error) { return s.lost(s.untilLeader()) })
	if len(lost) != 0 {
		verdict.ReportBroken(s, "lost the acknowledged writes %q", lost)
	}
}

// patience is a timeout that only a bug can reach, even on a busy machine.
const patience = 3 * time.Minute

// until waits for the condition.
func (s *scenario) until(what string, condition func() bool) {
	s.Helper()
	for end := s.now().Add(patience); !condition(); s.wait() {
		if s.now().After(end) {
			verdict.TimedOut(s, "not within %s: %s", patience, what)
		}
	}
}

// answer retries a request until it succeeds: a brief election is not a difference between the Model and etcd.
func answer[T any](s *scenario, what string, ask func() (T, error)) T {
	s.Helper()
	got, err := ask()
	for end := s.now().Add(patience); err != nil; got, err = ask() {
		if s.now().After(end) {
			verdict.TimedOut(s, "%s: %v", what, err)
		}
		s.wait()
	}
	return got
}

func (s *scenario) ctx() context.Context { return context.Background() }
