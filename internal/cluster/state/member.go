package state

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Member is one etcd member: its name, combined with its entry in etcd's member list, its volume, its Pod and its
// probe.
type Member struct {
	// Slot is the number in the member's name, stable across replacement.
	Slot int
	// Name is the member's, its Pod's and its Service's name.
	Name string
	// ID is etcd's member ID; it changes with the volume.
	ID uint64
	// Listed reports whether etcd lists the member (see Etcd.Listed).
	Listed bool
	// PeerURL is the URL at which etcd lists the member; empty while the list is unknown.
	PeerURL string
	// Learner reports whether etcd lists the member as a learner.
	Learner bool
	// Started reports whether the member has published its client URLs, which means that it ran with its volume at least
	// once.
	Started bool
	// Launched reports whether the member's volume (or Pod, when ephemeral) was created before, or may have been.
	Launched bool
	// Pod is the Pod that was created for this member ID; nil when there is none.
	Pod *Pod
	// NoPodSince is when the operator first saw the member without a Pod; zero while it has one.
	NoPodSince time.Time
	// Volume is the PVC that was created for this member ID; nil when there is none, and always with ephemeral storage.
	Volume *Volume
	// Probe is what the member answered.
	Probe Probe
	// RaftVoters says whether the member's raft configuration has the members that etcd lists.
	RaftVoters RaftVoters
	// Process says why etcd does not answer, such as being hung or busy. It is only checked while the member runs and does
	// not answer.
	Process UnresponsiveProcess
	// Certificates are the certificates that the member was seen serving.
	Certificates ServedCertificates
	// Peer says whether the leader hears from the member, when it does not answer the operator.
	Peer LeaderConnection
	// PeerStuck is how much longer, at most, the leader may keep a connection to a member that it no longer hears from.
	// etcd closes the connection under a lock when the member is removed, and all writes wait for that (rafthttp,
	// Transport.RemovePeer).
	PeerStuck time.Duration
	// SnapshotSince is when the operator first saw the leader's current attempt to send this learner a snapshot. It is
	// zero if there is no such attempt.
	SnapshotSince time.Time
	// ShutDown reports whether an etcd that is being stopped for its removal has left both its clients and raft. The
	// kubelet reports its exit up to 2 s later.
	ShutDown bool
	// Links are the IDs of the peers that the member reports as connected; nil if its metrics were not read. See
	// Etcd.LinksRead.
	Links map[uint64]bool
	// MetricsTooLarge reports whether the last metrics from the member's Pod exceeded the operator's limits.
	MetricsTooLarge bool
	// Hash is the hash of the member's data. It is nil except during a corruption alarm and for Cluster.VotersToHash.
	Hash *Hash
	// Defragmentation is what the operator remembers of the last defragmentation of the process in Pod.
	Defragmentation BackgroundOperation
	// CleanStop is the UID of the member's latest Pod if the operator saw that Pod's etcd shut down cleanly, and otherwise
	// empty.
	CleanStop types.UID
	// Slowness says whether reads through the member are late. Avoided reports whether the operator has taken the member
	// out of the Services for clients.
	Slowness Slowness
	Avoided  bool
	// OOMKill is when etcd was last OOM-killed with the memory that it has now; nil if that was over an hour ago.
	OOMKill *OOMKill
	// Health is derived from Probe and Pod.
	Health Health
	// Reason says why the member is not healthy. It follows the member's name in a sentence.
	Reason string
}

// Health of a member.
type Health int

const (
	// Unhealthy members do not serve, or have only just started, and are not yet barred from starting on an empty volume.
	Unhealthy Health = iota
	// Unknown members are unreachable although their Pods are ready. No change relies on such a member, and it is never
	// removed for being unreachable.
	Unknown
	// Healthy members answered as themselves, follow the agreed leader, have applied their logs, and are barred from
	// starting on an empty volume.
	Healthy
)

func (h Health) String() string {
	return [...]string{"Unhealthy", "Unknown", "Healthy"}[h]
}

// IsBarredFromEmptyStart reports whether the member's Pod and records are marked as having run, so that the member can
// never again start with an empty volume under its ID.
func (m Member) IsBarredFromEmptyStart() bool {
	return m.Pod != nil && m.Pod.Sealed && m.IsRecordedAsStarted()
}

// IsRecordedAsStarted reports whether an annotation on the member's PVC, or on its Pod with ephemeral storage, says
// that the member has run.
func (m Member) IsRecordedAsStarted() bool {
	if m.Volume != nil {
		return m.Volume.Started
	}
	return m.Pod != nil && m.Pod.Started
}

