// Package state holds everything that one reconcile knows about a cluster, as plain data: what the spec asks for, what
// exists in Kubernetes, and what etcd reported. It has no client and no clock, so code that receives it can decide but
// not act.
package state

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Cluster is one observation of an EtcdCluster. Planning does not modify it. Only act.Executor.Decide adds to it: the
// answers that a provisional decision has asked for.
type Cluster struct {
	// Now is the time of the observation.
	Now time.Time
	// ClockSkew is how far Now is ahead of the API server's clock. It is zero unless the difference is large.
	ClockSkew time.Duration
	// Object is the EtcdCluster as the user wrote it.
	Object *v1alpha1.EtcdCluster
	// NamespaceDeleting reports whether the namespace is being deleted, which means that nothing can be created in it. It
	// is only checked while a part of the cluster is missing or being deleted.
	NamespaceDeleting bool
	// DefaultVersion is the etcd version that a new cluster without spec.version gets.
	DefaultVersion string
	// Latch is the bootstrap record (the ConfigMap NAME-latch); nil if there is none.
	Latch *Latch
	// Members are the members that etcd lists or, while that list is unknown, those that the latch or an unretired volume
	// names. They are ordered by slot.
	Members []Member
	// Leftovers are Pods and volumes that belong to no member: they are retired, from an earlier generation, or have
	// another owner.
	Leftovers Leftovers
	// Etcd is what etcd reported about the cluster as a whole.
	Etcd Etcd
	// Nodes are the Kubernetes nodes on which members run or could run, by name. A node that is missing here does not
	// exist. It is nil if the operator has no permission to read nodes.
	Nodes map[string]Node
	// GoneSince is when the operator first saw that a node on which a member ran no longer exists, by the node's name.
	GoneSince map[string]time.Time
	// NoRoom reports whether a new member could not be scheduled. It is only looked up while a voter lacks its node.
	NoRoom bool
	// Spare is a node that could run a member and has none. It is only looked up when another node is Crowded.
	Spare string
	// Movable are the members on the Crowded node whose volumes can be attached to Spare.
	Movable []string
	// Supplies are by StorageClass. They are only read while a new volume is needed, or etcd does not serve.
	Supplies map[string]Supply
	// Zones is the number of zones that the nodes have. It is only counted while there is a MajorityZone.
	Zones int
	// MemberServices are the slots that have a member Service, so clients may know their names.
	MemberServices []int
	// PeerAddresses are the addresses of the slots' Services for peers.
	PeerAddresses map[int]string
	// DefaultPeerAddresses applies without spec.peerAddresses; empty means Stable.
	DefaultPeerAddresses v1alpha1.PeerAddresses
	// ServiceQuotas name the ResourceQuotas that every Service counts against, unless QuotasUnknown.
	ServiceQuotas []string
	QuotasUnknown bool
	// Steered reports whether any Service selects Pods by their label for clients, and AvoidedSlots are the slots whose
	// member Services do.
	Steered      bool
	AvoidedSlots []int
	// Aliases are the names in spec.clientService.aliases. They are only read once the cluster has formed, and before the
	// consent to a takeover.
	Aliases []Alias
	// AliasSlices are the Services for which the cluster has an EndpointSlice, and Routes is where those can lead.
	AliasSlices []string
	Routes      Routes
	// PreviousVolumes are the PVCs that v1alpha1.AnnotationPreviousVolumes names. They are only looked up while the
	// cluster MayStartEmpty.
	PreviousVolumes []string
	// Retained are PVCs that are named like a member's and belong to none: retired ones, and those that lack the
	// cluster's label. The latter are only looked up for a new cluster, and while members' PVCs are missing.
	Retained []Volume
	// ArchiveSources are the cluster's EtcdArchives, and the archive that it restores from whenever it is new.
	ArchiveSources []ArchiveSource
	// PeerService is the headless peer Service; nil until it exists.
	PeerService *PeerService
	// Inspections are the Pods that read what remains on the members' volumes after a quorum loss.
	Inspections []Inspection
	// Reseeds are the records of approved recoveries and restores.
	Reseeds []*Reseed
	// Holder keeps the new volume of one of them attached; nil if there is none.
	Holder *Holder
	// GivenUp are salvage Pods of a recovery whose record was deleted.
	GivenUp []SeedPod
	// Restore is what spec.restore selects; nil if it is not set. RestoreProblem is why it could not be resolved.
	Restore        *Restore
	RestoreProblem string
	// RestoreAdvice is what to do about that, unless it says so itself.
	RestoreAdvice reasons.Action
	// Source is what is known about the etcd that the cluster takes over; nil if there is none.
	Source *TakeoverSource
	// OtherHistories are the waits of the cluster's EtcdArchives about other histories in their folders.
	OtherHistories []v1alpha1.Wait
	// Archives maps each EtcdArchive in the namespace to the name of its cluster. It is nil if they are unknown.
	Archives map[string]string
	// ImageRepository is the default repository of the etcd image; empty means the official one.
	ImageRepository string
	// OperatorImage is the image of this operator, which inspections run; empty when it is not known.
	OperatorImage string
	// OperatorPullSecrets are the image pull Secrets of the operator's own Pod.
	OperatorPullSecrets []string
	// PlatformIDs reports whether the platform chooses the user and groups of Pods, as OpenShift does.
	PlatformIDs bool
	// TLS is what is known about the certificates; nil if the cluster does not use TLS.
	TLS *TLS
	// Authentication is the state of etcd's authentication and users.
	Authentication Authentication
	// PDB is the PodDisruptionBudget; nil when there is none.
	PDB *PDB
	// KeptInServices is a Pod whose withdrawal from the Services Kubernetes has refused.
	KeptInServices types.UID
	// Progressed is when the cluster last reached a milestone, was Ready, or had a known cause that requires action.
	Progressed time.Time
	// Differences caches comparisons during one decision; nil outside of a decision.
	Differences map[Comparison]Difference `json:"-"`
}

