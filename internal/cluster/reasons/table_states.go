package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// States that require no action.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonNone})
	_ = row(Cause{Reason: v1alpha1.ReasonAsSpecified})
	_ = row(Cause{Reason: v1alpha1.ReasonSingleMember})
	_ = row(Cause{Reason: v1alpha1.ReasonQuorate})
	_ = row(Cause{Reason: v1alpha1.ReasonAllMembersHealthy})
	_ = row(Cause{Reason: v1alpha1.ReasonPaused})
	_ = row(Cause{Reason: v1alpha1.ReasonWaiting})
	_ = row(Cause{Reason: v1alpha1.ReasonDeleting})
	_ = row(Cause{Reason: v1alpha1.ReasonCertificatesValid})
	_ = row(Cause{Reason: v1alpha1.ReasonHibernated, Requested: true})
)

// Changes that the operator is making.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonRecovering, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonHibernating, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonBootstrapping, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonResuming, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonScalingUp, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonScalingDown, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonStartingMember, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonMovingMember, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonMovingLeader, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRollingOut, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonResizing, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonUpgrading, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonDowngrading, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonSavingRaftSnapshots, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonCertificateRenewing, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRotatingCA, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonAuthChanging, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonVolumeGrowing, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonDefragmenting, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonCompacting, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRestoring, Requested: true, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonWaking, Requested: true, InProgress: true})
	_ = row(Cause{Reason: v1alpha1.ReasonReplacingMember, Degrades: true, InProgress: true})
)

// Symptoms. ActionRequired reports their cause under another reason.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonObservationFailed, Runbook: "blind"})
	_ = row(Cause{Reason: v1alpha1.ReasonRevisionsMissing, Runbook: "archive-late"})
)
