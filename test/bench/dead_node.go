package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	// idlePoll is the longest time between two checks of an idle cluster. After that, the operator knows whether
	// clients write.
	idlePoll = 20 * time.Second
	// busyPoll is the same if they do.
	busyPoll = 3 * time.Second
	// afterNotReady lets kube-proxy follow, and would show a dead member that returns to the Service.
	afterNotReady = 4 * time.Second
	// deadNodeGoal is for the time with failed connections, as a share of the StatefulSet's.
	deadNodeGoal = 0.15
)

// nodeDeath is one way to lose a follower's node.
type nodeDeath struct {
	name                  string
	writing, withOperator bool
	goal                  float64
	// noise is in seconds: where in the operator's poll, its TCP probes or the renewal of its Lease the node dies.
	noise float64
}

// nodeDeaths each have a failure of their own, because a silent member of one cluster makes the operator check the
// others on that node. Reading comes first, while the operator has seen no write.
func nodeDeaths() []nodeDeath {
	return []nodeDeath{
		{name: "dead node, clients only read", noise: 4},
		{name: "dead node, clients write", writing: true, goal: deadNodeGoal, noise: 3},
		{name: "dead node with the leading operator", writing: true, withOperator: true, noise: 6},
	}
}

// deadNodeTurns runs the StatefulSet and the operator's cluster at the same time, so that both lose the same node.
func deadNodeTurns(ctx context.Context, e *framework.Environment, o options, r *results) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer func() { err = errors.Join(err, removeNamespaces(ctx, e)) }()
	var stages []*stage
	for _, hand := range []bool{true, false} {
		s, err := prepare(ctx, e, o, hand)
		if err != nil {
			return err
		}
		defer s.observer.close()
		s.size, stages = sizeSmall, append(stages, s)
		if s.play(ctx, nil); failures(s.samples) != nil {
			return failures(s.samples)
		}
	}
	var samples []sample
	defer func() { r.compareDeadNode(samples) }()
	for _, d := range nodeDeaths() {
		for range min(o.repeats, 3) {
			taken, err := d.measure(ctx, e, stages)
			if err != nil {
				return fmt.Errorf("%s: %w", d.name, err)
			}
			samples = append(samples, taken...)
		}
	}
	return nil
}

// measure kills a node under the clients of all stages, and brings it back.
func (d nodeDeath) measure(ctx context.Context, e *framework.Environment, stages []*stage) ([]sample, error) {
	victim, spared, err := d.chooseNodes(ctx, e)
	if err != nil {
		return nil, err
	}
	var all []*witnesses
	for _, s := range stages {
		if err := s.prepareToLose(ctx, victim, spared); err != nil {
			return nil, err
		}
		w, err := s.startWitnesses(ctx, d.writing)
		if err != nil {
			return nil, err
		}
		defer w.close()
		all = append(all, w)
	}
	pause(ctx, idlePoll+rand.N(busyPoll))
	failure, err := e.FailNode(ctx, victim, framework.PowerLoss)
	if err == nil {
		err = failure.AwaitNotReady(ctx)
		pause(ctx, afterNotReady)
	}
	var samples []sample
	for _, w := range all {
		samples = append(samples, w.stop(d.name, failure.Start))
	}
	if err := errors.Join(err, endFailure(ctx, failure, victim), ctx.Err()); err != nil {
		return nil, err
	}
	for _, w := range all {
		err = errors.Join(err, w.checkRecovery(ctx))
	}
	return samples, err
}

// chooseNodes returns the node to kill, and another one for the clients and etcd's leaders.
func (d nodeDeath) chooseNodes(ctx context.Context, e *framework.Environment) (victim, spared string, _ error) {
	errWait := awaitOperators(ctx, e)
	operator, errOperator := e.OperatorPod(ctx)
	nodes, err := nodeNames(ctx, e)
	if err := errors.Join(errWait, errOperator, err); err != nil {
		return "", "", err
	}
	if len(nodes) != 3 {
		return "", "", fmt.Errorf("there are %d nodes, but this part needs one for each of three members", len(nodes))
	}
	own := operator.Spec.NodeName
	other := nodes[(slices.Index(nodes, own)+1)%len(nodes)]
	if d.withOperator {
		return own, other, nil
	}
	return other, own, nil
}

// awaitOperators waits for a replica that the last failure has stopped.
func awaitOperators(ctx context.Context, e *framework.Environment) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return framework.Eventually(ctx, func(ctx context.Context) string {
		pods, err := e.OperatorPods(ctx)
		if err != nil || slices.ContainsFunc(pods, func(p corev1.Pod) bool { return !framework.PodReady(&p) }) {
			return fmt.Sprintf("a Pod of the operator is not ready (%v)", err)
		}
		return ""
	})
}

// prepareToLose makes the member on the victim a follower, and lets clients connect from the spared node.
func (s *stage) prepareToLose(ctx context.Context, victim, spared string) (err error) {
	if err := s.settle(ctx, operation{name: "the node dies", from: 3}); err != nil {
		return err
	}
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	byNode := map[string]memberState{}
	for _, m := range append(followers, leader) {
		byNode[m.pod.Spec.NodeName] = m
	}
	if len(byNode) != 3 {
		return fmt.Errorf("the members of the %s run on %d nodes, want 3", side(s.hand), len(byNode))
	}
	if byNode[victim].leads() {
		if _, err := leader.conn.MoveLeader(ctx, byNode[spared].id()); err != nil {
			return fmt.Errorf("move the leader off %s: %w", victim, err)
		}
	}
	s.network, err = s.env.NodeNetwork(ctx, spared)
	return err
}

// endFailure boots the node and waits until it can run Pods again, also when ctx was cancelled.
func endFailure(ctx context.Context, failure *framework.NodeFailure, node string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	if err := failure.End(ctx); err != nil {
		return fmt.Errorf("bring %s back (\"make kube-down kube-up\" starts afresh): %w", node, err)
	}
	return nil
}

func (r *results) compareDeadNode(samples []sample) {
	for _, d := range nodeDeaths() {
		r.DeadNode = append(r.DeadNode, group{sizeSmall, samples}.gather(func(l sample) map[string]float64 { return l.times },
			d.name+failedConnections, d.name+failedReads, d.name+failedReadsWithKeepalives)...)
	}
}

// judgeDeadNode leaves out the reads: only a client can end an established connection, on either side.
func (r *results) judgeDeadNode(g *gate.Gate) {
	for _, d := range nodeDeaths() {
		for _, m := range r.DeadNode {
			if m.Name == d.name+failedConnections {
				g.Compare(gate.Figure{
					Name: r.title(m) + ", s", Value: m.Operator.Median, Baseline: m.Baseline.Median, Goal: d.goal, Noise: d.noise,
				})
			}
		}
	}
}
