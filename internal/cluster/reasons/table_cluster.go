package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Quorum and members.
var (
	QuorumLost = row(Cause{
		Reason: v1alpha1.ReasonQuorumLost, Degrades: true, Passes: time.Minute, Runbook: "quorum-lost",
		Says: "the cluster has no quorum: %s",
		Do:   "Bring these members back: check their Pods, nodes and volumes, and do not delete any PVC",
	})
	DataLost = QuorumLost.after(0).variant(
		"a majority of the members has permanently lost its data: %s",
		"Bring one of them back, or review the recovery plan with kubectl quorate recover")
	AwaitedMember = row(Cause{Reason: v1alpha1.ReasonMemberUnhealthy, Runbook: "member-lost"}).after(never)
	MemberRemoved = row(Cause{Reason: "MemberRemoved", Degrades: true})
	Unreachable   = row(Cause{
		Reason: "MembersUnreachable", Passes: applied, Runbook: "blind",
		Says: "the operator cannot reach the members: %s",
		Do:   "Check the NetworkPolicies and the network between the namespaces, and do not delete anything",
	})
	PeersDisconnected = row(Cause{
		Reason: "PeersDisconnected", Passes: time.Minute, Runbook: "stuck-change",
		Says: "%s reach the leader but not each other, so stopping or moving the leader could cost the quorum",
		Do:   "Check DNS, and allow TCP port 2380 between the members' Pods and nodes",
	})
	MemberIsolated = row(Cause{
		Reason: "MemberIsolated", Passes: time.Minute, Runbook: "member-lost",
		Says: "%s is running, but cannot reach the leader",
		Do:   "Check DNS, and allow TCP port 2380 between the members' Pods and nodes",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonMemberLost, NeedsPerson: true, Degrades: true, OwnAdvice: true, Runbook: "member-lost",
		Do: "Bring its node or volume back, or replace the member with kubectl quorate replace",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonVolumeWiped, NeedsPerson: true, Degrades: true, OwnAdvice: true, Runbook: "member-lost",
		Do: "Put its data back, or replace the member with kubectl quorate replace",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonVolumeRebound, NeedsPerson: true, Degrades: true, OwnAdvice: true, Runbook: "quorum-lost",
		Do: "Keep the PVCs, and review the plan with kubectl quorate recover",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonWrongClusterID, NeedsPerson: true, Degrades: true, OwnAdvice: true,
		Runbook: "stuck-change",
		Do:      "Put back the volumes that hold this cluster's data",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonUnmanagedMember, NeedsPerson: true, OwnAdvice: true, Runbook: "stuck-change",
		Do: "Check the peer URLs with etcdctl member list, and remove only members that were added by hand",
	})
)

// Data and disk space.
var (
	DataDiffers = row(Cause{
		Reason: "DataDiffers", Runbook: "alarm-corrupt",
		Says: "etcd rejects writes because the members' data is inconsistent: %s",
		Do:   "Find out which member has the correct data before you delete anything",
	})
	DiffersFromPeers = DataDiffers.variant(
		"a member refuses to start because its data differs from a peer's",
		"Find out which member has the correct data before you delete anything")
	UnknownAlarm = row(Cause{
		Reason: v1alpha1.ReasonAlarm, Degrades: true, Runbook: "alarm-nospace",
		Says: "etcd raised the alarm %s, which this operator does not recognize",
		Do:   "Look it up in the documentation of your etcd version, fix its cause, and run etcdctl alarm disarm",
	})
	DatabaseFull = row(Cause{
		Reason: "DatabaseFull", Runbook: "alarm-nospace",
		Says: "etcd rejects writes because %s reached the database quota",
		Do:   "Delete keys and compact the history, or raise spec.etcd.quotaBackendBytes",
	})
	HistoryGrowing = row(Cause{
		Reason: "HistoryGrowing", Runbook: "alarm-nospace",
		Says: "the database uses more than %s of its quota and its history is not being compacted, so writes will stop",
		Do:   "Set spec.etcd.autoCompaction, for example to {mode: Periodic, retention: 1h}",
	})
	VolumeFull = row(Cause{
		Reason: v1alpha1.ReasonVolumeFull, NeedsPerson: true, Degrades: true, OwnAdvice: true,
		Runbook: "alarm-nospace",
		Do:      "Raise spec.storage.size, or set spec.storage.maxSize to let volumes grow automatically",
	})
)

