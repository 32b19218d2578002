package sim

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// nodeLoss is a way in which a node is lost.
type nodeLoss string

const (
	// nodeDeleted: the machine is off. Its volumes exist, but cannot be attached.
	nodeDeleted nodeLoss = "its Node is deleted"
	// nodeSilent: what ran there may still run.
	nodeSilent nodeLoss = "it is not heard of"
	// nodeEmptied is silent too, and someone deletes its volumes and Pods in the API.
	nodeEmptied nodeLoss = "it is not heard of, and its volumes are given up"
)

// loseNodes takes the nodes of voters down. It may spare nodes that hold no majority, and adds a new one, so that the
// recovered cluster has room.
func (w *world) loseNodes(spared int, how func() nodeLoss) {
	t := w.truth()
	voters, _ := standing(t.members)
	if w.formed == 0 || !t.quorate {
		return
	}
	var leaving []string
	left := 0
	for _, node := range w.kube.nodes {
		switch here := w.votersOn(node, t); {
		case here == 0:
		case spared > 0 && 2*(left+here) <= voters:
			left += here
			spared--
		default:
			leaving = append(leaving, node)
		}
	}
	w.seen.faults["a majority loses its nodes"]++
	w.joinNode()
	w.keepVolumes(t)
	for _, node := range leaving {
		w.loseNode(node, how())
	}
}

// waitForNodes lets the time pass that a Pod may wait for a node that can attach its volume.
func (w *world) waitForNodes() {
	w.pace = 40 * time.Second
	defer func() { w.pace = tickLength }()
	w.steps(12)
}

func (w *world) votersOn(node string, t truth) int {
	n := 0
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if m, listed := t.find(memberOf(pvc)); listed && m.Voter && w.machineOf(pvc) == node {
			n++
		}
	}
	return n
}

func (w *world) loseNode(node string, how nodeLoss) {
	w.log("%s is lost: %s", node, how)
	w.seen.faults["a node is lost: "+string(how)]++
	w.losses.nodes = append(w.losses.nodes, node)
	if how == nodeDeleted {
		w.kube.deleteNode(node)
		return
	}
	w.partition(node, true)
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		if how == nodeEmptied && w.machineOf(pvc) == node {
			w.detach(pvc)
		}
	}
}

// fenceNode has an administrator shut down a lost machine, and confirm that by the taint or by deleting its Node.
func (w *world) fenceNode(node string, deleted bool) {
	switch {
	case w.kube.node(node) == nil:
	case deleted:
		w.kube.deleteNode(node)
	default:
		w.kube.powerOff(node)
		w.kube.taintOutOfService(node, true)
	}
}

// rejoin has a lost node come back, with what is on its disks.
func (w *world) rejoin(node string) {
	w.log("%s comes back", node)
	w.seen.faults["a lost node comes back"]++
	if w.kube.node(node) == nil {
		w.kube.addNode(node)
	}
	w.kube.taintOutOfService(node, false)
	if w.kube.down[node] {
		w.kube.powerOn(node)
	}
	w.partition(node, false)
}