// NeverAnswered reports whether the member has never responded. Started proves less: a new member publishes its
// name before it receives the snapshot.
func (m Member) NeverAnswered() bool { return !m.IsRecordedAsStarted() && !m.Probe.Answered }

// Retiring reports whether the member's removal was recorded, and is not finished or withdrawn.
func (m Member) Retiring() bool {
	if m.Volume != nil {
		return m.Volume.Retiring
	}
	return m.Pod != nil && m.Pod.Retiring
}

// IsTemporaryExtraVoter reports whether the member is an extra voter that temporarily stands in for members that are
// being relocated.
func (m Member) IsTemporaryExtraVoter() bool {
	if m.Volume != nil {
		return m.Volume.Surge
	}
	return m.Pod != nil && m.Pod.Surge
}

// ScaledDown reports whether a scale-down has kept this member and removed one with a lower number, so that this
// member's number is beyond spec.replicas.
func (m Member) ScaledDown() bool {
	if m.Volume != nil {
		return m.Volume.ScaledDown
	}
	return m.Pod != nil && m.Pod.ScaledDown
}

// Probe is what a member answered to the operator's status request and test reads.
type Probe struct {
	// Answered reports whether the member answered at all; the other fields mean nothing otherwise.
	Answered  bool
	ClusterID uint64
	MemberID  uint64
	Version   string
	Leader    uint64
	Term      uint64
	Committed uint64
	Applied   uint64
	// Revision is the latest revision of the member's data.
	Revision int64
	Learner  bool
	// DBSize, DBSizeInUse and Quota in bytes. Quota is 0 before etcd 3.6, which does not report it.
	DBSize      int64
	DBSizeInUse int64
	Quota       int64
	Errors      []string
	// StorageVersion is the minor version that can open the member's data, such as "3.6.0"; empty with etcd 3.5.
	StorageVersion string
	// DowngradeTarget is the minor to which a downgrade is enabled; empty when none is, and with etcd 3.5.
	DowngradeTarget string
	// Stalled reports whether a linearizable read through this voter failed while the cluster served.
	Stalled bool
	// Reads counts the linearizable test reads through this member, and ReadTime is how long the slowest took.
	Reads    int
	ReadTime time.Duration
	// PingTime is the duration of a request that needs neither the member's disk nor a peer; zero if none succeeded. Such
	// requests are only made after a late read.
	PingTime time.Duration
	// Err says why the member did not answer.
	Err string
	// Late reports whether the member is connected but did not respond in time. No event signals when it responds again.
	Late bool
	// Refused means that the connection was refused: the member's machine responded, and nothing listens on the port.
	Refused bool
	// Forbidden reports whether the member refused to answer because the operator is not one of its users.
	Forbidden bool
}

// Alive reports whether the process answered any request.
func (p Probe) Alive() bool { return p.Answered || p.PingTime > 0 }