// The spec, and objects that it conflicts with.
var (
	_ = row(Cause{
		Reason: v1alpha1.ReasonInvalidSpec, NeedsPerson: true, OwnAdvice: true, Runbook: "stuck-change",
		Do: "Correct the spec, or revert your last change to it",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonOwnershipConflict, NeedsPerson: true, OwnAdvice: true, Passes: applied,
		Runbook: "stuck-change",
		Do:      "Find out what owns the conflicting object, then rename or delete that object, or use another name",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonVersionRefused, NeedsPerson: true, OwnAdvice: true, Runbook: "stuck-change",
		Do: "Set spec.version back to the version that the members run",
	})
	VersionTooOld = row(Cause{
		Reason: "VersionTooOld", Runbook: "stuck-change",
		Do: "Upgrade spec.version one minor version at a time",
	})
	WrongImage = row(Cause{
		Reason: "WrongImage", Runbook: "stuck-change",
		Says: "spec.image contains %s",
		Do:   "Correct spec.image or spec.version",
	})
	RestoreRefused = row(Cause{
		Reason: v1alpha1.ReasonRestoreRefused, NeedsPerson: true, OwnAdvice: true, Runbook: "stuck-change",
		Do: "Correct spec.restore, or remove it",
	})
	// ArchiveNotApplied is RestoreRefused for a new cluster whose EtcdArchive may be next in the same set of manifests.
	ArchiveNotApplied = RestoreRefused.after(applied)
	RestoreFailed     = row(Cause{
		Reason: "RestoreFailed", Passes: applied, Runbook: "stuck-change",
		Says: "no data has been changed, because the last attempt to restore the backup failed: %s",
		Do: "Check the object storage, its credentials, and that NetworkPolicies let the Pod reach it and DNS, or " +
			"correct spec.restore. If you remove spec.restore, a new cluster starts empty",
	})
)

// Certificates and authentication.
var (
	_ = row(Cause{
		Reason: v1alpha1.ReasonCertificateProblem, NeedsPerson: true, OwnAdvice: true, Passes: applied,
		Runbook: "certificates",
		Do:      "Check the Secrets and their issuer with kubectl quorate status",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonAuthRequired, NeedsPerson: true, OwnAdvice: true, Runbook: "stuck-change",
		Do: "Give the operator's user the root role in etcd, or run etcdctl auth disable",
	})
	ClientsMustReload = row(Cause{
		Reason: "ClientsMustReload", Runbook: "certificates",
		Says: "the client CA is being replaced, and clients that do not reload Secret %s will lose access",
		Do:   "Restart the clients that read the CA only at startup, such as kube-apiserver",
	})
	UsersHoldRotation = row(Cause{
		Reason: "UsersHoldRotation", Passes: applied, Runbook: "authentication",
		Says: "the rotation of the client CA is stuck, and old certificates keep working, because the Secrets of these " +
			"EtcdUsers are not updated: %s",
		Do: "Fix the cause that kubectl get etcdusers --all-namespaces -o wide shows, delete these users, or remove " +
			"their namespaces from spec.access.users",
	})
	AuthChangeRefused = row(Cause{
		Reason: v1alpha1.ReasonAuthChangeRefused, Runbook: "authentication",
		Do: "Revert the change to spec.access.authentication",
	})
	AuthEnabledManually = row(Cause{
		Reason: v1alpha1.ReasonAuthEnabledManually, Runbook: "authentication",
		Says: "authentication was enabled in etcd by hand and the user client does not exist, so etcd denies all clients " +
			"that use Secret %s",
		Do: "Set spec.access.authentication to Enabled, create the user client, or run etcdctl auth disable",
	})
	PermissionsNotEnforced = row(Cause{
		Reason: v1alpha1.ReasonPermissionsNotEnforced, OwnAdvice: true, Runbook: "authentication",
		Says: "etcd %s lets a restricted user get around its permissions, so no new one gets a certificate",
		Do:   "Set spec.version of the EtcdCluster to the latest patch release",
	})
	UsersNotWritten = row(Cause{
		Reason: "UsersNotWritten", Passes: applied, Runbook: "authentication",
		Says: "the operator cannot update etcd's users: %s",
		Do:   "Fix that error. If it is from etcd, check that etcd accepts writes and root has the root role",
	})
)
