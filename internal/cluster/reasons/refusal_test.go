package reasons

import (
	"context"
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// What the API server of Kubernetes 1.37 answers.
func TestOfError_CauseAndFix(t *testing.T) {
	t.Parallel()
	pods, pvcs := schema.GroupResource{Resource: "pods"}, schema.GroupResource{Resource: "persistentvolumeclaims"}
	for name, test := range map[string]struct {
		err  error
		want string
	}{
		"a quota": {
			err: apierrors.NewForbidden(pvcs, "demo-1", errors.New(
				"exceeded quota: team-a, requested: requests.storage=8Gi, used: requests.storage=16Gi, limited: "+
					"requests.storage=20Gi")),
			want: "ResourceQuota team-a is exceeded (limit: requests.storage=20Gi, used: requests.storage=16Gi, " +
				"requested: requests.storage=8Gi). Raise the quota, or request less in the spec",
		},
		"a quota that requires limits": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				"failed quota: team-a: must specify limits.cpu for: etcd; limits.memory for: etcd")),
			want: "ResourceQuota team-a requires Pods to set limits.cpu and limits.memory. Add the missing values to " +
				"spec.podTemplate.spec.resources, or create a LimitRange with defaults",
		},
		"a LimitRange": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				"maximum memory usage per Container is 1Gi, but limit is 4Gi")),
			want: "a LimitRange rejects the requested resources: maximum memory usage per Container is 1Gi, but limit " +
				"is 4Gi. Change the LimitRange, or change the resources or storage.size in the spec",
		},
		"a policy": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				`violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must not set it to false)`)),
			want: `PodSecurity "restricted:latest": runAsNonRoot != true (pod must not set it to false). Change the admission ` +
				"policy, or comply with it in spec.podTemplate (securityContext, serviceAccountName) or spec.inheritedMetadata (labels)",
		},
		"a webhook": {
			err: apierrors.NewForbidden(pods, "demo-1", errors.New(
				`admission webhook "validate.example" denied the request: label team is missing`)),
			want: `admission webhook "validate.example" denied the request: label team is missing. Change the admission ` +
				"policy, or comply with it in spec.podTemplate (securityContext, serviceAccountName) or spec.inheritedMetadata (labels)",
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
			want: "a request from the operator failed: context deadline exceeded. Check that the API server, " +
				"its admission webhooks and the etcd members respond",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if problem := OfError(test.err); said(problem) != test.want {
				t.Errorf("got  %s\nwant %s", said(problem), test.want)
			}
		})
	}
}
