package reasons

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Page names the part of the manual that says what to do about a condition, such as
// docs/runbooks/member-lost.md#memberlost; empty when its reason asks nothing of anybody. The message tells which alarm
// of etcd it is; it may be empty.
func Page(reason, message string) string {
	if reason == v1alpha1.ReasonAlarm && strings.Contains(strings.ToUpper(message), "CORRUPT") {
		return "docs/runbooks/alarm-corrupt.md#corrupt"
	}
	runbook := runbooks[reason]
	if runbook == "" {
		return ""
	}
	return "docs/runbooks/" + runbook + ".md#" + strings.ToLower(reason)
}

// runbooks has a line for every reason with which somebody may have to do something.
var runbooks = map[string]string{
	v1alpha1.ReasonQuorumLost:          "quorum-lost",
	v1alpha1.ReasonMemberLost:          "member-lost",
	v1alpha1.ReasonVolumeWiped:         "member-lost",
	v1alpha1.ReasonMemberUnhealthy:     "member-lost",
	v1alpha1.ReasonAlarm:               "alarm-nospace",
	v1alpha1.ReasonVolumeFull:          "alarm-nospace",
	v1alpha1.ReasonVolumeGrowthRefused: "stuck-change",
	v1alpha1.ReasonCertificateProblem:  "certificates",
	v1alpha1.ReasonCertificateExpired:  "certificates",
	v1alpha1.ReasonNotPermitted:        "certificates",
	v1alpha1.ReasonNoCertificate:       "certificates",
	v1alpha1.ReasonNameTooLong:         "certificates",
	v1alpha1.ReasonObservationFailed:   "blind",
	v1alpha1.ReasonInvalidSpec:         "stuck-change",
	v1alpha1.ReasonVersionRefused:      "stuck-change",
	v1alpha1.ReasonOwnershipConflict:   "stuck-change",
	v1alpha1.ReasonUnmanagedMember:     "stuck-change",
	v1alpha1.ReasonWrongClusterID:      "stuck-change",
	v1alpha1.ReasonAuthRequired:        "stuck-change",
	v1alpha1.ReasonActionFailed:        "stuck-change",
	v1alpha1.ReasonRestoreRefused:      "stuck-change",

	v1alpha1.ReasonAuthChangeRefused:      "authentication",
	v1alpha1.ReasonAuthenticationDisabled: "authentication",
	v1alpha1.ReasonUserExists:             "authentication",
	"UsersNotWritten":                     "authentication",

	v1alpha1.ReasonNoCluster:          "archive-late",
	v1alpha1.ReasonArchiverNotRunning: "archive-late",
	v1alpha1.ReasonNotStored:          "archive-late",
	v1alpha1.ReasonNotApplied:         "archive-late",
	v1alpha1.ReasonRevisionsMissing:   "archive-late",
	v1alpha1.ReasonRehearsalFailed:    "archive-late",
	v1alpha1.ReasonBadSchedule:        "archive-late",
	v1alpha1.ReasonSnapshotMissing:    "archive-late",
	v1alpha1.ReasonNoArchive:          "archive-late",
	v1alpha1.ReasonNothingStored:      "archive-late",
	v1alpha1.ReasonRetrying:           "archive-late",

	"CrashLoopBackOff":     "pod",
	"ImageAccessDenied":    "pod",
	"ImageNotFound":        "pod",
	"ImageNotPulled":       "pod",
	"LimitRangeExceeded":   "pod",
	"ObjectNotFound":       "pod",
	"OperatorForbidden":    "pod",
	"OutOfMemory":          "pod",
	"PodNotStarting":       "pod",
	"PolicyViolated":       "pod",
	"QuotaExceeded":        "pod",
	"StorageClassNotFound": "pod",
	"Unschedulable":        "pod",
	"VolumeNotProvisioned": "pod",
	"DatabaseFull":         "alarm-nospace",
	"DataDiffers":          "alarm-corrupt",
	"MembersUnreachable":   "blind",
	"VersionTooOld":        "stuck-change",
	"WrongImage":           "stuck-change",
}

// Words are all that ActionRequired can have as its reason, from A to Z.
func Words() []string {
	words := slices.Collect(maps.Keys(archives))
	for _, cause := range Causes() {
		words = append(words, cause.Reason)
	}
	for reason, means := range meanings {
		if means.NeedsPerson {
			words = append(words, reason)
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}
