// Package steps lists what the operator can do, as plain data: to members (step.go), to data, and to supporting
// objects. Package plan chooses steps, and package act carries them out. The names of the types are released as
// metric labels.
package steps

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// Step is one action. Ensures are harmless and idempotent, and all of them run in every reconcile. At most one of the
// other steps runs. Steps are plain data and comparable by value.
type Step interface {
	// String describes the step as part of a sentence, for logs and events.
	String() string
	live() bool
}

// NeedsLiveConfirmation reports whether the cluster is observed again, bypassing the cache, and planned again just
// before the step runs. The step runs only if exactly the same step results. Every irreversible step needs this, as
// does any step that would be harmful with a stale view.
func NeedsLiveConfirmation(s Step) bool { return s.live() }

type (
	// CreateLatch starts a bootstrap: after it, and never again, members may start with state "new".
	CreateLatch struct {
		Size    int
		Version string
	}
	// RestartBootstrap abandons a generation that never formed, and starts another with a new identity.
	RestartBootstrap struct {
		Generation int64
		Size       int
		Version    string
	}
	// RestoreLatch recreates a lost latch from what the volumes or Pods record.
	RestoreLatch struct{ Latch state.Latch }
	// FormLatch records that a quorum of sealed members was seen. The cluster is never bootstrapped again.
	FormLatch struct{}
	// TrimLaunched drops removed members from the latch's list of launched members.
	TrimLaunched struct{ Removed []uint64 }
	// RecordVersion keeps the latch's record of the chosen version up to date.
	RecordVersion struct{ Version string }
	// SwitchVersion records a different minor version in the latch before the cluster has formed. Invariant: the previous
	// minor version has never run on any member's data.
	SwitchVersion struct{ Version string }
)

func (s CreateLatch) String() string {
	return fmt.Sprintf("bootstrap %s of etcd %s", state.Count(s.Size, "member"), s.Version)
}
func (s RestartBootstrap) String() string {
	return fmt.Sprintf("retry the bootstrap, generation %d", s.Generation)
}
func (s RestoreLatch) String() string  { return "recreate the bootstrap ConfigMap from the PVCs" }
func (s FormLatch) String() string     { return "record that the cluster has formed" }
func (s TrimLaunched) String() string  { return "drop removed members from the bootstrap ConfigMap" }
func (s RecordVersion) String() string { return "record the version " + s.Version }
func (s SwitchVersion) String() string {
	return "record the version " + s.Version + ", which is a different minor version"
}

func (CreateLatch) live() bool      { return true }
func (RestartBootstrap) live() bool { return true }
func (RestoreLatch) live() bool     { return true }
func (FormLatch) live() bool        { return false }
func (TrimLaunched) live() bool     { return false }
func (RecordVersion) live() bool    { return false }
func (SwitchVersion) live() bool    { return true }

type (
	// StartMembers creates the volumes and Pods of members that are not running.
	StartMembers struct{ Members []Launch }
	// UpdateStart gives a learner that never started the current member list.
	UpdateStart struct {
		Member string
		PodUID types.UID
		Start  state.Start
	}
	// DeletePod deletes a Pod to restart or hibernate its member, or because it no longer runs a member.
	DeletePod struct {
		Name string
		UID  types.UID
		Why  string
		// Force does not wait for the kubelet of a node that is not ready. Only for Pods of removed members, and of those
		// that a recovery leaves behind.
		Force bool
		// Drained cuts the preStop hook short. Only for Pods of removed members to which no Service leads.
		Drained bool
		// Version is recorded on the Volume first, and the Pod is recreated with it. Both are empty if the next decision
		// chooses the version.
		Volume, Version string
		// Record is written first if the restart has a budget; zero otherwise.
		Record RestartRecord
		// Unused is the PVC of a Pod in which etcd never ran, and records that after the deletion; empty for other Pods.
		Unused string
	}
)

// Launch is a member to start.
type Launch struct {
	Name        string
	Incarnation state.Incarnation
	Start       state.Start
	// Volume is the PVC's name, empty with ephemeral storage. VolumeUID is its UID, empty if it does not exist.
	Volume    string
	VolumeUID types.UID
	// First means that the incarnation never had a volume (or, when ephemeral, a Pod): the latch must record it before
	// one is created.
	First bool
	// Unused means that it has a volume on which no etcd ever ran.
	Unused bool
}

func (s StartMembers) String() string {
	names := make([]string, 0, len(s.Members))
	for _, m := range s.Members {
		names = append(names, m.Name)
	}
	return "start " + strings.Join(names, ", ")
}
func (s UpdateStart) String() string { return "give " + s.Member + " the current member list" }
func (s DeletePod) String() string   { return "delete Pod " + s.Name }

func (StartMembers) live() bool { return false }
func (UpdateStart) live() bool  { return false }
func (DeletePod) live() bool    { return true }

