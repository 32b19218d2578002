package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// planned is an operation that applications should not notice, or a full stop.
type planned struct {
	name string
	// prepare runs before the applications start. It may be nil.
	prepare func(*stage, context.Context) error
	// addedVoters is how many prepare adds to the usual three.
	addedVoters int
	// run returns when the operation is done or, for a full stop, as soon as the quorum is back.
	run                    func(*stage, context.Context) error
	reconfigures, fullStop bool
	// once means that it cannot be repeated on the same cluster.
	once bool
}

func plannedOperations() []planned {
	return []planned{
		{name: "scale-down", prepare: (*stage).growToFive, addedVoters: 2, run: (*stage).shrinkToThree, reconfigures: true},
		{name: "replacement", run: (*stage).replaceLeader, reconfigures: true},
		{name: "eviction", run: (*stage).evictLeader},
		{name: "pod-deletion", run: (*stage).deleteLeaderPod},
		{name: "restart", run: (*stage).restartAll},
		{name: partUpgrade, run: (*stage).upgradeAll, once: true},
		{name: "all-pods-deleted", run: (*stage).deleteEveryPod, fullStop: true},
		{name: "hibernation", run: (*stage).hibernateBriefly, fullStop: true},
		{name: defragmentation, prepare: (*stage).fragment, run: (*stage).defragmentAll, once: true},
	}
}

// withSetup returns the measuring operation, after one for prepare, so that each has the whole timeout.
func (p planned) withSetup(measure func(*stage, context.Context, *sample) error) []operation {
	measured := operation{name: p.name, from: 3 + p.addedVoters, reconfigures: p.reconfigures, run: measure}
	if p.prepare == nil {
		return []operation{measured}
	}
	prepare := func(s *stage, ctx context.Context, _ *sample) error { return p.prepare(s, ctx) }
	return []operation{{name: "setup for " + p.name, from: 3, run: prepare}, measured}
}

func plannedNames() (names []string) {
	for _, p := range plannedOperations() {
		names = append(names, p.name)
	}
	return names
}

// awaitReady waits until the operator has seen the spec, and has nothing left to do.
func (s *stage) awaitReady(ctx context.Context) error {
	return framework.Eventually(ctx, s.operatorBusy)
}

// change does something, and waits until the cluster is as wanted. It asks rarely, to leave the CPU to the clients.
func (s *stage) change(ctx context.Context, w whole, do func(context.Context) error) error {
	if err := do(ctx); err != nil {
		return err
	}
	return framework.Eventually(ctx, func(ctx context.Context) string {
		pods, err := s.observer.list(ctx)
		s.observer.forget(pods)
		if err = errors.Join(err, w.checkPods(pods)); err != nil {
			return err.Error()
		}
		if slices.ContainsFunc(pods, func(p corev1.Pod) bool { return !ready(&p) }) {
			return "a Pod is not ready"
		}
		return s.operatorBusy(ctx)
	})
}

func (s *stage) patch(format string, args ...any) func(context.Context) error {
	edited := operated{client: s.env.Client, options: s.options, namespace: s.observer.namespace}
	return func(ctx context.Context) error { return edited.edit(ctx, fmt.Appendf(nil, format, args...)) }
}

func (s *stage) growToFive(ctx context.Context) error {
	return s.change(ctx, whole{voters: 5}, s.subject.grow)
}

func (s *stage) shrinkToThree(ctx context.Context) error {
	return s.change(ctx, whole{voters: 3}, s.subject.shrink)
}

func (s *stage) restartAll(ctx context.Context) error {
	before, err := s.observer.members(ctx)
	return errors.Join(err, s.change(ctx, whole{voters: 3, restarted: before}, s.subject.restart))
}

func (s *stage) upgradeAll(ctx context.Context) error {
	before, err := s.observer.members(ctx)
	upgrade := s.patch(`{"spec":{"version":%q}}`, s.options.upgradeTo)
	return errors.Join(err, s.change(ctx, whole{voters: 3, restarted: before}, upgrade))
}

// onLeader does something that ends the leader's Pod.
func (s *stage) onLeader(ctx context.Context, do func(context.Context, memberState) error) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	return s.change(ctx, whole{voters: 3, deleted: []memberState{leader}},
		func(ctx context.Context) error { return do(ctx, leader) })
}

func (s *stage) replaceLeader(ctx context.Context) error {
	return s.onLeader(ctx, func(ctx context.Context, m memberState) error {
		return s.patch(`{"metadata":{"annotations":{%q:"%x"}}}`, v1alpha1.AnnotationReplaceMember, m.id())(ctx)
	})
}

func (s *stage) evictLeader(ctx context.Context) error {
	return s.onLeader(ctx, func(ctx context.Context, m memberState) error {
		return repeat(ctx, "evict "+m.pod.Name, func(ctx context.Context) error {
			return s.env.Client.SubResource("eviction").Create(ctx, &m.pod, &policyv1.Eviction{})
		})
	})
}

