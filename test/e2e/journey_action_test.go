//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// problem is a user's mistake, and what the status says about it.
type problem struct {
	cause       func(w *world, s *v1alpha1.EtcdClusterSpec)
	reason      string
	says, cures string
	// passes is set if the problem may resolve itself, so that no action is required at first.
	passes bool
}

func podSpec(s v1alpha1.PodSpec) *v1alpha1.PodTemplate { return &v1alpha1.PodTemplate{Spec: &s} }

// problems are the most common ones. Their messages come from Kubernetes itself.
var problems = map[string]problem{
	"memory": {
		reason: "OutOfMemory", says: "limit of 7Mi", cures: "limits.memory to 14Mi or more",
		cause: func(_ *world, s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = podSpec(v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
				Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("7Mi")},
			}})
		},
	},
	"storage": {
		reason: "StorageClassNotFound", says: "StorageClass fast-ssd does not exist", cures: "spec.storage.storageClassName",
		passes: true,
		cause: func(_ *world, s *v1alpha1.EtcdClusterSpec) {
			s.Storage.StorageClassName = new("fast-ssd")
		},
	},
	"room": {
		reason: "Unschedulable", says: "Insufficient cpu", cures: "spec.podTemplate.spec.resources.requests", passes: true,
		cause: func(_ *world, s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = podSpec(v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("900")},
			}})
		},
	},
	"nodes": {
		reason: "Unschedulable", says: "affinity/selector", cures: "nodeSelector", passes: true,
		cause: func(_ *world, s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = podSpec(v1alpha1.PodSpec{NodeSelector: map[string]string{"disk": "nvme"}})
		},
	},
	"policy": {
		reason: "ObjectNotFound", says: "PriorityClass important does not exist", cures: "Create it", passes: true,
		cause: func(_ *world, s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = podSpec(v1alpha1.PodSpec{PriorityClassName: new("important")})
		},
	},
	"quota": {
		reason: "QuotaExceeded", says: "requests.storage=1Mi", cures: "Raise the quota", passes: true,
		cause: func(w *world, _ *v1alpha1.EtcdClusterSpec) {
			w.must(w.Client.Create(w.ctx, &corev1.ResourceQuota{
				Namespace: w.namespace, Name: "team",
				Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
					corev1.ResourceRequestsStorage: resource.MustParse("1Mi"),
				}},
			}))
		},
	},
}

func TestJourney_StatusNamesRequiredAction(t *testing.T) {
	t.Parallel()
	for name, test := range problems {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			s := spec(1)
			test.cause(w, &s)
			w.create("demo", s).await("waiting until the status reports the problem and its fix", test.unreported)
		})
	}
}

// unreported returns what the status lacks, or "" once it reports the problem and its fix.
func (t problem) unreported(c *v1alpha1.EtcdCluster) string {
	i := slices.IndexFunc(c.Status.Waits, func(w v1alpha1.Wait) bool { return w.Reason == t.reason })
	if i < 0 {
		return fmt.Sprintf("no %s among %d waits", t.reason, len(c.Status.Waits))
	}
	w := c.Status.Waits[i]
	called := ptr.Deref(w.ActionRequired, false)
	switch {
	case !strings.Contains(w.Message, t.says), !strings.Contains(ptr.Deref(w.Action, ""), t.cures):
		return "it says: " + w.Message + ". " + ptr.Deref(w.Action, "")
	case !t.passes && !called:
		return "ActionRequired is not reported"
	default:
		return ""
	}
}
