package plan

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

type (
	// ResizeVolumes makes claims ask for another size; an ensure. It destroys nothing: Kubernetes grows a volume or
	// leaves it as it is, and lets a claim ask for less only as long as its volume is smaller still.
	ResizeVolumes struct {
		// Size in bytes, and what they record as state.Volume.SizeInSpec.
		Size       int64
		SizeInSpec int64
		Claims     []Claim
		// Full means that a member found its volume full.
		Full bool
		Why  string
	}
	// RecordSizeInSpec writes into a volume's record the size in the spec, in bytes, that it was to have; an ensure.
	RecordSizeInSpec struct {
		Volume string
		Size   int64
	}
	// RecordCopies writes into a volume's record what defragmentations have left on it; an ensure.
	RecordCopies struct {
		Volume string
		Copies state.Copies
	}
	// Defragment rewrites a member's database without its unused space, in the background: the member does not answer
	// meanwhile, but goes on in raft.
	Defragment struct {
		Member string
		ID     uint64
		PodUID types.UID
	}
	// Compact drops etcd's history for ever, but for the latest revisions; in the background.
	Compact struct {
		// Keep is the number of revisions that are left.
		Keep int64
	}
	// DisarmAlarm ends an alarm.
	DisarmAlarm struct {
		Type   string
		Member uint64
	}
)

// Claim is a volume claim to change.
type Claim struct {
	Name string
	UID  types.UID
	// Request is what it asks for now, in bytes.
	Request int64
}

func (s ResizeVolumes) String() string {
	var names []string
	for _, c := range s.Claims {
		names = append(names, c.Name)
	}
	return fmt.Sprintf("expand %s to %s: %s", strings.Join(names, ", "), size(s.Size), s.Why)
}
func (s RecordSizeInSpec) String() string { return "record the size in the spec on " + s.Volume }
func (s RecordCopies) String() string     { return "record leftover defragmentation files on " + s.Volume }
func (s Defragment) String() string       { return "defragment " + s.Member }
func (s Compact) String() string {
	return "compact etcd's history, keeping the latest " + count(int(s.Keep), "revision")
}
func (s DisarmAlarm) String() string {
	return fmt.Sprintf("disarm the alarm %s of member %x", s.Type, s.Member)
}

// count is a number with its noun, which has a plain plural.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// size of so many bytes for people: rounded where it is no whole number of MiB.
func size(bytes int64) string {
	const mib = 1 << 20
	if bytes > mib {
		bytes = bytes / mib * mib
	}
	return resource.NewQuantity(bytes, resource.BinarySI).String()
}

func (ResizeVolumes) live() bool    { return false }
func (RecordSizeInSpec) live() bool { return false }
func (RecordCopies) live() bool     { return false }
func (Defragment) live() bool       { return true }
func (Compact) live() bool          { return true }
func (DisarmAlarm) live() bool      { return true }

// Ensures and steps of the recovery from a lost quorum.
type (
	// InspectVolume starts a Pod that reads, and only reads, what is on a member's volume.
	InspectVolume struct {
		Volume    string
		VolumeUID types.UID
		// Node to which the Pod must go; empty leaves it to the scheduler.
		Node string
		// Confirms is the token of the new cluster when no Pod of the lost one is there any more; empty else.
		Confirms string
	}
	// DeleteHelper deletes a Pod that is no member's: it inspected or salvaged data, or belongs to a cluster that was
	// given up, and its data is on a volume.
	DeleteHelper struct {
		Name string
		UID  types.UID
	}
	// BeginRecovery freezes evidence, plan and consent in an object of its own. The step itself destroys nothing.
	BeginRecovery struct {
		// Either Loss or Restore is set.
		Loss      state.QuorumLoss
		Restore   *state.Restore
		Confirmed []string
		Size      int
		Version   string
	}
	// Salvage creates the volume of the new cluster, and the Pod that brings the data of the chosen survivor onto it.
	Salvage struct {
		LossID string
		Volume string
		// Size of the volume, and what it records as state.Volume.SizeInSpec, in bytes; 0 stands for what the spec says.
		Size       int64
		SizeInSpec int64
	}
	// RecordSalvaged records on the new cluster's volume that it holds the data: it must never be started empty.
	// It is confirmed live, because a cache may show the report of a former Pod next to a claim that was made again.
	RecordSalvaged struct {
		Volume    string
		ClusterID uint64
	}
	// SwitchCluster lets the new cluster take the lost one's place: the latch becomes the new one's.
	SwitchCluster struct {
		LossID string
		Empty  bool
	}
	// KeepFormerVolumes marks the volumes of the lost cluster as retired: they are kept, and never started again.
	KeepFormerVolumes struct{ Volumes []string }
	// GiveUpRestore deletes the record of a restore that the spec does not ask for any more.
	GiveUpRestore struct {
		Record string
		UID    types.UID
	}
	// FinishRecovery records that the new cluster serves.
	FinishRecovery struct{ Record string }
)

func (s InspectVolume) String() string { return "inspect PVC " + s.Volume }
func (s DeleteHelper) String() string  { return "delete Pod " + s.Name }
func (s BeginRecovery) String() string {
	return (&state.Recovery{Restore: s.Restore}).Words().Begin
}
func (s Salvage) String() string { return "copy the data to the new PVC " + s.Volume }
func (s RecordSalvaged) String() string {
	return "record that PVC " + s.Volume + " holds the data"
}
func (s SwitchCluster) String() string {
	if s.Empty {
		return "start an empty cluster to replace the lost one"
	}
	return "start the cluster on its new volume"
}
func (s KeepFormerVolumes) String() string {
	return "keep " + strings.Join(s.Volumes, ", ") + " of the old cluster"
}
func (s GiveUpRestore) String() string  { return "cancel the restore that " + s.Record + " records" }
func (s FinishRecovery) String() string { return "record that the recovery is finished" }

func (InspectVolume) live() bool     { return false }
func (DeleteHelper) live() bool      { return false }
func (BeginRecovery) live() bool     { return true }
func (Salvage) live() bool           { return true }
func (RecordSalvaged) live() bool    { return true }
func (SwitchCluster) live() bool     { return true }
func (KeepFormerVolumes) live() bool { return false }
func (GiveUpRestore) live() bool     { return true }
func (FinishRecovery) live() bool    { return false }
