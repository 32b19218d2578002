package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// byHand is the baseline: a StatefulSet, and an administrator who has everything prepared and never hesitates. It keeps
// the operator's safety rules for membership changes: learners, one change at a time, leadership handed over first.
// Only the StatefulSet creates Pods.
type byHand struct {
	client   client.Client
	observer *observer
	manifest manifest
}

func (s *byHand) create(ctx context.Context) error {
	o, err := s.manifest.bootstrap(3)
	if err != nil {
		return err
	}
	return s.apply(ctx, append(o.shared(), o.Set))
}

func (s *byHand) apply(ctx context.Context, list []client.Object) error {
	for _, obj := range list {
		obj.SetNamespace(s.manifest.Namespace)
		if err := s.client.Create(ctx, obj); err != nil {
			return fmt.Errorf("create %T %s: %w", obj, obj.GetName(), err)
		}
	}
	return nil
}

// resize gives the StatefulSet n replicas, and the template for a member that joins a cluster of that size.
func (s *byHand) resize(ctx context.Context, n int) error {
	o, err := s.manifest.existing(n)
	if err != nil {
		return err
	}
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"replicas": n, "template": o.Set.Spec.Template}})
	if err != nil {
		return fmt.Errorf("encode the StatefulSet: %w", err)
	}
	o.Set.Namespace = s.manifest.Namespace
	if err := s.client.Patch(ctx, o.Set, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("update the StatefulSet: %w", err)
	}
	return nil
}

func (s *byHand) grow(ctx context.Context) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	for _, slot := range []int{3, 4} {
		if err := s.add(ctx, leader.conn, slot); err != nil {
			return err
		}
	}
	return nil
}

// add joins one member beyond the others.
func (s *byHand) add(ctx context.Context, leader connection, slot int) error {
	id, err := addLearner(ctx, leader, s.manifest.peerURL(slot))
	if err != nil {
		return err
	}
	if err := s.resize(ctx, slot+1); err != nil {
		return err
	}
	return s.promote(ctx, leader, id, s.manifest.member(slot), "")
}

// promote promotes a learner as soon as it answers and has all that the leader had. former is the Pod it replaces.
func (s *byHand) promote(ctx context.Context, leader connection, id uint64, name string, former types.UID) error {
	err := s.observer.await(ctx, wanted{
		what: "learner " + name + " in sync", pods: only(name, former),
		etcd: func(ctx context.Context, learner connection) error { return inSync(ctx, leader, learner) },
	})
	if err != nil {
		return err
	}
	return repeat(ctx, "promote "+name, func(ctx context.Context) error {
		_, err := leader.MemberPromote(ctx, id)
		if errors.Is(err, rpctypes.ErrMemberNotLearner) {
			return nil // an attempt whose answer was lost
		}
		return err
	})
}

// addLearner repeats until the learner is listed: an attempt that was not answered may have succeeded.
func addLearner(ctx context.Context, leader connection, peerURL string) (id uint64, err error) {
	err = repeat(ctx, "add learner "+peerURL, func(ctx context.Context) error {
		added, err := leader.MemberAddAsLearner(ctx, []string{peerURL})
		if err == nil {
			id = added.Member.ID
			return nil
		}
		list, listErr := leader.MemberList(ctx)
		if listErr != nil {
			return errors.Join(err, listErr)
		}
		for _, m := range list.Members {
			if slices.Contains(m.PeerURLs, peerURL) {
				id = m.ID
				return nil
			}
		}
		return err
	})
	return id, err
}

func inSync(ctx context.Context, leader, learner connection) error {
	want, err := leader.maintenance.Status(ctx, "")
	if err != nil {
		return err
	}
	got, err := learner.maintenance.Status(ctx, "")
	if err == nil && got.RaftAppliedIndex < want.RaftIndex {
		err = fmt.Errorf("it has applied %d of %d", got.RaftAppliedIndex, want.RaftIndex)
	}
	return err
}

// shrink asks the members once, because a removed member exits before its Pod is deleted.
func (s *byHand) shrink(ctx context.Context) error {
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	for _, slot := range []int{4, 3} {
		if err := s.remove(ctx, members, slot); err != nil {
			return err
		}
	}
	return nil
}

// remove does not wait for the Pod's end: once the removal is confirmed, its member never votes again.
func (s *byHand) remove(ctx context.Context, members []memberState, slot int) error {
	victim, transferee, err := s.find(members, s.manifest.member(slot))
	if err != nil {
		return err
	}
	if victim.leads() {
		if err := transferLeadership(ctx, victim, transferee); err != nil {
			return err
		}
	}
	if err := removeMember(ctx, transferee.conn, victim.pod.Name, victim.id()); err != nil {
		return err
	}
	return s.resize(ctx, slot)
}

func removeMember(ctx context.Context, through connection, name string, id uint64) error {
	return repeat(ctx, "remove "+name, func(ctx context.Context) error {
		_, err := through.MemberRemove(ctx, id)
		if errors.Is(err, rpctypes.ErrMemberNotFound) {
			return nil // an attempt whose answer was lost
		}
		return err
	})
}

// transferLeadership returns when the transferee leads.
func transferLeadership(ctx context.Context, leader, transferee memberState) error {
	if _, err := leader.conn.maintenance.MoveLeader(ctx, transferee.id()); err != nil {
		return fmt.Errorf("transfer leadership from %s to %s: %w", leader.pod.Name, transferee.pod.Name, err)
	}
	return nil
}

// find returns the named member, and member 0, through which it is removed and which leads when it no longer does.
func (s *byHand) find(members []memberState, name string) (named, transferee memberState, err error) {
	first := s.manifest.member(0)
	for _, m := range members {
		switch m.pod.Name {
		case name:
			named = m
		case first:
			transferee = m
		}
	}
	if named.status == nil || transferee.status == nil {
		return memberState{}, memberState{}, fmt.Errorf("no Pod %s or no Pod %s", name, first)
	}
	return named, transferee, nil
}

var _ subject = &byHand{}
