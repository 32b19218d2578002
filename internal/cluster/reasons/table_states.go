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
	_ = row(Cause{Reason: v1alpha1.ReasonHibernated, Asked: true})
)

// Changes that the operator is making.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonRecovering, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonHibernating, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonBootstrapping, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonResuming, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonScalingUp, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonScalingDown, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonStartingMember, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonMovingMember, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonMovingLeader, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRollingOut, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonResizing, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonUpgrading, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonDowngrading, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonCertificateRenewing, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRotatingCA, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonAuthChanging, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonVolumeGrowing, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonDefragmenting, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonRestoring, Asked: true, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonWaking, Asked: true, Works: true})
	_ = row(Cause{Reason: v1alpha1.ReasonReplacingMember, Degrades: true, Works: true})
)

// Symptoms. ActionRequired reports their cause under another reason.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonObservationFailed, Runbook: "blind"})
	_ = row(Cause{Reason: v1alpha1.ReasonCertificateExpired, Runbook: "certificates"})
	_ = row(Cause{Reason: v1alpha1.ReasonRevisionsMissing, Runbook: "archive-late"})
)
