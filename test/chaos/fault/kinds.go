// Package fault injects faults into the local Kubernetes and heals them.
package fault

import "context"

// Trait is something that a plan has to know about a kind of fault.
type Trait int

const (
	// Member says that the fault needs a member as its target.
	Member Trait = 1 << iota
	// Machine says that it changes a node, a link or a disk. Two such faults would undo one another.
	Machine
	// Control says that it hits the operator or the API server. Two such faults would hide one another.
	Control
	// Destroys says that a member loses its data.
	Destroys
	// Instant says that there is nothing to heal, so that it has no length.
	Instant
	// Busy says that it only matters while the operator has something to do.
	Busy
	// Permanent says that no one heals it. Its length is the deadline for the operator to repair it or name an action.
	Permanent
	// StopsOperator says that the operator's process may exit.
	StopsOperator
	// WholeNode says that it hits all Pods on the target's node, which may include the operator.
	WholeNode
)

// Kind is a way to go wrong.
type Kind struct {
	Name   string
	traits Trait
	cause  func(*scene, context.Context) error
}

// Is reports whether the kind has one of the traits.
func (k Kind) Is(traits Trait) bool { return k.traits&traits != 0 }

// Kinds that fixed plans name.
var (
	EtcdKilled   = Kind{"etcd killed", Member | Instant, (*scene).killEtcd}
	EtcdPaused   = Kind{"etcd paused", Member, (*scene).pauseEtcd}
	PeersCut     = Kind{"cut from peers", Member | Machine, (*scene).cutFromPeers}
	Blackout     = Kind{"power loss of all", Machine | StopsOperator, (*scene).blackoutAll}
	VolumeWiped  = Kind{"volume wiped", Member | Machine | Destroys | Instant, (*scene).wipeVolume}
	BetweenSteps = Kind{"operator killed", Control | Busy | StopsOperator, (*scene).killOperatorAfterSteps}
	// Amnesia is beyond the budget for harm, so that no plan draws it.
	Amnesia = Kind{"all volumes wiped", Member | Machine | Destroys | Instant, (*scene).wipeAllVolumes}
)

// Kinds are all that a plan can draw.
func Kinds() []Kind {
	return []Kind{
		EtcdKilled,
		EtcdPaused,
		{"Pod deleted", Member | Instant, (*scene).deletePod},
		{"node drained", Member | Machine, (*scene).drainNode},
		{"node cut off", Member | Machine | WholeNode, (*scene).partitionNode},
		PeersCut,
		{"two members cut", Member | Machine, (*scene).cutPair},
		{"lossy link", Member | Machine | WholeNode, (*scene).losePackets},
		{"slow link", Member | Machine | WholeNode, (*scene).slowLink},
		{"disk hangs", Member | Machine, (*scene).freezeVolume},
		{"volume full", Member | Machine, (*scene).fillVolume},
		{"power loss", Member | Machine | WholeNode, (*scene).blackoutOne},
		Blackout,
		VolumeWiped,
		{"volume damaged", Member | Machine | Destroys | Instant, (*scene).damageVolume},
		{"volume lost", Member | Machine | Destroys | Instant, (*scene).loseVolume},
		BetweenSteps,
		{"operator absent", Control | StopsOperator, (*scene).removeOperator},
		{"operator cut off", Control | Machine, (*scene).cutOperator},
		{"two operators", Control | Busy, (*scene).addOperator},
		{"API server killed", Control | StopsOperator, (*scene).killAPIServer},
	}
}
