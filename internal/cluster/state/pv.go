package state

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// PV is the PersistentVolume that a PVC is bound to.
type PV struct {
	// Gone reports whether no PersistentVolume of this name exists, or it is bound to another PVC.
	Gone bool
	// Terminating reports whether the PersistentVolume is being deleted. It remains until the PVC is deleted.
	Terminating bool
	// Path is the directory of a local volume on its node.
	Path string
	// Searched reports whether Hosts were looked up. That happens if the member is unhealthy, its node was deleted, or the
	// spec excludes its node.
	Searched bool
	// Hosts are the existing nodes to which the volume can be attached, by name.
	Hosts []string
	// Zonal reports whether the volume is tied to something that nodes share, such as a zone, instead of a single node.
	// Another such node may still be added.
	Zonal bool
	// Excluded reports whether there are Hosts, but spec.podTemplate (NodeSelector, required node affinity) allows none of
	// them. A new Pod could not be scheduled.
	Excluded bool
	// Skewed reports whether a scale-down has left the voters spread so unevenly that the required spread constraints
	// allow none of the nodes that can attach the volume. A new Pod could not be scheduled until the operator has added a
	// member elsewhere.
	Skewed bool
	// Move says where the member would have to go in the current rollout. It is nil unless the spec has new anti-affinity
	// or spread constraints, and the member could not restart with them on its node.
	Move *PredictedNodeChange
}

// PredictedNodeChange is the prediction for a member that has to change nodes, because a rollout adds anti-affinity or
// spread constraints.
type PredictedNodeChange struct {
	// Nodes selects the nodes that can attach the member's volume; nil if all can.
	Nodes *corev1.NodeSelector
	// Blocked reports whether no existing node is known to accept the member's new Pod.
	Blocked bool
	// NewNodeHelps reports whether the move is Blocked, but one more node that can attach the member's volume would
	// satisfy the rules.
	NewNodeHelps bool
	// AwaitsProof reports whether an existing node seems to fit, and the move is Blocked only because the member's
	// placeholder Pod has not been scheduled there. The node may be full of other applications.
	AwaitsProof bool
	// NodeClosed reports whether the move is Blocked only because the member's present node takes no new Pods, as when it
	// is cordoned or tainted. Otherwise the member could restart where it is.
	NodeClosed bool
}

// MustChangeNode reports whether the member on this volume must change nodes in the current rollout. The PV may be nil.
func (d *PV) MustChangeNode() bool { return d != nil && d.Move != nil }

// IsBlockedByMaxSkew reports whether the required spread constraints would leave the member no node for a new Pod; see
// PV.Skewed.
func (m Member) IsBlockedByMaxSkew() bool {
	return m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Skewed
}

// IsZonal reports whether the volume is known to be attachable to several nodes, such as those of a zone.
func (d *PV) IsZonal() bool { return d != nil && d.Zonal }

// IsLocal reports whether the volume is known to be tied to a single node, and so to be deleted with that machine.
func (d *PV) IsLocal() bool { return d != nil && !d.Gone && !d.Zonal }

// HasNoNodeToAttach reports whether no node exists to which the volume can be attached.
func (d *PV) HasNoNodeToAttach() bool { return d != nil && !d.Gone && d.Searched && len(d.Hosts) == 0 }

// OnLocalVolume reports whether the member's volume is known to be local.
func (m Member) OnLocalVolume() bool { return m.Volume != nil && m.Volume.PV.IsLocal() }

// WhyUnusable says why no new Pod can use the volume; empty if one can. The volume disappears with its last Pod.
func (v Volume) WhyUnusable() string {
	switch {
	case v.Terminating:
		return "its PVC " + v.Name + " is being deleted"
	case v.PVGone || (v.PV != nil && v.PV.Gone):
		return "the PersistentVolume of its PVC " + v.Name + " is gone or bound to another PVC"
	default:
		return ""
	}
}

// WhyAtRisk says why the volume is about to be lost, or could not be attached again after its Pod stops; empty if
// there is no such risk. The member on it may still be healthy.
func (v Volume) WhyAtRisk() string {
	switch why := v.WhyUnusable(); {
	case why != "":
		return why
	case v.PV != nil && v.PV.Terminating:
		return "the PersistentVolume of its PVC " + v.Name + " is being deleted"
	case v.PV.HasNoNodeToAttach():
		return "there is no node where its PVC " + v.Name + " can be attached"
	default:
		return ""
	}
}

// CanAttachElsewhere reports whether the volume can be attached to another node that is ready for new Pods.
func (c *Cluster) CanAttachElsewhere(v *Volume, besides string) bool {
	return v != nil && v.PV != nil && slices.ContainsFunc(v.PV.Hosts, func(name string) bool {
		return name != besides && c.Nodes[name].TakesPods()
	})
}
