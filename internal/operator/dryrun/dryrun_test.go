package dryrun

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestClassify(t *testing.T) {
	t.Parallel()
	pods := corev1.Resource("pods")
	forbidden := func(why string) *apierrors.StatusError { return apierrors.NewForbidden(pods, "demo", errors.New(why)) }
	denial := func(code int32, why string) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: `admission webhook "policy" denied the request: ` + why}}
	}
	terminating := forbidden("unable to create new content in namespace shop because it is being terminated")
	terminating.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	for name, tt := range map[string]struct {
		err  error
		want Answer
	}{
		"no error":                      {nil, Accepted},
		"the name is taken":             {apierrors.NewAlreadyExists(pods, "demo"), Accepted},
		"an invalid object":             {apierrors.NewInvalid(corev1.SchemeGroupVersion.WithKind("Pod").GroupKind(), "demo", nil), Refused},
		"a policy":                      {fmt.Errorf("create: %w", forbidden("violates PodSecurity")), Refused},
		"a denial with code 500":        {denial(500, "no"), Refused},
		"a denial that names a quota":   {denial(403, "exceeded quota"), Refused},
		"a quota that demands requests": {forbidden("failed quota: small: must specify cpu"), Refused},
		"an exceeded quota":             {forbidden("exceeded quota: small"), OverQuota},
		"a webhook with side effects":   {apierrors.NewBadRequest(`admission webhook "mesh" does not support dry run`), Unsupported},
		"the namespace is deleted":      {terminating, NamespaceGone},
		"a webhook is down":             {apierrors.NewInternalError(errors.New(`failed calling webhook "policy"`)), WebhookDown},
		"an internal error":             {apierrors.NewInternalError(errors.New("etcd")), Unavailable},
		"too many requests":             {apierrors.NewTooManyRequests("later", 1), Unavailable},
		"no answer":                     {context.DeadlineExceeded, Unavailable},
		"a conflict":                    {apierrors.NewConflict(corev1.Resource("resourcequotas"), "small", errors.New("changed")), Unknown},
	} {
		if got := Classify(tt.err); got != tt.want {
			t.Errorf("%s: the answer is %d, want %d", name, got, tt.want)
		}
	}
}
