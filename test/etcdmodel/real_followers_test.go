//go:build integration

package etcdmodel_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
	"github.com/quorate/quorate/test/scope"
)

func forEachMinor(t *testing.T, test func(t *testing.T, minor string)) {
	t.Helper()
	t.Parallel()
	for _, minor := range scope.EtcdMinors("3.6") {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			test(t, minor)
		})
	}
}

func untilItWorks(t *testing.T, what string, try func() error) {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(100 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: %v", what, err)
		}
	}
}

func TestRealEtcd_FollowerLinks(t *testing.T) {
	forEachMinor(t, func(t *testing.T, minor string) {
		w := newRealWorld(t, minor)
		s, all := &scenario{T: t, world: w}, []string{"a", "b", "c"}
		for _, name := range all {
			w.start(name, false, all...)
		}
		var followers []string
		s.untilServing(all...)
		for _, name := range all {
			if status := s.status(name); status.Leader != status.MemberID {
				followers = append(followers, name)
			}
		}
		own, other := s.status(followers[0]).MemberID, s.status(followers[1]).MemberID
		reports := func(want bool) func() error {
			return func() error {
				links, err := etcd.ReadLinks(t.Context(), w.address(followers[0]), own)
				if err == nil && links[other] != want {
					err = fmt.Errorf("the links are %v", links)
				}
				return err
			}
		}
		untilItWorks(t, "the other follower runs", reports(true))
		w.kill(followers[1])
		untilItWorks(t, "it was killed", reports(false))
		w.start(followers[1], true, all...)
		untilItWorks(t, "it is back", reports(true))
	})
}

func (w *guardedWorld) rootTarget(name string) etcd.Target {
	return etcd.Target{Cluster: "root", PodUID: name, Address: w.address(name), TLS: true, ServerName: "localhost"}
}

// The reported number of raft entries must match what etcd committed.
func TestRealEtcd_ReadLockout(t *testing.T) {
	forEachMinor(t, func(t *testing.T, minor string) {
		w := newGuardedWorld(t, minor)
		s := &scenario{T: t, world: w}
		for user, want := range map[string]bool{names[etcdmodel.Ordinary]: false, names[etcdmodel.Stranger]: true} {
			before := s.status("a").Committed
			got, err := w.pool.ReadLockout(t.Context(), w.rootTarget("a"), user)
			if entries := s.status("a").Committed - before; err != nil || got.Locked != want || got.Entries != entries {
				t.Errorf("user %s: got %+v (%v), want locked %t and %d entries", user, got, err, want, entries)
			}
		}
	})
}

func TestRealEtcd_FollowerForwardsPromotionOnlyWithToken(t *testing.T) {
	forEachMinor(t, func(t *testing.T, minor string) {
		w := newGuardedWorld(t, minor)
		s := &scenario{T: t, world: w}
		join := func(name string, initial ...string) (id uint64) {
			untilItWorks(t, "add "+name, func() (err error) {
				id, err = w.client("a").AddLearner(t.Context(), w.peerURL(name))
				return err
			})
			w.start(name, true, initial...)
			return id
		}
		second := join("b", "a", "b")
		untilItWorks(t, "promote b", func() error { return w.client("a").Promote(t.Context(), second) })
		s.untilServing("b")
		third := join("c", "a", "b", "c")
		untilItWorks(t, "c starts", func() error { _, err := w.client("c").Status(t.Context()); return err })
		follower := "b"
		if s.status("b").Leader == second {
			follower = "a"
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := w.client(follower).Promote(ctx, third); err == nil {
			t.Fatal("this etcd forwards a promotion with a certificate, so it does not need PromoteAs")
		}
		untilItWorks(t, "promote c with a password", func() error {
			return w.pool.PromoteAs(t.Context(), w.rootTarget(follower), "root", "secret", third)
		})
		untilItWorks(t, "c votes", func() error { return w.client("c").Read(t.Context()) })
	})
}
