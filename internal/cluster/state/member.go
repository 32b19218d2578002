package state

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Member is one member: a slot, joined with what etcd lists, its volume, its Pod and what it answered.
type Member struct {
	// Slot is the number in the member's name, stable across replacement.
	Slot int
	// Name is the member's, its Pod's and its Service's name.
	Name string
	// ID is etcd's member ID; it changes with the volume.
	ID uint64
	// Listed reports whether etcd lists the member (see Etcd.Listed).
	Listed bool
	// Learner reports whether it is listed as a learner.
	Learner bool
	// Started reports whether it has published its client URLs: it ran with its volume at least once.
	Started bool
	// Launched reports whether its volume (or Pod, when ephemeral) was created before, or may have been.
	Launched bool
	// Pod of this incarnation; nil when there is none.
	Pod *Pod
	// Volume of this incarnation; nil when there is none, and always with ephemeral storage.
	Volume *Volume
	// Probe is what the member answered.
	Probe Probe
	// Process is only checked while the member runs and does not answer.
	Process Process
	// Serves are the certificates that it was seen to serve.
	Serves Serves
	// Peer says whether the leader hears from the member, when it does not answer the operator.
	Peer Peer
	// PeerStuck is for how long at most the leader can still hold a connection to a member that it no longer hears. Etcd
	// closes it under a lock when the member is removed, and all writes wait for that (rafthttp, Transport.RemovePeer).
	PeerStuck time.Duration
	// Links are the peers that it reports as connected; nil if its metrics were not read. See Etcd.LinksRead.
	Links map[uint64]bool
	// Hash of its data; nil unless it was asked for, because an alarm says that a member's data is corrupt.
	Hash *Hash
	// Defragmentation is what the operator remembers of the last defragmentation of the process in Pod.
	Defragmentation Operation
	// Health is the verdict over Probe and Pod.
	Health Health
	// Reason says why the member is not healthy. It follows the member's name in a sentence.
	Reason string
}

// Health of a member.
type Health int

const (
	// Unhealthy members do not serve, or are not sealed yet.
	Unhealthy Health = iota
	// Unknown members cannot be reached although their Pods are ready. No change relies on such a member, and none is
	// removed for it.
	Unknown
	// Healthy members answered as themselves, follow the agreed leader, have applied their logs, and are sealed.
	Healthy
)

func (h Health) String() string {
	return [...]string{"Unhealthy", "Unknown", "Healthy"}[h]
}

// Sealed reports whether the member can never again start empty under its ID.
func (m Member) Sealed() bool { return m.Pod != nil && m.Pod.Sealed && m.RecordedStarted() }

// RecordedStarted reports whether the record of the incarnation (volume, or Pod when ephemeral) says that it ran.
func (m Member) RecordedStarted() bool {
	if m.Volume != nil {
		return m.Volume.Started
	}
	return m.Pod != nil && m.Pod.Started
}

// Retiring reports whether the member's removal was recorded, and is not finished or withdrawn.
func (m Member) Retiring() bool {
	if m.Volume != nil {
		return m.Volume.Retiring
	}
	return m.Pod != nil && m.Pod.Retiring
}

// Surge reports whether the member was added beyond the wanted number of voters, to stand in for members that are
// moved.
func (m Member) Surge() bool {
	if m.Volume != nil {
		return m.Volume.Surge
	}
	return m.Pod != nil && m.Pod.Surge
}

// Probe is what a member answered.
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
	// Revision is the latest of its data.
	Revision int64
	Learner  bool
	// DBSize, DBSizeInUse and Quota in bytes. Quota is 0 before etcd 3.6, which does not report it.
	DBSize      int64
	DBSizeInUse int64
	Quota       int64
	Errors      []string
	// StorageVersion is the minor that its data can be opened with, such as "3.6.0"; empty with etcd 3.5.
	StorageVersion string
	// DowngradeTarget is the minor to which a downgrade is enabled; empty when none is, and with etcd 3.5.
	DowngradeTarget string
	// Stalled reports whether a linearizable read through this voter failed while the cluster served.
	Stalled bool
	// Err says why it did not answer.
	Err string
	// Late reports whether it did not answer in time although it is connected. No event says when it answers again.
	Late bool
	// Forbidden reports whether it refused to answer because the operator is not one of its users.
	Forbidden bool
}

