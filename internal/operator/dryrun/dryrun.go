// Package dryrun classifies the API server's answers to dry runs. What an answer means for a step is its caller's
// decision.
package dryrun

import (
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Answer is what a dry run has shown about an object.
type Answer int

// Answers.
const (
	// Unknown is an error that says nothing about the object, such as a conflict.
	Unknown Answer = iota
	// Accepted includes a name that is taken. That error comes after defaulting, admission and validation
	// (k8s.io/apiserver pkg/registry/generic/registry, Store.create and DryRunnableStorage.Create).
	Accepted
	// Refused means that validation, authorization or admission rejects the object itself.
	Refused
	// OverQuota means that a ResourceQuota has no room. It still counts an object that this one would replace.
	OverQuota
	// Unsupported means that a webhook with side effects takes no dry runs (k8s.io/apiserver
	// pkg/admission/plugin/webhook/errors, NewDryRunUnsupportedErr).
	Unsupported
	// NamespaceGone means that the namespace is being deleted.
	NamespaceGone
	// WebhookDown means that a webhook does not answer, without which nothing is created.
	WebhookDown
	// Unavailable means that the API server does not answer, is overloaded, or is failing.
	Unavailable
)

// Classify returns the answer that the error of a dry run stands for. The error may be nil.
func Classify(err error) Answer {
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return Accepted
	case !errors.As(err, new(apierrors.APIStatus)):
		return Unavailable
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return NamespaceGone
	case mentions(err, "denied the request"), mentions(err, "denied request"):
		return Refused // admission chooses the code, even for denials
	case mentions(err, "does not support dry run"):
		return Unsupported
	case apierrors.IsForbidden(err) && mentions(err, "exceeded quota"):
		return OverQuota
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierrors.IsRequestEntityTooLargeError(err),
		apierrors.IsForbidden(err), apierrors.IsUnauthorized(err):
		return Refused
	case apierrors.IsInternalError(err) && mentions(err, "failed calling webhook"):
		return WebhookDown
	case apierrors.IsInternalError(err), apierrors.IsServiceUnavailable(err), apierrors.IsTimeout(err),
		apierrors.IsServerTimeout(err), apierrors.IsTooManyRequests(err):
		return Unavailable
	default:
		return Unknown
	}
}

func mentions(err error, words string) bool { return strings.Contains(err.Error(), words) }
