package main

import (
	"context"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// slowFault makes one member fail its clients for good, without stopping it.
type slowFault struct {
	part, name string
	follower   bool
}

// inBursts also delays the healthy members and the clients, so its figure is reported and not gated.
const inBursts = "node starved in bursts, leader"

func slowFaults() []slowFault {
	faults := []slowFault{{partThrottled, "throttled CPU, leader", false}, {partBursts, inBursts, false}}
	for _, f := range [][2]string{
		{partSlowDisk, "slow disk"}, {partHungDisk, "hung disk"}, {partOnOffDisk, "on-and-off disk"},
		{partWrongMTU, "wrong MTU"}, {partIsolated, "isolated"}, {partLossyLink, "lossy link"},
		{partStarved, "starved node"},
	} {
		faults = append(faults, slowFault{f[0], f[1] + ", leader", false}, slowFault{f[0], f[1] + ", follower", true})
	}
	return faults
}

func (f slowFault) cause(ctx context.Context, s *stage, pod *corev1.Pod) (framework.Undo, error) {
	const iops, lostPercent, millicores = 8, 20, 20
	e := s.env
	slowDisk := func() (framework.Undo, error) { return e.SlowDisk(ctx, pod.Namespace, pod.Name, iops) }
	switch f.part {
	case partSlowDisk:
		return slowDisk()
	case partHungDisk:
		return e.HangDisk(ctx, pod)
	case partOnOffDisk:
		return framework.OnAndOff(ctx, 12*time.Second, 20*time.Second, slowDisk)
	case partWrongMTU:
		if err := s.writeLargeValues(ctx); err != nil {
			return nil, err
		}
		return e.WrongMTU(ctx, pod.Namespace, pod.Name)
	case partIsolated:
		return e.BlockPort(ctx, pod.Namespace, pod.Name, metadata.PeerPort, "0.0.0.0/0")
	case partLossyLink:
		return e.LossyLink(ctx, pod.Namespace, pod.Name, lostPercent)
	case partStarved:
		return e.StarveNode(ctx, pod.Spec.NodeName, 20*time.Millisecond)
	case partBursts:
		return e.StarveNode(ctx, pod.Spec.NodeName, 100*time.Millisecond)
	default:
		return e.ThrottleCPU(ctx, pod.Namespace, pod.Name, millicores)
	}
}

// writeLargeValues writes values that need several packets, until the context ends.
func (s *stage) writeLargeValues(ctx context.Context) error {
	c, err := s.connect(ctx, byEndpoints, 3)
	if err != nil {
		return err
	}
	go func() {
		defer func() { _ = c.Close() }()
		for ctx.Err() == nil {
			attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
			_, _ = c.Put(attempt, "/large", strings.Repeat("x", 4096)) // only the other writers are measured
			<-attempt.Done()
			cancel()
		}
	}()
	return nil
}

// victim returns a member with the fault's role. It does not share a node with the operator and the clients.
func (s *stage) victim(ctx context.Context, f slowFault) (*corev1.Pod, error) {
	leader, followers, err := s.observer.leader(ctx)
	operator, operatorErr := s.env.OperatorPod(ctx)
	if err := errors.Join(err, operatorErr); err != nil {
		return nil, err
	}
	for _, m := range append(followers, leader) {
		if s.options.blockMetrics { // the rule ends with the Pod
			if _, err := s.env.BlockPort(ctx, m.pod.Namespace, m.pod.Name, metadata.MetricsPort,
				operator.Status.PodIP); err != nil {
				return nil, err
			}
		}
	}
	if s.options.blockMetrics { // without metrics, leadership is only transferred between Pods that have run for 75 s
		pause(ctx, time.Minute)
	}
	victim := followers[0]
	if victim.pod.Spec.NodeName == operator.Spec.NodeName {
		victim = followers[1]
	}
	if !f.follower {
		_, err = leader.conn.MoveLeader(ctx, victim.status.Header.GetMemberId())
	}
	return &victim.pod, err
}
