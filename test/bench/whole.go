package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
)

// whole is the condition that ends every operation on both sides: etcd lists the wanted number of started voters and no
// other member, there is one Pod for each and no other, and every voter serves a linearizable read. The other fields
// keep the cluster from counting as whole before the operation has taken effect.
type whole struct {
	voters int
	// deleted members must have new Pods, restarted members new containers, and removed members must not be listed.
	deleted, restarted, removed []memberState
	// version that every voter must run; any if empty.
	version string
}

// checkPods returns what keeps these Pods from being those of the whole cluster.
func (w whole) checkPods(pods []corev1.Pod) error {
	if len(pods) != w.voters {
		return fmt.Errorf("there are %d Pods, want %d", len(pods), w.voters)
	}
	for _, p := range pods {
		samePod := func(m memberState) bool { return m.pod.UID == p.UID }
		sameContainer := func(m memberState) bool { return containerID(&m.pod) == containerID(&p) }
		switch {
		case p.DeletionTimestamp != nil || slices.ContainsFunc(w.deleted, samePod):
			return fmt.Errorf("the Pod %s is being deleted", p.Name)
		case slices.ContainsFunc(w.restarted, sameContainer):
			return fmt.Errorf("the Pod %s has not restarted", p.Name)
		case p.Status.PodIP == "":
			return fmt.Errorf("the Pod %s has no address", p.Name)
		}
	}
	return nil
}

// checkList returns an error unless this member list shows a whole cluster.
func (w whole) checkList(list []*etcdserverpb.Member) error {
	if started := startedVoters(list); started != w.voters || len(list) != w.voters {
		return fmt.Errorf("%d members are listed, %d of them started voters; want %d", len(list), started, w.voters)
	}
	for _, m := range w.removed {
		if err := lacks(list, m.id()); err != nil {
			return err
		}
	}
	return nil
}

func (w whole) checkMember(ctx context.Context, c connection) error {
	if err := serves(ctx, c); err != nil {
		return err
	}
	list, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	if err := w.checkList(list.Members); err != nil || w.version == "" {
		return err
	}
	status, err := c.maintenance.Status(ctx, "")
	if err == nil && status.Version != w.version {
		err = fmt.Errorf("it runs etcd %s, not %s", status.Version, w.version)
	}
	return err
}

// serves is a linearizable read, which a learner refuses.
func serves(ctx context.Context, c connection) error {
	_, err := c.Get(ctx, "/bench")
	return err
}

// awaitWhole returns when the cluster is whole. It asks the newest Pod first, which spares the others most requests.
func (o *observer) awaitWhole(ctx context.Context, w whole) (time.Time, error) {
	err := repeat(ctx, "wait for a whole cluster", func(ctx context.Context) error {
		pods, err := o.list(ctx)
		if err != nil {
			return err
		}
		if err := w.checkPods(pods); err != nil {
			return err
		}
		slices.SortFunc(pods, func(a, b corev1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
		for i := range pods {
			if err := o.ask(ctx, &pods[i], w.checkMember); err != nil {
				return fmt.Errorf("member %s: %w", pods[i].Name, err)
			}
		}
		return nil
	})
	return time.Now(), err
}

// clock returns the seconds from calling do until the cluster is whole. The observer runs in parallel, so it does not
// matter when do returns.
func (s *stage) clock(ctx context.Context, w whole, do func(context.Context) error) (float64, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var end time.Time
	start, observed := time.Now(), make(chan error, 1)
	go func() {
		var err error
		end, err = s.observer.awaitWhole(ctx, w)
		observed <- err
	}()
	if err := do(ctx); err != nil {
		return 0, err
	}
	err := <-observed
	return end.Sub(start).Seconds(), err
}