// Etcd is what etcd reported about the cluster as a whole.
type Etcd struct {
	// Listed reports whether Members come from a linearizable list of a member whose cluster ID was verified.
	Listed bool
	// ClusterID is the ID that came with the list, or that the latch records; 0 when none is known.
	ClusterID uint64
	// Serving reports whether a linearizable read succeeded, which proves that the cluster has quorum.
	Serving bool
	// ReadLate reports whether that read timed out.
	ReadLate bool
	// Forbidden reports whether etcd's authentication keeps the operator from changing the membership, even if it can
	// still list the members.
	Forbidden bool
	// ClientsLockedOut reports whether authentication was enabled by hand, without the user that NAME-client-tls names.
	ClientsLockedOut bool
	// AuthenticationOff reports whether etcd said that its authentication is off. It is not asked while the operator
	// manages authentication.
	AuthenticationOff bool
	// Leader is the member ID that the voters agree on; 0 when there is none.
	Leader uint64
	// Alarms are the active alarms.
	Alarms []Alarm
	// Hashing reports whether the operator is having the members hash their data; see Member.Hash.
	Hashing bool
	// ComparisonDue reports whether running members must be compared, and Sampling whether that is being decided.
	ComparisonDue, Sampling bool
	// DifferenceSuspected reports whether the comparison is due because the members' writes or hashes have differed.
	DifferenceSuspected bool
	// ComparisonErr is why the last attempt to hash the members of Cluster.ToCompare failed; empty if it did not.
	ComparisonErr string
	// History is only queried while the quota is reached and the spec allows a compaction.
	History History
	// FullAt is when the data will reach the quota if it keeps growing; zero if it does not grow, or is far from that.
	FullAt time.Time
	// Compaction is what the operator remembers of the last compaction that it started.
	Compaction Operation
	// FreedAt is when a compaction was last seen to free space. It is zero while no member is fragmented.
	FreedAt time.Time
	// Unmanaged are listed members whose peer URL matches none of the cluster's slots: they were added or changed by hand.
	// While the list is unknown, they are the voters that were added by hand, according to the members' own lists.
	Unmanaged []UnmanagedMember
	// WrongClusterID names members that answered with another cluster's ID.
	WrongClusterID []string
	// ClusterVersion is the minor version at which the members work together, such as "3.6". It is only queried while a
	// member's minor version differs from the desired one, or SnapshotTask waits for it. Otherwise it is empty.
	ClusterVersion string
	// VersionUndecided reports whether that query returned no version, or the 3.0 that etcd sets until its leader has
	// heard from all members.
	VersionUndecided bool
	// VersionStall is what the operator remembers of that.
	VersionStall VersionStall
	// ListsDiffer names the members whose own member list is unknown or differs from the linearizable one. It is queried
	// together with ClusterVersion.
	ListsDiffer []string
	// Err is the last error from listing the members; empty if the list is known.
	Err string
	// PeersErr says why the leader could not be asked for its active peers; see Member.Peer.
	PeersErr string
	// LinksRead reports whether the healthy followers were asked for Member.Links. That is only done before a step that
	// depends on them.
	LinksRead bool
	// ListenAgain is how long until another reading of the leader's metrics can prove that a peer is silent. The peer
	// counts as active until then. It is zero if another reading would prove nothing new.
	ListenAgain time.Duration
	// MeasureAgain is how long until the members' speed should be read again; zero if there is no reason to.
	MeasureAgain time.Duration
	// Written reports whether clients have written within the last minute.
	Written bool
	// CutShort reports whether the requests got too little time for a slow member, so that a missing Pod is recreated
	// at once. Such an observation is safe to act on, but may miss a quorum.
	CutShort bool
}