// Pod is a member's Pod, as far as it matters here.
type Pod struct {
	Name            string
	UID             types.UID
	ResourceVersion string
	// Owner is the UID of the controlling EtcdCluster.
	Owner types.UID
	Slot  int
	// Generation, MemberID and Volume name the incarnation. Volume is the claim's name; empty when ephemeral.
	Generation int64
	MemberID   uint64
	Volume     string
	// Token and Size repeat the latch, so that a lost latch can be restored.
	Token string
	Size  int
	// Sealed reports whether its --initial-cluster-state is existing and its list holds only itself.
	Sealed bool
	// SealedAfter is the number of times that the container had been restarted when the Pod was sealed; 0 when it was
	// created sealed.
	SealedAfter int
	// InitialCluster is the list it starts with.
	InitialCluster string
	// Voter reports whether it carries the voter label, which the PodDisruptionBudget counts.
	Voter bool
	// Started, Retiring and Surge are the records of an ephemeral incarnation; see Volume.
	Started  bool
	Retiring bool
	Surge    bool
	// Unused reports whether no etcd had run on its volume when the Pod was created.
	Unused bool
	// Trust is the name of the ConfigMap with the CAs that it trusts; empty when it speaks plain text.
	Trust string
	// Certificates is the revision of the certificates that the kubelet was last told to bring up to date.
	Certificates string
	// Applied is the part of the spec that it was last rendered from.
	Applied string
	// Version of etcd that it was rendered with, and the quota of its database in bytes; 0 when it has none.
	Version string
	Quota   int64
	// Args are the flags that its etcd has, and Flags is a hash of those that it was given by the operator; empty in Pods
	// of former releases.
	Args  []string
	Flags string
	// Image is the image of etcd in its spec.
	Image string
	// PatchedContainer is the container that ran when the image was changed in place. While it still runs, the new image
	// does not. Empty when the image was never changed, or was changed while no container ran.
	PatchedContainer string
	// ImageRefused is an image that only a new Pod can get, because admission treats updates differently.
	ImageRefused string
	// Resize is what became of a change of cpu or memory in place.
	Resize Resize
	IP     string
	Node   string
	// Created is when Kubernetes accepted it, and Seen when this operator first saw it; see AwaitedSince.
	Created time.Time
	Seen    time.Time
	// Terminating reports whether it is being deleted; its containers may still run.
	Terminating bool
	// Forced reports whether its deletion does not wait for the kubelet. Only finalizers still keep it.
	Forced bool
	// GraceEnds is when the kubelet has to kill a Pod that is being deleted; zero for any other Pod.
	GraceEnds  time.Time
	Finalizers []string
	// HasLivenessProbe reports whether the kubelet restarts its etcd when that hangs.
	HasLivenessProbe bool
	// LastWarning is its latest warning event. It is only read once the cluster has stopped making progress.
	LastWarning string
	// Finished reports whether its containers ended and will not be started again.
	Finished bool
	// Running reports whether the etcd container runs, and RunningFor how long it has at the time of the observation.
	Running    bool
	RunningFor time.Duration
	// Loading reports whether the container runs and has not passed its startup probe yet. etcd reads the whole database
	// first, which takes minutes if it is large.
	Loading bool
	// RunningSince is when the container was started; zero when it does not run.
	RunningSince time.Time
	// Pinned is the node that the Pod must go to; empty when it may go anywhere.
	Pinned string
	// Tolerations are those that the Pod was given, by the spec and by admission.
	Tolerations []corev1.Toleration
	Ready       bool
	// Beside is what keeps the Pod from being ready other than etcd, such as a container that admission added, in the
	// words of Kubernetes; empty when nothing does.
	Beside string
	// NotReadySince is when it ceased to be ready, or when this operator first saw that if that was later; zero while it
	// is ready, or when that is not known.
	NotReadySince time.Time
	// ContainerID of the running container.
	ContainerID string
	Restarts    int
	// Waiting is why the container or the Pod does not run yet, in the words of Kubernetes.
	Waiting string
	// Trouble is what keeps it from running and may need a person; nil when Kubernetes tells of nothing.
	Trouble *reasons.Trouble
	// LastExit is how the container last ended; nil when it never did.
	LastExit *Exit
}