func (s *stage) deleteLeaderPod(ctx context.Context) error {
	return s.onLeader(ctx, func(ctx context.Context, m memberState) error { return deletePod(ctx, s.env.Client, &m.pod) })
}

func (s *stage) deleteEveryPod(ctx context.Context) error {
	before, err := s.observer.members(ctx)
	for _, m := range before {
		err = errors.Join(err, deletePod(ctx, s.env.Client, &m.pod))
	}
	return errors.Join(err, s.awaitQuorum(ctx, before))
}

// hibernateBriefly wakes the cluster as soon as its last Pod is gone.
func (s *stage) hibernateBriefly(ctx context.Context) error {
	before, err := s.observer.members(ctx)
	if err = errors.Join(err, s.subject.hibernate(ctx)); err != nil {
		return err
	}
	_, err = s.observer.awaitWhole(ctx, whole{})
	return errors.Join(err, s.subject.wake(ctx, 3), s.awaitQuorum(ctx, before))
}

// awaitQuorum returns when any new Pod serves a linearizable read.
func (s *stage) awaitQuorum(ctx context.Context, before []memberState) error {
	err := s.observer.await(ctx, wanted{
		what: "a quorum", etcd: serves,
		pods: func(pods []corev1.Pod) ([]corev1.Pod, string) {
			pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool {
				return slices.ContainsFunc(before, func(m memberState) bool { return m.pod.UID == p.UID })
			})
			return pods, ""
		},
	})
	return err
}

// withRoomFor returns the options for volumes whose quota holds a database of that many megabytes.
func (o options) withRoomFor(megabytes int) options {
	if least := *resource.NewQuantity(int64(megabytes)*4<<20, resource.BinarySI); o.size.Cmp(least) < 0 {
		o.size = least
	}
	return o
}

const defragmentationMode = `{"spec":{"maintenance":{"defragmentation":{"mode":%q}}}}`

// fragment fills the database, and frees two thirds of it.
func (s *stage) fragment(ctx context.Context) error {
	if err := s.fill(ctx); err != nil {
		return err
	}
	return s.freeSpace(ctx)
}

func (s *stage) fill(ctx context.Context) error {
	if err := s.patch(defragmentationMode, v1alpha1.DefragmentationDisabled)(ctx); err != nil {
		return err
	}
	return s.writeFragments(ctx)
}

// writeFragments writes the megabytes of -fragmented, so that freeSpace can delete two thirds of them.
func (s *stage) writeFragments(ctx context.Context) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	value := make([]byte, largeValue)
	_, _ = rand.Read(value) // never fails
	const writesPerMB = 10  // etcd keeps the last 5,000 writes in memory, so large ones would use it up
	return writeAll(ctx, leader.conn, s.options.fragmented*writesPerMB, 16, func(n int) (puts []clientv3.Op) {
		for i := range valuesPerWrite / writesPerMB {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("/fragment/%t/%d/%d", n%3 == 0, n, i), string(value)))
		}
		return puts
	})
}

func (s *stage) freeSpace(ctx context.Context) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	_, errDelete := leader.conn.Delete(ctx, "/fragment/false/", clientv3.WithPrefix())
	written, err := leader.conn.Put(ctx, "/fragment/end", "")
	if err = errors.Join(errDelete, err); err != nil {
		return fmt.Errorf("free space: %w", err)
	}
	if _, err := leader.conn.Compact(ctx, written.Header.Revision, clientv3.WithCompactPhysical()); err != nil {
		return fmt.Errorf("compact: %w", err)
	}
	return s.awaitSizes(ctx, func(file, inUse int64) bool { return inUse < file/2 })
}

func (s *stage) defragmentAll(ctx context.Context) error {
	if err := s.patch(defragmentationMode, v1alpha1.DefragmentationAutomatic)(ctx); err != nil {
		return err
	}
	return s.awaitSizes(ctx, func(file, inUse int64) bool { return inUse > file/2 })
}

// awaitSizes waits until the databases of all three members are as wanted. Freed pages show only after later writes.
func (s *stage) awaitSizes(ctx context.Context, wanted func(file, inUse int64) bool) error {
	return framework.Eventually(ctx, func(ctx context.Context) string {
		pause(ctx, time.Second)
		pods, err := s.observer.list(ctx)
		if s.observer.forget(pods); err != nil || len(pods) != 3 {
			return fmt.Sprintf("there are %d Pods (%v)", len(pods), err)
		}
		for i := range pods {
			if !ready(&pods[i]) {
				return pods[i].Name + " is not ready"
			}
			err = errors.Join(err, s.observer.ask(ctx, &pods[i], func(ctx context.Context, c connection) error {
				_, errPut := c.Put(ctx, "/fragment/end", "")
				status, err := c.maintenance.Status(ctx, "")
				if err == nil && !wanted(status.DbSize, status.DbSizeInUse) {
					err = fmt.Errorf("%s uses %d of %d bytes", pods[i].Name, status.DbSizeInUse, status.DbSize)
				}
				return errors.Join(errPut, err)
			}))
		}
		if err != nil {
			return err.Error()
		}
		return ""
	})
}