// VersionStall is a cluster version that stays undecided although all members are healthy.
type VersionStall struct {
	// Since is when that began under the current leader; zero if it is not so now.
	Since time.Time
	// Leaders are the members that have led meanwhile, in that order.
	Leaders []uint64
}

// UnmanagedMember is a listed member whose peer URL does not belong to the cluster.
type UnmanagedMember struct {
	ID       uint64
	PeerURLs []string
	Learner  bool
}

// String describes the member in a message.
func (m UnmanagedMember) String() string {
	return fmt.Sprintf("%x at %s", m.ID, strings.Join(m.PeerURLs, ","))
}

// EncodeUnmanaged returns the subject of an UnmanagedMember wait. It is a stored format, so it does not use String.
func EncodeUnmanaged(voters []UnmanagedMember) string {
	entries := make([]string, len(voters))
	for i, m := range voters {
		entries[i] = strconv.FormatUint(m.ID, 16) + " at " + strings.Join(m.PeerURLs, ",")
	}
	return strings.Join(entries, "; ")
}

// DecodeUnmanaged reverses EncodeUnmanaged. It skips entries that it cannot read.
func DecodeUnmanaged(subject string) []UnmanagedMember {
	var members []UnmanagedMember
	for text := range strings.SplitSeq(subject, "; ") {
		hex, urls, _ := strings.Cut(text, " at ")
		if id, err := strconv.ParseUint(hex, 16, 64); err == nil {
			members = append(members, UnmanagedMember{ID: id, PeerURLs: strings.Split(urls, ",")})
		}
	}
	return members
}

// Leftovers are objects that belong to no member.
type Leftovers struct {
	// Pods of removed members and of earlier generations.
	Pods []Pod
	// Volumes that are retired or from an earlier generation. They are never started again.
	Volumes []Volume
	// Foreign are objects that carry the cluster's label or name but belong to something else, such as a predecessor with
	// the same name that is being deleted. The operator never uses them, and waits until they are deleted.
	Foreign []ForeignObject
	// Copies are the foreign Pods that belong to the members of a cluster in another namespace.
	Copies []CopiedPod
}

// CopiedPod is a member's Pod that a tool has restored into another namespace.
type CopiedPod struct {
	Name string
	UID  types.UID
	// From is the original's namespace.
	From        string
	Terminating bool
	// Initializing reports whether an init container has yet to finish. Velero restores files meanwhile.
	Initializing bool
}

// ForeignObject carries the cluster's label or name, but is not used by it.
type ForeignObject struct {
	Kind string
	Name string
	// Problem says what is wrong with one of the cluster's own objects; empty if the object belongs to something else.
	Problem string
}

func (o ForeignObject) String() string {
	if o.Problem == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Name + " (" + o.Problem + ")"
}

// Node is the part of a Kubernetes node that the planner needs.
type Node struct {
	// Zone is its label topology.kubernetes.io/zone.
	Zone  string
	Ready bool
	// NotReadySince is when the node stopped being ready, or when this operator first saw that, whichever is later. It is
	// zero if the node is ready or the time is unknown.
	NotReadySince time.Time
	// ReadySince is when it last became ready; zero if it is not ready.
	ReadySince time.Time
	// OutOfService reports whether the node has the taint node.kubernetes.io/out-of-service, with which an administrator
	// confirms that nothing runs there anymore.
	OutOfService bool
	// Unschedulable reports whether the node is cordoned, or an autoscaler is about to remove it.
	Unschedulable bool
	// Repels reports whether it has a taint that the members do not tolerate, other than those that Kubernetes sets and
	// removes by itself (node.kubernetes.io/...).
	Repels bool
}

// PeerService is the part of the headless peer Service that the planner needs.
type PeerService struct {
	// IPv6 reports whether its first IP family is IPv6, in which case members listen on [::].
	IPv6 bool
}

// PDB is the PodDisruptionBudget as Kubernetes reports it.
type PDB struct {
	// VotersOnly means that it would not cover a Pod that has left the Services for its removal.
	VotersOnly bool
	// MinAvailable that its spec asks for.
	MinAvailable int
	// Observed reports whether the disruption controller has seen this spec and none of the evictions that it granted is
	// pending.
	Observed bool
}

