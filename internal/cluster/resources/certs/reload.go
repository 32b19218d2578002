package certs

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ReasonReplaced is the reason of the event that tells clients by when they must reload their certificate.
const ReasonReplaced = "CertificateReplaced"

// Replaced reports whether two reported expiries belong to different certificates.
func Replaced(was, is *metav1.Time) bool { return was != nil && is != nil && !was.Equal(is) }

// ReloadDeadline returns by when clients must reload, after the expiry of their certificate has changed from was to is.
// Another renewal does not postpone a deadline that is still ahead, because a client may hold the older certificate.
func ReloadDeadline(deadline, was, is *metav1.Time, now time.Time) *metav1.Time {
	if !Replaced(was, is) || (deadline.Before(was) && deadline.After(now)) {
		return deadline
	}
	return was
}

// ReplacedNote is the text of the event with ReasonReplaced.
func ReplacedNote(deadline *metav1.Time) string {
	return "Replaced the client certificate. Programs that have not reloaded it may be rejected from " +
		deadline.UTC().Format(time.RFC3339) + ", or sooner if the CA is being rotated. After a recovery or the " +
		"loss of the CA, they are rejected now"
}
