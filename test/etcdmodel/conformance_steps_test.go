package etcdmodel_test

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/etcd"
)

func (s *scenario) removeRunning() {
	s.mustAdd("e")
	s.join("e", "a", "b", "c", "e")
	s.wantError(nil, s.leader().Remove(s.ctx(), s.id("e")))
	s.wantExit("e", []int{0}, "permanently removed")
}

// oneOfThreeDown relies on the previous step: connections are old, so only the dead member causes refusals.
func (s *scenario) oneOfThreeDown() {
	if s.untilLeader() == "c" {
		s.wantError(nil, s.client("c").MoveLeader(s.ctx(), s.id("a")))
		s.untilLeader("c")
	}
	s.kill("c")
	err := error(nil)
	s.until("the leader notices the loss", func() bool {
		_, err = s.leader().AddLearner(s.ctx(), s.peerURL("f"))
		if err == nil {
			s.wantError(nil, s.leader().Remove(s.ctx(), s.id("f")))
		}
		return err != nil
	})
	s.wantError(etcd.ErrLater, err)
	live := "a"
	if s.untilLeader() == "a" {
		live = "b"
	}
	s.wantPeers(s.untilLeader(), live)
	s.wantError(etcd.ErrLater, s.leader().Remove(s.ctx(), s.id(live)))
	s.mustRemove("c")
	s.wantMembers("a voter", "b voter")
	s.write("with two members")
}

func (s *scenario) startRemoved() {
	s.start("c", true, "c")
	// Before a member serves, this exit races with its listeners closing, which exits with 1.
	s.wantExit("c", []int{0, 1}, "permanently removed")
}

func (s *scenario) refill() {
	s.wipe("c")
	id, _, _ := s.mustAdd("c")
	s.join("c", "a", "b", "c")
	s.promoteMember("c")
	if got := s.status("c").MemberID; got != id {
		s.Errorf("c runs as member %x, want %x", got, id)
	}
	s.wantMembers("a voter", "b voter", "c voter")
	s.write("with three members again")
}

func (s *scenario) bootstrapAgain() {
	if s.untilLeader() == "b" {
		s.wantError(nil, s.client("b").MoveLeader(s.ctx(), s.id("a")))
	}
	s.kill("b")
	s.wipe("b")
	s.untilLeader("b")
	s.start("b", false, "a", "b", "c")
	s.wantExit("b", []int{1}, "has already been bootstrapped")
}

func (s *scenario) amnesia() {
	s.start("b", true, "a", "b", "c")
	s.wantExit("b", []int{2}, "is out of range [lastIndex(0)]")
}

func (s *scenario) loseQuorum() {
	s.mustRemove("b")
	s.wantMembers("a voter", "c voter")
	s.write("with two members again")
	s.kill("c")
	s.until("a has no leader", func() bool { return s.status("a").Leader == 0 })
	if _, err := s.client("a").Members(s.ctx()); err == nil {
		s.Error("a lists the members without a quorum")
	}
	s.kill("a")
	s.start("a", true, "a")
	if got, err := s.client("a").Status(s.ctx()); err == nil {
		s.Errorf("a answers though it started without a quorum: %+v", got)
	}
	s.start("c", true, "c")
	s.untilServing("a", "c")
}

func (s *scenario) startWithWrongList() {
	s.start("d", true, "a", "b", "e", "d")
	s.wantExit("d", []int{1}, "no match found for existing member")
	s.start("d", false, "a", "b", "c")
	s.wantExit("d", []int{1}, "couldn't find local name")
}

func (s *scenario) shrinkToOne() {
	leader := s.untilLeader()
	s.mustRemove(map[string]string{"a": "c", "c": "a"}[leader])
	s.wantError(etcd.ErrLater, s.leader().Remove(s.ctx(), s.id(leader)))
	s.wantMembers(leader + " voter")
}

// promoteMember promotes a learner, as soon as etcd lets it.
func (s *scenario) promoteMember(name string) {
	s.Helper()
	s.until(name+" is promoted", func() bool {
		err := s.leader().Promote(s.ctx(), s.id(name))
		if err != nil && !errors.Is(err, etcd.ErrLater) {
			s.Fatalf("promoting %s: %v", name, err)
		}
		return err == nil
	})
}

// mustAdd adds a learner as soon as etcd allows it. The ID was generated between the two times.
func (s *scenario) mustAdd(name string) (id uint64, before, after time.Time) {
	s.Helper()
	s.until(name+" is added", func() bool {
		before = s.now()
		got, err := s.leader().AddLearner(s.ctx(), s.peerURL(name))
		after = s.now()
		if err != nil && !errors.Is(err, etcd.ErrLater) {
			s.Fatalf("adding %s: %v", name, err)
		}
		id = got
		return err == nil
	})
	return id, before, after
}

