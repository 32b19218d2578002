package state

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// PV is the PersistentVolume that a PVC is bound to.
type PV struct {
	// Gone reports whether no PersistentVolume of this name exists, or it is bound to another PVC.
	Gone bool
	// Terminating reports whether it is being deleted. It remains until the PVC is deleted.
	Terminating bool
	// Path is the directory of a local volume on its node.
	Path string
	// Searched reports whether Hosts were looked up. That happens if the member is unhealthy, its node was deleted, or the
	// spec excludes its node.
	Searched bool
	// Hosts are the existing nodes to which it can be attached, by name.
	Hosts []string
	// Zonal reports whether it is tied to something that nodes share, such as a zone, instead of a single node. Another
	// such node may still be added.
	Zonal bool
	// Excluded reports whether there are Hosts, but spec.podTemplate (NodeSelector, required node affinity) allows none of
	// them. A new Pod could not be scheduled.
	Excluded bool
	// Skewed reports whether a scale-down has left the voters so uneven that required separation allows none of the nodes
	// that can attach it. A new Pod could not be scheduled until the move back has added a member.
	Skewed bool
	// Move is nil unless an unproven template has new rules to keep members apart, and the member could not restart with
	// it on its node.
	Move *Move
}

// Move is where a member would go in a rollout that keeps members apart.
type Move struct {
	// Nodes selects those that can attach its volume; nil if all can.
	Nodes *corev1.NodeSelector
	// Blocked reports whether none of the existing nodes is known to take it.
	Blocked bool
	// NewNodeHelps reports whether, besides, one more node that can attach its volume would satisfy the rules.
	NewNodeHelps bool
	// AwaitsProof reports whether it is blocked only because its placeholder has not got an existing node that fits.
	AwaitsProof bool
	// NodeClosed reports whether it is blocked, and could stay if its node took Pods.
	NodeClosed bool
}

// MustMove reports whether it is known to have a Move.
func (d *PV) MustMove() bool { return d != nil && d.Move != nil }

// IsSkewed reports whether the member's volume is known to be Skewed.
func (m Member) IsSkewed() bool { return m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Skewed }

// IsZonal reports whether it is known to be Zonal.
func (d *PV) IsZonal() bool { return d != nil && d.Zonal }

// IsLocal reports whether it is known to be tied to a single node, and so to be deleted with that machine.
func (d *PV) IsLocal() bool { return d != nil && !d.Gone && !d.Zonal }

// NoNode reports whether no node exists to which it can be attached.
func (d *PV) NoNode() bool { return d != nil && !d.Gone && d.Searched && len(d.Hosts) == 0 }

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
	case v.PV.NoNode():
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
