package state

import "k8s.io/apimachinery/pkg/types"

// Holder is the Pod that keeps the new volume of a recovery, restore or takeover attached until its member runs.
type Holder struct {
	Pod         string
	UID         types.UID
	Terminating bool
	// Volume is the name of the PVC, and Node where the volume is attached.
	Volume, Node string
	// Locks reports whether the Pod locks the database file once the copy is complete, and Locked whether it has done so.
	// An etcd on that node then waits until the Pod is deleted.
	Locks, Locked bool
}

// Holds reports whether the holder, which may be nil, keeps this volume attached.
func (h *Holder) Holds(v *Volume) bool {
	return h != nil && !h.Terminating && v != nil && v.Name == h.Volume
}

// Blocks reports whether the holder, which may be nil, keeps the etcd in this Pod from serving.
func (h *Holder) Blocks(p Pod) bool {
	return h != nil && h.Locked && p.Volume == h.Volume && p.Node == h.Node
}
