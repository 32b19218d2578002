package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

var (
	// MemberSlow has a long grace period, because clients are served, and cloud disks often recover within minutes.
	MemberSlow = row(Cause{
		Reason: v1alpha1.ReasonMemberSlow, Degrades: true, Level: LevelAdvisory, Runbook: "slow",
		GracePeriod: 15 * time.Minute,
		Action: action("Check the nodes' CPU, disks and network. Keep other workloads off the disks, or set " +
			"spec.storage.storageClassName to a faster class"),
	})
	// MemberRecovering ends by itself.
	MemberRecovering = MemberSlow.transient()
)
