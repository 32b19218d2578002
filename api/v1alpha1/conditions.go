package v1alpha1

// Condition types of an EtcdCluster.
const (
	// ConditionReady is True when the cluster matches its spec: all members are healthy voters and no change is
	// pending. It follows the kstatus convention, so kubectl wait, Argo CD and Flux understand it.
	ConditionReady = "Ready"
	// ConditionAvailable is True when the cluster has quorum, as verified by a linearizable read.
	ConditionAvailable = "Available"
	// ConditionProgressing is True while the operator is changing the cluster or waiting to. The message shows the
	// current step.
	ConditionProgressing = "Progressing"
	// ConditionDegraded is True when a member is unhealthy or an alarm is raised.
	ConditionDegraded = "Degraded"
	// ConditionCertificatesValid is True when all certificates in use are valid and none needs manual action. It is
	// absent when TLS is disabled.
	ConditionCertificatesValid = "CertificatesValid"
	// ConditionActionRequired is True when a problem needs manual intervention. The message describes the problem and
	// the fix. Every kind has this condition.
	ConditionActionRequired = "ActionRequired"
)

// Reasons of the conditions.
const (
	ReasonNone                = "None"
	ReasonAsSpecified         = "AsSpecified"
	ReasonSingleMember        = "SingleMember"
	ReasonQuorate             = "Quorate"
	ReasonQuorumLost          = "QuorumLost"
	ReasonRecovering          = "Recovering"
	ReasonRestoring           = "Restoring"
	ReasonRestoreRefused      = "RestoreRefused"
	ReasonAllMembersHealthy   = "AllMembersHealthy"
	ReasonMemberUnhealthy     = "MemberUnhealthy"
	ReasonAlarm               = "Alarm"
	ReasonPaused              = "Paused"
	ReasonHibernating         = "Hibernating"
	ReasonHibernated          = "Hibernated"
	ReasonWaking              = "Waking"
	ReasonBootstrapping       = "Bootstrapping"
	ReasonResuming            = "Resuming"
	ReasonScalingUp           = "ScalingUp"
	ReasonScalingDown         = "ScalingDown"
	ReasonStartingMember      = "StartingMember"
	ReasonReplacingMember     = "ReplacingMember"
	ReasonMovingMember        = "MovingMember"
	ReasonVolumeRebound       = "VolumeRebound"
	ReasonMemberLost          = "MemberLost"
	ReasonMemberSlow          = "MemberSlow"
	ReasonMovingLeader        = "MovingLeader"
	ReasonWaiting             = "Waiting"
	ReasonInvalidSpec         = "InvalidSpec"
	ReasonOwnershipConflict   = "OwnershipConflict"
	ReasonWrongClusterID      = "WrongClusterID"
	ReasonUnmanagedMember     = "UnmanagedMember"
	ReasonRollingOut          = "RollingOut"
	ReasonResizing            = "Resizing"
	ReasonUpgrading           = "Upgrading"
	ReasonDowngrading         = "Downgrading"
	ReasonSavingRaftSnapshots = "SavingRaftSnapshots"
	ReasonVersionRefused      = "VersionRefused"
	ReasonVolumeWiped         = "VolumeWiped"
	ReasonDeleting            = "Deleting"
	ReasonOverloaded          = "Overloaded"
	ReasonObservationFailed   = "ObservationFailed"
	ReasonCertificatesValid   = "CertificatesValid"
	ReasonCertificateProblem  = "CertificateProblem"
	ReasonCertificateExpired  = "CertificateExpired"
	ReasonCertificateRenewing = "CertificateRenewing"
	ReasonRotatingCA          = "RotatingCA"
	ReasonEnablingTLS         = "EnablingTLS"
	ReasonPlainTextOpen       = "PlainTextOpen"
	ReasonAliasNotSwitched    = "AliasNotSwitched"
	ReasonAuthRequired        = "AuthRequired"
	ReasonAuthChanging        = "AuthChanging"
	ReasonAuthChangeRefused   = "AuthChangeRefused"
	ReasonAuthEnabledManually = "AuthEnabledManually"
	ReasonActionFailed        = "ActionFailed"
	ReasonVolumeGrowing       = "VolumeGrowing"
	ReasonVolumeGrowthRefused = "VolumeGrowthRefused"
	ReasonVolumeFull          = "VolumeFull"
	ReasonDefragmenting       = "Defragmenting"
	ReasonCompacting          = "Compacting"
)