type (
	// AddLearner adds a member for the slot to etcd's list.
	AddLearner struct {
		Slot    int
		Name    string
		PeerURL string
	}
	// Promote makes a learner a voter. Its Pod gets the voter label first, so that the PDB counts it.
	Promote struct {
		Name   string
		ID     uint64
		PodUID types.UID
	}
	// MoveLeader transfers leadership.
	MoveLeader struct {
		From, To     string
		FromID, ToID uint64
	}
	// Retire records on the incarnation, before the removal is sent, that it is going to be removed. It is a step of its
	// own when the removal has to wait.
	Retire struct {
		Name   string
		Volume string
		PodUID types.UID
		// Evidence means that the volume's data is corrupt, and has to be kept after the removal.
		Evidence bool
		// Diverged means that it may also hold acknowledged writes that the other members lack.
		Diverged bool
	}
	// Resume reverts Retire: the member is still listed, and no longer needs to be removed.
	Resume struct {
		Name   string
		Volume string
		PodUID types.UID
	}
	// RemoveMember permanently removes a member from etcd, then retires its volume and deletes its Pod. If the operator
	// stops partway through, finishRemoval does the rest.
	RemoveMember struct {
		Name string
		ID   uint64
		Why  string
		// Record is written first; zero if it already has been.
		Record Retire
	}
	// RecordRetired records that etcd no longer lists the volume's member: it must never be started again.
	RecordRetired struct {
		Volumes []string
		// Diverged keeps the volumes; see Retire.
		Diverged bool
	}
	// DeleteVolume deletes a retired volume.
	DeleteVolume struct {
		Name string
		UID  types.UID
	}
)

func (s AddLearner) String() string { return "add " + s.Name + " as a learner" }
func (s Promote) String() string    { return "promote " + s.Name + " to a voter" }
func (s MoveLeader) String() string {
	return "transfer leadership from " + s.From + " to " + s.To
}
func (s Retire) String() string       { return "record that " + s.Name + " is about to be removed" }
func (s Resume) String() string       { return "keep " + s.Name }
func (s RemoveMember) String() string { return "remove member " + s.Name }
func (s RecordRetired) String() string {
	return "retire " + strings.Join(s.Volumes, ", ")
}
func (s DeleteVolume) String() string { return "delete the retired PVC " + s.Name }

func (AddLearner) live() bool    { return false }
func (Promote) live() bool       { return false }
func (MoveLeader) live() bool    { return false }
func (Retire) live() bool        { return false }
func (Resume) live() bool        { return false }
func (RemoveMember) live() bool  { return true }
func (RecordRetired) live() bool { return true }
func (DeleteVolume) live() bool  { return true }

// Changes of running Pods in place. ApplyPodMetadata, RecordVolumeVersion and RecordSnapshots are ensures.
type (
	// ApplyPodMetadata brings the user's labels and annotations of the Pod up to date.
	ApplyPodMetadata struct {
		Member string
		PodUID types.UID
	}
	// RecordSurge records on a member's volume, or on its Pod when ephemeral, that it stands in for one in a lower slot.
	RecordSurge struct {
		Member string
		Volume string
		PodUID types.UID
		// ScaledDown means that a scale-down frees that slot, not a relocation.
		ScaledDown bool
	}
	// RecordVolumeVersion records on a volume which version will run on it.
	RecordVolumeVersion struct{ Volume, Version string }
	// PatchPod changes the image of a running Pod, which restarts its container. The version is first recorded on its
	// volume (empty with ephemeral storage).
	PatchPod struct {
		Member  string
		PodUID  types.UID
		Volume  string
		Version string
		Image   string
	}
	// ResizePod changes the CPU and memory of a running Pod without restarting its container. Template identifies the
	// template that requests it.
	ResizePod struct {
		Member   string
		PodUID   types.UID
		Template string
	}
)

func (s ApplyPodMetadata) String() string { return "update the labels of " + s.Member }
func (s RecordSurge) String() string {
	if s.ScaledDown {
		return "record that " + s.Member + " will move to a lower name"
	}
	return "record that " + s.Member + " is a temporary extra member"
}
func (s RecordVolumeVersion) String() string {
	return "record on " + s.Volume + " that etcd " + s.Version + " will run on it"
}
func (s PatchPod) String() string {
	return "restart " + s.Member + " in place with the image " + s.Image
}
func (s ResizePod) String() string { return "resize CPU and memory of " + s.Member + " in place" }

func (RecordSurge) live() bool         { return false }
func (ApplyPodMetadata) live() bool    { return false }
func (RecordVolumeVersion) live() bool { return false }
func (PatchPod) live() bool            { return true }
func (ResizePod) live() bool           { return false }

type (
	// EnableDowngrade makes etcd lower its cluster version to the target minor version, such as "3.6", and convert its
	// data. With Save, the only purpose is to force snapshots, and no member is downgraded.
	EnableDowngrade struct {
		Target string
		Save   bool
	}
	// CancelDowngrade cancels etcd's downgrade.
	CancelDowngrade struct{ Target string }
	// RecordSnapshots records in the latch that these members saved a snapshot at the current minor version. Without
	// members it clears the record, before a member is downgraded.
	RecordSnapshots struct{ Members []uint64 }
)

func (s EnableDowngrade) String() string { return "enable etcd's downgrade to " + s.Target }
func (s CancelDowngrade) String() string { return "cancel etcd's downgrade to " + s.Target }
func (s RecordSnapshots) String() string {
	if len(s.Members) == 0 {
		return "clear the record of saved snapshots"
	}
	return "record that all members have saved a snapshot"
}

func (EnableDowngrade) live() bool { return true }
func (CancelDowngrade) live() bool { return true }
func (RecordSnapshots) live() bool { return false }
