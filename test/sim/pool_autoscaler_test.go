package sim

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// These times were measured with Cluster Autoscaler 1.34 and its default settings.
const (
	// nodeArrival is how long after a Pod became pending its new node is ready.
	nodeArrival = 2 * time.Minute
	// unreadyNodeLife is how long a hung node lasts: 12 minutes until it counts as unneeded, and 20 more.
	unreadyNodeLife = 33 * time.Minute
	// unneededTime is how long a node must be underused before it is removed.
	unneededTime = 10 * time.Minute
)

// autoscaler adds a node only for a pending Pod that would fit it. The zero value is a pool of fixed size.
type autoscaler struct {
	name string
	// growth is how many nodes it may add.
	growth int
	// shrinks means that the pool's minimum size is one node. Otherwise it is the initial size.
	shrinks bool
	// deletesAfter replaces unreadyNodeLife.
	deletesAfter time.Duration
	// packs means that the nodes are underused, so that it removes each whose Pods fit elsewhere. It ignores preferences.
	packs bool
	// stopTime is how long a drained machine keeps running, in which it releases its disks.
	stopTime time.Duration
}

// scaling is an autoscaler at work.
type scaling struct {
	*nodePool
	autoscaler

	minimum int
	// changed is when it last added or removed a node.
	changed time.Time
	// leaving is the node that it drains, and emptied is when the last Pod left that node.
	leaving string
	emptied time.Time
}

func (p *nodePool) startAutoscaler(a autoscaler) {
	s := &scaling{nodePool: p, autoscaler: a, minimum: 1, changed: p.now}
	if !a.shrinks {
		s.minimum = len(s.ownNodes())
	}
	if a.growth > 0 {
		p.always(s.scaleUp)
		p.always(s.deleteUnreadyNodes)
	}
	if a.packs {
		p.always(s.scaleDown)
	}
}

func (s *scaling) ownNodes() []string {
	return slices.DeleteFunc(slices.Clone(s.kube.nodes), func(n string) bool { return s.foreign[n] })
}

func (s *scaling) scaleUp() {
	for _, pod := range view[*corev1.Pod](s.store) {
		if pod.Spec.NodeName != "" || s.now.Sub(pod.CreationTimestamp.Time) < nodeArrival || s.bestNode(pod) != "" {
			continue
		}
		for _, zone := range []string{"a", "b", "c"} {
			if s.growth > 0 && !s.soldOut[zone] && s.admits(pod, "a new node", zone) {
				s.addNodeIn(zone)
				s.growth--
				s.changed = s.now
				return
			}
		}
	}
}

func (s *scaling) deleteUnreadyNodes() {
	for _, name := range s.ownNodes() {
		ready := s.kube.node(name).Status.Conditions
		if len(ready) == 0 || ready[0].Status == corev1.ConditionTrue || len(s.ownNodes()) <= s.minimum {
			continue
		}
		if s.now.Sub(ready[0].LastTransitionTime.Time) >= cmp.Or(s.deletesAfter, unreadyNodeLife) {
			s.log("the autoscaler deletes the unready node %s", name)
			s.destroyNode(name)
		}
	}
}

func (s *scaling) scaleDown() {
	if s.leaving != "" {
		s.finishRemoval()
		return
	}
	if s.now.Sub(s.changed) < unneededTime || len(s.ownNodes()) <= s.minimum {
		return
	}
	stays := func(pod *corev1.Pod) bool { return s.bestNode(pod) == "" }
	for _, name := range s.ownNodes() {
		if !slices.ContainsFunc(s.kube.podsOf(name), stays) {
			s.leaving = name
			s.kube.drain(name)
			return
		}
	}
}

func (s *scaling) finishRemoval() {
	if len(s.kube.podsOf(s.leaving)) > 0 {
		return
	}
	s.emptied = cmp.Or(s.emptied, s.now)
	if s.now.Sub(s.emptied) >= s.stopTime {
		s.log("the autoscaler removes the underused node %s", s.leaving)
		s.destroyNode(s.leaving)
		s.leaving, s.emptied, s.changed = "", time.Time{}, s.now
	}
}
