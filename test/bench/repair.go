package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
)

// momentRemoved comes before those of the member that replaces the lost one.
const momentRemoved = "lost member removed"

// repair measures how a follower is replaced whose node is gone for good, from its removal to a whole cluster. The time
// before the removal depends on how long Kubernetes and the operator wait for the node, and is reported separately.
func (s *stage) repair(ctx context.Context, l *sample) (err error) {
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	operator, err := s.env.OperatorPod(ctx)
	if err != nil {
		return err
	}
	lost, err := awayFrom(operator.Spec.NodeName, followers)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, bringBack(ctx, s.env, lost.pod.Spec.NodeName)) }()
	gone, err := s.lose(ctx, &lost.pod)
	if err != nil {
		return err
	}
	return s.whileWriting(ctx, l, repairDone, func(ctx context.Context) error {
		return s.timeRepair(ctx, l, leader, lost, gone)
	})
}

func (s *stage) timeRepair(ctx context.Context, l *sample, leader, lost memberState, gone time.Time) error {
	var decided time.Time
	w, chains := s.replacing(replacement, leader, lost)
	t, err := s.clock(ctx, w, chains, func(ctx context.Context) (err error) {
		decided, err = s.subject.replace(ctx, leader, lost)
		return err
	})
	if err != nil {
		return err
	}
	removed, seen := t.reached[replacement+momentRemoved]
	if !seen {
		return errors.New("the removal of the lost member was not observed")
	}
	if !s.hand {
		l.times[repairDecided] = decided.Sub(gone).Seconds()
	}
	l.times[repairRemoved] = removed.Sub(decided).Seconds()
	l.times[repairDone] = t.end.Sub(removed).Seconds()
	t.timeline(l.joining, replacement, decided)
	return nil
}

// replacing returns the end and the timeline of the replacement of one of three members.
func (s *stage) replacing(who string, leader, lost memberState) (whole, [][]moment) {
	removed := s.listed(momentRemoved, lost.pod.Name, func(list []*etcdserverpb.Member) error {
		return lacks(list, lost.id())
	})
	return whole{voters: 3, deleted: []memberState{lost}, removed: []memberState{lost}},
		s.chains(joining{who, lost.pod.Name, lost.pod.UID, leader}, removed)
}

func lacks(list []*etcdserverpb.Member, id uint64) error {
	for _, m := range list {
		if m.ID == id {
			return fmt.Errorf("member %x is still listed", id)
		}
	}
	return nil
}
