package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

var (
	// MemberSlow has a long grace period, because clients are served, and cloud disks often recover within minutes.
	MemberSlow = row(Cause{
		Reason: v1alpha1.ReasonMemberSlow, Degrades: true, Advisory: true, GracePeriod: 15 * time.Minute, Runbook: "slow",
		Action: "Keep other workloads off the disks, or set spec.storage.storageClassName to a faster class",
	})
	// MemberRecovering ends by itself.
	MemberRecovering = MemberSlow.after(never)
	// ReadsTimeOut is an outage although a majority follows a leader.
	ReadsTimeOut = row(Cause{
		Reason: v1alpha1.ReasonOverloaded, GracePeriod: applied, Runbook: "slow",
		Message: "reads time out, so the requests of clients probably do too: %s",
		Action:  "Find the slow disks or the load with kubectl quorate top, and check the nodes' CPU and network",
	})
)
