package v1alpha1

// Condition types of an EtcdCluster.
const (
	// ConditionReady is True when the cluster is as the spec asks: all members are healthy voters, and there is nothing to
	// do. It follows the kstatus convention, so that kubectl wait, Argo CD and Flux understand it.
	ConditionReady = "Ready"
	// ConditionAvailable is True when a majority serves, which a linearizable read has proven.
	ConditionAvailable = "Available"
	// ConditionProgressing is True while the operator changes the cluster, or waits. Its message says for what.
	ConditionProgressing = "Progressing"
	// ConditionDegraded is True when a member is unhealthy or an alarm is raised.
	ConditionDegraded = "Degraded"
	// ConditionCertificatesValid is True when every certificate in use is valid, and no certificate needs a person. It is
	// absent in mode Disabled.
	ConditionCertificatesValid = "CertificatesValid"
	// ConditionActionRequired is True when something goes on only once a person acts. Its message says what is wrong, and
	// what ends it. All kinds have it.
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
	ReasonMemberLost          = "MemberLost"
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
	ReasonVersionRefused      = "VersionRefused"
	ReasonVolumeWiped         = "VolumeWiped"
	ReasonDeleting            = "Deleting"
	ReasonObservationFailed   = "ObservationFailed"
	ReasonCertificatesValid   = "CertificatesValid"
	ReasonCertificateProblem  = "CertificateProblem"
	ReasonCertificateExpired  = "CertificateExpired"
	ReasonCertificateRenewing = "CertificateRenewing"
	ReasonRotatingCA          = "RotatingCA"
	ReasonAuthRequired        = "AuthRequired"
	ReasonAuthChanging        = "AuthChanging"
	ReasonAuthChangeRefused   = "AuthChangeRefused"
	ReasonActionFailed        = "ActionFailed"
	ReasonVolumeGrowing       = "VolumeGrowing"
	ReasonVolumeGrowthRefused = "VolumeGrowthRefused"
	ReasonVolumeFull          = "VolumeFull"
	ReasonDefragmenting       = "Defragmenting"
)