// Volume is a PersistentVolumeClaim and what its annotations record about the member whose data it holds.
type Volume struct {
	Name            string
	UID             types.UID
	ResourceVersion string
	// Owner is the UID of the EtcdCluster that owns the PVC; empty with reclaimPolicy Retain.
	Owner types.UID
	// Prunable reports whether a tool such as Argo CD may mistake the PVC for one of its own objects and delete it.
	Prunable bool
	Slot     int
	// Generation is the bootstrap attempt that the volume belongs to; see Latch.Generation.
	Generation int64
	// Token and Size are copies from the latch ConfigMap, so that it can be recreated if it is lost.
	Token     string
	Size      int
	ClusterID uint64
	MemberID  uint64
	// Version is the etcd version that last ran on the volume, or is about to.
	Version string
	PeerURL string
	// Started reports whether the member was seen running on the volume. From then on, the member must never start empty.
	Started bool
	// Unused reports whether etcd had never run on the volume when the operator deleted its last Pod, or that Pod was
	// refused.
	Unused bool
	// Authentication is the jobs.InitialAuthentication that a restore or recovery gave the database.
	Authentication string
	// Retiring means that the operator has begun to remove the member. It is recorded before the request is sent to etcd.
	Retiring bool
	// Retired means that the member has been removed, so that etcd must never start on this volume again. It is recorded
	// once a linearizable member list lacks the member.
	Retired bool
	// Surge reports whether the member was added beyond the wanted number of voters.
	Surge bool
	// ScaledDown reports whether a scale-down has left the member with a number beyond spec.replicas.
	ScaledDown bool
	// PersistentVolume is the volume that the PVC is bound to, and RecordedPersistentVolume the one that its annotation
	// names. They differ when a backup tool has recreated the PVC.
	PersistentVolume         string
	RecordedPersistentVolume string
	// Handle is the CSI driver's ID of the disk behind PersistentVolume; empty if there is none, or it is not known.
	// RecordedHandle is the one that the PVC's annotation names. They differ for a copy that kept the original's name.
	Handle         string
	RecordedHandle string
	// CopiedFrom is the namespace for which the PVC was created; empty if that is its own.
	CopiedFrom string
	// Node is where the member's last Pod ran, and NodeDrain is what was known about that node when it was last ready.
	Node        string
	NodeDrain   NodeDrain
	Terminating bool
	// Deleted is when the PVC's deletion was requested; zero unless Terminating is set.
	Deleted time.Time
	// NoneFree reports whether the PVC's Pod is pending because none of the hand-made PersistentVolumes is free.
	NoneFree bool
	// PVGone reports whether Kubernetes found the PVC's PersistentVolume missing, or bound to another PVC.
	PVGone bool
	// PV is the PVC's PersistentVolume; nil if the PVC is not bound yet, or the operator has no permission to read it.
	PV *PV
	// Evidence means that the PVC is kept for investigation after its member's removal, because its data may differ from
	// the cluster's, or made etcd crash.
	Evidence bool
	// Diverged reports whether a volume that is kept as Evidence may hold acknowledged writes that the cluster lacks.
	Diverged bool
	// StorageClass is the class that the operator requested; empty if none was requested. ActualStorageClass is the class
	// that the PVC has, such as the default class or one that an admission webhook set.
	StorageClass       string
	ActualStorageClass string
	// ClassMissing reports whether no StorageClass is named ActualStorageClass. It is only checked while the scheduler
	// waits for the volume, and if the operator has permission to read StorageClasses.
	ClassMissing bool
	// Provisioner is the storage driver that Kubernetes has asked for the volume; empty until it has.
	Provisioner string
	// Request is the size that the PVC requests, and Capacity the size of its volume, both in bytes. Capacity is 0 until
	// the PVC is bound.
	Request  int64
	Capacity int64
	// SizeInSpec is the largest storage.size, in bytes, that the spec has asked for since this volume (or the one it was
	// sized after) was created. The volume may be larger, because the data needed it or because an admission webhook or an
	// administrator changed it. It is 0 if not recorded yet.
	SizeInSpec int64
	// Growth is the status of the volume's expansion.
	Growth VolumeExpansion
	// Attributes is the PVC's VolumeAttributesClass, and the status of its change.
	Attributes VolumeAttributes
	// Copies records the temporary files of defragmentations; see Member.DefragmentationLeftovers.
	Copies DefragmentationLeftovers
	// Created is when Kubernetes accepted the PVC.
	Created time.Time
	// SlowRestart records the restarts for being slow or hung, and DefragmentationRestart the defragmentations.
	// DefragmentationRestart.Target is set from the restart until the member may have clients again.
	SlowRestart            Backoff
	DefragmentationRestart Backoff
}

// NodeDrain is what a PVC records about its member's node, because a node that is down or deleted no longer shows it.
type NodeDrain struct {
	// Cordoned reports whether the node was cordoned, or an autoscaler was about to remove it.
	Cordoned bool
	// Stopped reports whether the node's kubelet had stopped the member, which has had no node since.
	Stopped bool
	// ZoneDown reports whether the node's whole zone was down, and has had no ready node since.
	ZoneDown bool
}

// IsReboundToOtherPV reports whether the PVC is no longer bound to the PersistentVolume that it recorded, so its data
// may be an older copy. A PVC that is restored from a snapshot is not bound at all until a Pod uses it. One from
// another namespace counts too, whatever it is bound to. UIDs prove nothing, because a disk can get a new
// PersistentVolume and keep its data.
func (v Volume) IsReboundToOtherPV() bool {
	otherName := v.RecordedPersistentVolume != "" && v.RecordedPersistentVolume != v.PersistentVolume
	otherDisk := v.RecordedHandle != "" && v.Handle != "" && v.RecordedHandle != v.Handle
	return v.CopiedFrom != "" || otherName || otherDisk
}

// NeverBound reports whether the PVC has never had a PersistentVolume, and so holds no data.
func (v Volume) NeverBound() bool {
	return v.PersistentVolume == "" && !v.IsReboundToOtherPV() && !v.Started
}

// IsReboundToOtherPV reports whether the member's PVC is now bound to another PersistentVolume, whose data may be an
// older copy.
func (m Member) IsReboundToOtherPV() bool { return m.Volume != nil && m.Volume.IsReboundToOtherPV() }

// CopiedFrom is the namespace from which the members' PVCs were copied; empty if they were created here.
func (c *Cluster) CopiedFrom() string {
	for _, m := range c.Members {
		if m.Volume != nil && m.Volume.CopiedFrom != "" {
			return m.Volume.CopiedFrom
		}
	}
	return ""
}
