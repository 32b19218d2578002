package reasons

import (
	"context"
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// What the API server of Kubernetes 1.37 answers.
func TestOfErrorTellsCauseAndCure(t *testing.T) {
	t.Parallel()
	pods, claims := schema.GroupResource{Resource: "pods"}, schema.GroupResource{Resource: "persistentvolumeclaims"}
	for name, test := range map[string]struct {
		err  error
		want string
	}{
		"a quota": {
			err: apierrors.NewForbidden(claims, "demo-1", errors.New(
				"exceeded quota: team-a, requested: requests.storage=8Gi, used: requests.storage=16Gi, limited: "+
					"requests.storage=20Gi")),
			want: "ResourceQuota team-a has requests.storage=20Gi, of which requests.storage=16Gi are used, and " +
				"requests.storage=8Gi more is needed. Raise the quota, or ask for less in the spec",
		},
		"a LimitRange": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				"maximum memory usage per Container is 1Gi, but limit is 4Gi")),
			want: "a LimitRange does not permit what the spec asks for: maximum memory usage per Container is 1Gi, but limit " +
				"is 4Gi. Change the LimitRange, or the resources or storage.size of the spec",
		},
		"a policy": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				`violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must not set it to false)`)),
			want: `PodSecurity "restricted:latest": runAsNonRoot != true (pod must not set it to false). Change the policy of ` +
				"the namespace, or spec.podTemplate, such as its securityContext",
		},
		"a webhook": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				`admission webhook "validate.example" denied the request: label team is missing`)),
			want: `admission webhook "validate.example" denied the request: label team is missing. Change the policy of the ` +
				"namespace, or spec.podTemplate, such as its securityContext",
		},
		"a PriorityClass that does not exist": {
			err:  apierrors.NewForbidden(pods, "demo-1", errors.New("no PriorityClass with name high was found")),
			want: "PriorityClass high does not exist. Create it, or correct spec.podTemplate.spec.priorityClassName",
		},
		"a RuntimeClass that does not exist": {
			err:  apierrors.NewForbidden(pods, "demo-1", errors.New(`pod rejected: RuntimeClass "gvisor" not found`)),
			want: "RuntimeClass gvisor does not exist. Create it, or correct spec.podTemplate.spec.runtimeClassName",
		},
		"a slow API server": {
			err: context.DeadlineExceeded,
			want: "Kubernetes does not do what the operator asks for: context deadline exceeded. Look whether the API server " +
				"and its webhooks answer",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if trouble := OfError(test.err); said(trouble) != test.want {
				t.Errorf("got  %s\nwant %s", said(trouble), test.want)
			}
		})
	}
}
