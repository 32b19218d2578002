package etcdmodel_test

import (
	"testing"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// guarded is a world with etcd authentication enabled.
type guarded interface {
	world
	// as returns a client of member a that presents the user's certificate.
	as(user etcdmodel.User) etcd.Client
}

// runAuthentication sends every kind of request to a single member, as each kind of user.
func runAuthentication(t *testing.T, w guarded) {
	s := &scenario{T: t, world: w}
	own := s.status("a").MemberID
	for who, user := range map[string]etcdmodel.User{
		"root": etcdmodel.Root, "a user without the role root": etcdmodel.Ordinary,
		"an unknown user": etcdmodel.Stranger, "nobody": etcdmodel.Nameless,
	} {
		c := w.as(user)
		for _, call := range []struct {
			what    string
			do      func() error
			anybody bool // allowed for any client with a name
		}{
			{what: "its status", anybody: true, do: func() error { _, err := c.Status(s.ctx()); return err }},
			{what: "the members", anybody: true, do: func() error { _, err := c.Members(s.ctx()); return err }},
			{what: "its own list", anybody: true, do: func() error { _, err := c.OwnMembers(s.ctx()); return err }},
			{what: "a linearizable read", anybody: true, do: func() error { return c.Read(s.ctx()) }},
			{what: "the alarms", anybody: true, do: func() error { _, err := c.Alarms(s.ctx()); return err }},
			{what: "the operator's permissions", do: func() error { return c.MayChange(s.ctx()) }},
			{what: "a hash", do: func() error { _, err := c.HashKV(s.ctx(), 1); return err }},
			{what: "a new member", do: func() error { _, err := c.AddLearner(s.ctx(), s.peerURL("b")); return err }},
			{what: "a promotion", do: func() error { return c.Promote(s.ctx(), 4711) }},
			{what: "a removal", do: func() error { return c.Remove(s.ctx(), 4711) }},
			{what: "a leadership transfer", do: func() error { return c.MoveLeader(s.ctx(), own) }},
			{what: "disarming an alarm", do: func() error { return c.Disarm(s.ctx(), etcd.Alarm{Type: etcd.AlarmNoSpace}) }},
			{what: "a defragmentation", do: func() error { return c.Defragment(s.ctx(), 0) }},
		} {
			err := call.do()
			want := user == etcdmodel.Nameless || user != etcdmodel.Root && !call.anybody
			if got := etcd.Forbidden(err); got != want {
				t.Errorf("%s asks for %s: refused %t, want %t (%v)", who, call.what, got, want, err)
			}
			if call.what == "the operator's permissions" && !want && err != nil {
				t.Errorf("%s may change the membership, but got error %v", who, err)
			}
		}
	}
}

func TestModel_Authentication(t *testing.T) {
	w := newModelWorld(t)
	(&scenario{T: t, world: w}).startAlone()
	runAuthentication(t, w)
}

func (s *scenario) startAlone() {
	s.start("a", false, "a")
	s.untilServing("a")
}

func (w *modelWorld) as(user etcdmodel.User) etcd.Client {
	w.model.Operator = user
	return w.client("a")
}

// Before 3.5.32 and 3.6.12, Status required the root role.
func TestModel_StatusNeedsRootInOlderReleases(t *testing.T) {
	for version, guarded := range map[string]bool{
		"3.5.31": true, "3.5.32": false, "3.6.11": true, "3.6.12": false, "3.7.0": false,
	} {
		w := newModelWorld(t)
		w.version = version
		(&scenario{T: t, world: w}).startAlone()
		if _, err := w.as(etcdmodel.Stranger).Status(t.Context()); etcd.Forbidden(err) != guarded {
			t.Errorf("etcd %s: %v", version, err)
		}
	}
}