// Latch records the bootstrap. It is created exclusively before the first Pod and lives as long as the volumes.
type Latch struct {
	// UID and ResourceVersion of the object that holds it.
	UID             types.UID
	ResourceVersion string
	// Owner is the UID of the EtcdCluster that owns it; empty with reclaimPolicy Retain.
	Owner types.UID
	// Prunable reports whether a tool such as Argo CD may mistake it for one of its own objects and delete it.
	Prunable bool
	// Terminating reports whether the object is being deleted.
	Terminating bool
	// Generation counts bootstraps: 1, and one more for each that failed before a quorum was ever seen.
	Generation int64
	// Since is when this generation began.
	Since time.Time
	// Origin says where its first data came from, for the status. It is empty if that is unknown.
	Origin string
	// Token is etcd's --initial-cluster-token, unique to this generation.
	Token string
	// Size is the number of members that bootstrap starts.
	Size int
	// Version is the etcd version that was chosen when the latch was created, or that the members last settled on.
	Version string
	// Template is the last one with which a member was healthy for spec.minReadySeconds; see member.Template. It is empty
	// until a member is healthy. Canaries is zero unless the spec asks for another.
	Template string
	Canaries Canaries
	// LogSince is the earliest minor version, such as "3.6", whose entries may be in the members' logs; empty if unknown.
	LogSince string
	// Snapshots are the members that have saved a snapshot since then, so their logs hold no entries from an earlier minor
	// version.
	Snapshots []uint64
	// Saving reports whether etcd's downgrade was enabled only to force snapshots, and no member has been given the lower
	// minor version since.
	Saving bool
	// RaftSnapshot is zero unless a member runs an etcd that can forget its voters.
	RaftSnapshot RaftSnapshot
	// StaleVoters are the members that were seen to have forgotten a membership change.
	StaleVoters []uint64
	// InitialCluster is etcd's --initial-cluster of this generation.
	InitialCluster string
	// Launched are the members whose volume (or Pod, when ephemeral) was created or may have been. Each ID is written here
	// before the creation. If such a volume is missing, the member has lost its data and must not start empty.
	Launched []uint64
	// Learners records the learners that were removed because their data never arrived, until no voter is missing.
	Learners Backoff
	// Formed reports whether a quorum of sealed members was ever seen. From then on nothing is bootstrapped again.
	Formed bool
	// ClusterID that etcd derives from InitialCluster and Token.
	ClusterID uint64
}

// ReclaimPolicy is the policy that the spec asks for, or its default.
func (c *Cluster) ReclaimPolicy() v1alpha1.ReclaimPolicy {
	s := c.Object.Spec.Storage
	if s.Ephemeral != nil {
		return v1alpha1.ReclaimDelete
	}
	return ptr.Deref(s.ReclaimPolicy, v1alpha1.ReclaimRetain)
}

// Ephemeral reports whether the members keep their data in their Pods.
func (c *Cluster) Ephemeral() bool { return c.Object.Spec.Storage.Ephemeral != nil }

// Replicas is the number of voters that the spec asks for.
func (c *Cluster) Replicas() int {
	return int(ptr.Deref(c.Object.Spec.Replicas, 3))
}

// MinReady is how long the other voters must have been ready before a rollout stops one.
func (c *Cluster) MinReady() time.Duration {
	return time.Duration(ptr.Deref(c.Object.Spec.MinReadySeconds, v1alpha1.DefaultMinReadySeconds)) * time.Second
}

// Version is the etcd version that the cluster should run: the one in the spec, or else the one chosen at its creation.
func (c *Cluster) Version() string {
	switch {
	case ptr.Deref(c.Object.Spec.Version, "") != "":
		return *c.Object.Spec.Version
	case c.Latch != nil && c.Latch.Version != "":
		return c.Latch.Version
	default:
		return cmp.Or(c.formerVersion(), c.DefaultVersion)
	}
}

// formerVersion is what a cluster that has lost its latch ran; empty for a new cluster.
func (c *Cluster) formerVersion() string {
	if served := c.LastReport().Version; served != "" {
		return served
	}
	for _, m := range c.Members {
		if m.Volume != nil && m.Volume.Version != "" {
			return m.Volume.Version
		}
	}
	return ""
}

// Hibernated reports whether the members should be stopped, with their data kept. A bootstrap finishes first. Ephemeral
// clusters are never stopped, because their data would be deleted with the Pods.
func (c *Cluster) Hibernated() bool {
	return ptr.Deref(c.Object.Spec.Hibernated, false) && c.Formed() && !c.Ephemeral() || c.StoppedForRollBack()
}

// Formed reports whether a quorum was ever seen. From then on there may be acknowledged data, so nothing is
// bootstrapped again.
func (c *Cluster) Formed() bool { return c.Latch != nil && c.Latch.Formed }

// WithoutPeerAddresses is the note about a cluster that cannot have stable peer addresses.
func WithoutPeerAddresses(why string) string {
	return "members have no stable peer addresses, so joins and restarts may wait for the DNS cache: " + why
}