// mustRemove removes a member as soon as etcd lets it.
func (s *scenario) mustRemove(name string) {
	s.Helper()
	id := s.id(name)
	s.until(name+" is removed", func() bool {
		err := s.leader().Remove(s.ctx(), id)
		if err != nil && !errors.Is(err, etcd.ErrLater) {
			s.Fatalf("removing %s: %v", name, err)
		}
		return err == nil
	})
}

// join starts a new member and waits until it serves. The member exits if the peer that it asks for the member list
// does not know it yet. It is then restarted, as a kubelet would do.
func (s *scenario) join(name string, initial ...string) {
	s.Helper()
	s.start(name, true, initial...)
	s.until(name+" has joined", func() bool {
		if _, words, exited := s.exited(name); exited {
			if !strings.Contains(words, "member count is unequal") {
				s.Fatalf("%s exits: %s", name, words)
			}
			s.start(name, true, initial...)
		}
		status, err := s.client(name).Status(s.ctx())
		return err == nil && status.Leader != 0
	})
	s.untilServing(name)
}

// untilServing waits until the members answer, know one leader, and are listed as started.
func (s *scenario) untilServing(names ...string) {
	s.Helper()
	s.until(strings.Join(names, ", ")+" serve", func() bool {
		for _, name := range names {
			if status, err := s.client(name).Status(s.ctx()); err != nil || status.Leader == 0 {
				return false
			}
		}
		return true
	})
	s.untilLeader()
}

// untilLeader waits for a leader that is not in down, and returns its name.
func (s *scenario) untilLeader(down ...string) (leader string) {
	s.Helper()
	s.until("a member leads", func() bool {
		for _, name := range members {
			if slices.Contains(down, name) {
				continue
			}
			status, err := s.client(name).Status(s.ctx())
			if err == nil && status.Leader == status.MemberID && s.client(name).Read(s.ctx()) == nil {
				leader = name
				return true
			}
		}
		return false
	})
	return leader
}

// members are the names that a scenario uses.
var members = []string{"a", "b", "c", "d"}

func (s *scenario) leader() etcd.Client { return s.client(s.untilLeader()) }

// follower returns a voter of the first three that does not lead.
func (s *scenario) follower() string {
	for _, name := range members[:3] {
		if status := s.status(name); status.Leader != status.MemberID {
			return name
		}
	}
	return ""
}

func (s *scenario) status(name string) etcd.Status {
	s.Helper()
	return answer(s, "status of "+name, func() (etcd.Status, error) { return s.client(name).Status(s.ctx()) })
}

// list returns the members, as the leader lists them.
func (s *scenario) list() []etcd.Member {
	s.Helper()
	return answer(s, "the members", func() (etcd.MemberList, error) { return s.leader().Members(s.ctx()) }).Members
}

// id returns the ID under which the name's peer URL is listed.
func (s *scenario) id(name string) uint64 {
	s.Helper()
	for _, m := range s.list() {
		if m.PeerURLs[0] == s.peerURL(name) {
			return m.ID
		}
	}
	s.Fatalf("%s is not listed", name)
	return 0
}

// wantMembers compares the list with sentences like "d unstarted learner".
func (s *scenario) wantMembers(want ...string) {
	s.Helper()
	got := []string(nil)
	for _, m := range s.list() {
		sentence := "unknown"
		for _, name := range members {
			if s.peerURL(name) == m.PeerURLs[0] {
				sentence = name
			}
		}
		if m.Started() != (m.Name != "") || m.Started() && (m.Name != sentence || m.ClientURLs[0] != s.clientURL(sentence)) {
			s.Errorf("%s is listed with name %q and client URLs %q", sentence, m.Name, m.ClientURLs)
		}
		if !m.Started() {
			sentence += " unstarted"
		}
		if m.Learner {
			sentence += " learner"
		} else {
			sentence += " voter"
		}
		got = append(got, sentence)
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		s.Errorf("members (-want +got):\n%s", diff)
	}
}

func (s *scenario) wantError(want, got error) {
	s.Helper()
	if !errors.Is(got, want) {
		s.Errorf("got error %v, want %v", got, want)
	}
}

func (s *scenario) wantExit(name string, codes []int, message string) {
	s.Helper()
	s.until(name+" exits", func() bool { _, _, exited := s.exited(name); return exited })
	if code, words, _ := s.exited(name); !slices.Contains(codes, code) || !strings.Contains(words, message) {
		s.Errorf("%s exited with %d, want one of %d; want %q in:\n%s", name, code, codes, message,
			words[max(0, len(words)-4000):])
	}
}

func (s *scenario) write(when string) {
	s.Helper()
	answer(s, "writing "+when, func() (any, error) { return nil, s.put(s.untilLeader(), when) })
}
