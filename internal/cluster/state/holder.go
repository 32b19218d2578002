package state

import "k8s.io/apimachinery/pkg/types"

// VolumeHolderPod is the Pod that keeps the new volume of a recovery, restore or takeover attached until its member
// runs.
type VolumeHolderPod struct {
	Pod         string
	UID         types.UID
	Terminating bool
	// Volume is the name of the PVC, and Node where the volume is attached.
	Volume, Node string
	// Locks reports whether the Pod locks the database file once the copy is complete, and Locked whether it has done so.
	// An etcd on that node then waits until the Pod is deleted.
	Locks, Locked bool
}

// KeepsAttached reports whether the Pod h, which may be nil, keeps this volume attached.
func (h *VolumeHolderPod) KeepsAttached(v *Volume) bool {
	return h != nil && !h.Terminating && v != nil && v.Name == h.Volume
}

// LocksDatabaseOf reports whether the Pod h, which may be nil, has locked the database file that the etcd in Pod p
// needs.
func (h *VolumeHolderPod) LocksDatabaseOf(p Pod) bool {
	return h != nil && h.Locked && p.Volume == h.Volume && p.Node == h.Node
}