// Resize is what became of a change of cpu or memory in place.
type Resize struct {
	// Pending says why it is not done yet, in the words of Kubernetes; empty when there is none or it is done.
	Pending string
	// Infeasible reports whether the node can never fit it.
	Infeasible bool
	// Harmless reports whether the node merely has no room for it now, and the change lowers no limit. The member runs on
	// as it is, and cannot die of the change when it comes.
	Harmless bool
	// Refused is the template with which Kubernetes refused it; see resources.RefuseResize.
	Refused string
	// TooLarge reports whether it was refused because the node does not have that much.
	TooLarge bool
	// Room reports whether some node could run the Pod with as much as the spec asks for. It is only looked for when the
	// Pod's own node cannot, or the spec asks for more.
	Room bool
}

// Exit is how a container ended.
type Exit struct {
	Code int
	// Message is the end of its log.
	Message string
	At      time.Time
}

// Volume is a PersistentVolumeClaim and what it records about the incarnation whose data it holds.
type Volume struct {
	Name            string
	UID             types.UID
	ResourceVersion string
	// Owner is the UID of the EtcdCluster that owns it; empty with reclaimPolicy Retain.
	Owner types.UID
	// Prunable reports whether a tool such as Argo CD may take it for one of its own objects and delete it.
	Prunable bool
	Slot     int
	// Generation of the bootstrap that it belongs to.
	Generation int64
	// Token and Size repeat the latch, so that a lost latch can be restored.
	Token          string
	Size           int
	InitialCluster string
	ClusterID      uint64
	MemberID       uint64
	// Version of etcd that last ran on it, or is about to.
	Version string
	PeerURL string
	// Started reports whether the member was seen started on it: from then on it must never start empty.
	Started bool
	// Retiring is recorded before the member's removal is sent.
	Retiring bool
	// Retired is recorded once a linearizable list lacks the member: it must never be started again.
	Retired bool
	// Surge reports whether the member was added beyond the wanted number of voters.
	Surge bool
	// PersistentVolume that it is bound to, and the one that it recorded; they differ when a backup tool re-created it.
	PersistentVolume         string
	RecordedPersistentVolume string
	// Node on which its last Pod ran.
	Node        string
	Terminating bool
	// Deleted is when its deletion was requested; zero unless it is Terminating.
	Deleted time.Time
	// DiskGone reports whether Kubernetes found that the claim's PersistentVolume is gone, or bound to another claim.
	DiskGone bool
	// Disk is its PersistentVolume; nil when it has none yet, or the operator may not read them.
	Disk *Disk
	// Evidence reports whether its data is corrupt or made etcd crash. Such a volume is kept after its member was removed.
	Evidence bool
	// StorageClass that it was created with; empty when none was asked for. ActualStorageClass is the one that it has: the
	// default class, for example, or what an admission webhook has made of it.
	StorageClass       string
	ActualStorageClass string
	// ClassMissing reports whether there is no StorageClass of the name ActualStorageClass. It is only looked for while
	// the scheduler waits for the volume, and where the operator may read them.
	ClassMissing bool
	// Request is the size that the claim asks for, and Capacity what its volume has, both in bytes. Capacity is 0 before
	// it has a volume.
	Request  int64
	Capacity int64
	// SizeInSpec is the largest storage.size that the spec has asked for since the volume (or the one that it was sized
	// after) was made; in bytes. The volume may be larger: because the data needed it, or by an admission webhook or a
	// person. 0 when it is not recorded yet.
	SizeInSpec int64
	// Growth is how Kubernetes expands the volume.
	Growth Growth
	// Copies are what is recorded of defragmentations; see Member.Copies.
	Copies Copies
}

// Rebound reports whether the PVC is no longer bound to the PersistentVolume that it recorded, so its data may be an
// older copy. A PVC that is restored from a snapshot is not bound at all until a Pod uses it.
func (v Volume) Rebound() bool {
	return v.RecordedPersistentVolume != "" && v.RecordedPersistentVolume != v.PersistentVolume
}

// Rebound reports whether the member has a volume that is rebound.
func (m Member) Rebound() bool { return m.Volume != nil && m.Volume.Rebound() }

// HeldUp is Beside as an addition to a sentence.
func (p *Pod) HeldUp() string {
	if p.Beside == "" {
		return ""
	}
	return " (" + p.Beside + ")"
}

// AwaitedSince is since when the Pod is expected to run, by the operator's clock where that is known.
func (p *Pod) AwaitedSince() time.Time {
	if p.Seen.IsZero() {
		return p.Created
	}
	return p.Seen
}
