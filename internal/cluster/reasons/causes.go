package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Cause is a kind of trouble that may last until a person does something.
type Cause struct {
	// Reason is the word for it that people search for.
	Reason string
	// Passes is how long it may end by itself. Objects that GitOps applies come in any order, and nodes on demand.
	Passes time.Duration
	// Says is what is wrong, with %s for what it is about, and Do is what ends it.
	Says, Do string
}

const (
	// applied is how long it may take until everything that was to be applied with a cluster is there.
	applied = 2 * time.Minute
	// scaled is how long an autoscaler may take to add a node.
	scaled = 5 * time.Minute
	// unknown is how long something may last that no row knows.
	unknown = 10 * time.Minute
)

// Causes that Kubernetes tells of.
var (
	ImageNotFound = &Cause{"ImageNotFound", 0, "image %s does not exist", "Correct spec.version or spec.image"}
	// OperatorImageNotFound is about a Pod that runs the operator's own image.
	OperatorImageNotFound = &Cause{"ImageNotFound", 0, "image %s does not exist",
		"Deploy the operator with an image that all nodes can pull"}
	ImageDenied = &Cause{"ImageAccessDenied", applied, "the registry gives image %s to nobody without a password",
		"Name a Secret with one in spec.image.pullSecrets"}
	ImageNotPulled = &Cause{"ImageNotPulled", unknown, "image %s", "Make the registry reachable for the nodes"}
	OutOfMemory    = &Cause{"OutOfMemory", 0, "etcd was killed at its memory limit of %s",
		"Raise spec.podTemplate.spec.resources.limits.memory"}
	NodeOutOfMemory = &Cause{"OutOfMemory", 0, "etcd was killed, because its node ran out of memory%s",
		"Set spec.podTemplate.spec.resources.requests.memory to what it needs"}
	ObjectNotFound = &Cause{"ObjectNotFound", applied, "%s", "Create it, or correct its name in the spec"}

	StorageClassNotFound = &Cause{"StorageClassNotFound", applied, "StorageClass %s does not exist",
		"Create it, or name another one in spec.storage.storageClassName"}
	NoDefaultStorageClass = &Cause{"StorageClassNotFound", applied, "no StorageClass is the default one%s",
		"Name one in spec.storage.storageClassName"}
	VolumeNotProvisioned = &Cause{"VolumeNotProvisioned", unknown, "no volume was made for claim %s",
		"Its events say why: kubectl describe pvc"}

	NoRoom = &Cause{"Unschedulable", scaled, "no node has room: %s",
		"Add a node, or lower spec.podTemplate.spec.resources.requests"}
	NoNodeAdmits = &Cause{"Unschedulable", scaled, "no node admits the Pod: %s",
		"Add such a node, or change the affinity, nodeSelector or tolerations in spec.podTemplate.spec"}
	Unschedulable = &Cause{"Unschedulable", unknown, "no node takes the Pod: %s", "Change what the message names"}

	CrashLoop = &Cause{"CrashLoopBackOff", unknown, "container %s",
		"Its log says why: kubectl quorate logs"}
	MemberNotStarting = &Cause{"PodNotStarting", scaled, "%s", ""}
	PodNotStarting    = &Cause{"PodNotStarting", unknown, "a node does not start the Pod: %s",
		"The events of the Pod say why: kubectl describe pod"}

	QuotaExceeded = &Cause{"QuotaExceeded", applied, "ResourceQuota %s", "Raise the quota, or ask for less in the spec"}
	LimitExceeded = &Cause{"LimitRangeExceeded", applied, "a LimitRange does not permit what the spec asks for: %s",
		"Change the LimitRange, or the resources or storage.size of the spec"}
	// GrowthRefused is about volumes that exist.
	GrowthRefused = &Cause{v1alpha1.ReasonVolumeGrowthRefused, 0, "Kubernetes refuses to change volumes from %s", ""}
	// ImageNeverPulled is about an image that no node has.
	ImageNeverPulled = &Cause{"ImageNotFound", 0, "image %s is not on the node, and spec.image.pullPolicy is Never",
		"Correct spec.version or the policy"}
	PolicyViolated = &Cause{"PolicyViolated", applied, "%s",
		"Change the policy of the namespace, or spec.podTemplate, such as its securityContext"}
	RightsMissing = &Cause{"OperatorForbidden", applied, "the operator may not do its work: %s",
		"Apply the ClusterRole of this release again"}
	// Failed is whatever Kubernetes refuses for a reason that no other row knows.
	Failed = &Cause{v1alpha1.ReasonActionFailed, unknown, "Kubernetes does not do what the operator asks for: %s",
		"Look whether the API server and its webhooks answer"}
)

// Causes that the operator finds out itself.
var (
	WrongImage    = &Cause{"WrongImage", 0, "spec.image has %s", "Correct spec.image or spec.version"}
	VersionTooOld = &Cause{"VersionTooOld", 0, "%s", ""}
	DataLost      = &Cause{v1alpha1.ReasonQuorumLost, 0, "a majority has lost its data for good: %s", ""}
	DataDiffers   = &Cause{"DataDiffers", 0, "etcd accepts no writes, because the data of members differs: %s", ""}
	UnknownAlarm  = &Cause{v1alpha1.ReasonAlarm, 0, "etcd raises the alarm %s, which this operator does not know",
		"Look it up in the documentation of your etcd, and run etcdctl alarm disarm"}
	DiffersFromPeers = &Cause{"DataDiffers", 0, "a member refuses to start, because its data differs from a peer's%s", ""}
	DatabaseFull     = &Cause{"DatabaseFull", 0, "etcd accepts no writes, because %s reached the quota", ""}
	QuorumLost       = &Cause{v1alpha1.ReasonQuorumLost, time.Minute, "no majority of the members serves: %s",
		"Bring their nodes and volumes back"}
	Unreachable = &Cause{"MembersUnreachable", applied, "the operator cannot reach the members: %s",
		"Look at the NetworkPolicies and the network between the namespaces, and delete nothing"}
	AuthChangeRefused = &Cause{v1alpha1.ReasonAuthChangeRefused, 0, "%s", ""}
	UsersNotWritten   = &Cause{"UsersNotWritten", applied, "the operator cannot bring etcd's users up to date: %s",
		"End what the message names"}
)

// Causes has all of them, for whatever lists or explains them.
func Causes() []*Cause {
	return []*Cause{
		ImageNotFound, OperatorImageNotFound, ImageDenied, ImageNotPulled, OutOfMemory, NodeOutOfMemory, ObjectNotFound,
		StorageClassNotFound, NoDefaultStorageClass, VolumeNotProvisioned, NoRoom, NoNodeAdmits, Unschedulable, CrashLoop,
		MemberNotStarting, PodNotStarting, QuotaExceeded, LimitExceeded, GrowthRefused, ImageNeverPulled,
		PolicyViolated, RightsMissing, Failed, WrongImage,
		VersionTooOld, DataLost, DataDiffers, DiffersFromPeers, UnknownAlarm, DatabaseFull, QuorumLost, Unreachable,
		AuthChangeRefused, UsersNotWritten,
	}
}
