//go:build e2e

package e2e

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestJourney_CreateWithOnlyReplicas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := v1alpha1.EtcdClusterSpec{Replicas: new(int32(3))}
	unpinned(&s)
	c := w.create("demo", s)
	obj := c.ready()
	c.etcdctl("demo-0", "put", "/greeting", "hello")
	if got := c.etcdctl("demo-1", "get", "/", "--prefix", "--keys-only"); strings.TrimSpace(got) != "/greeting" {
		t.Errorf("etcdctl get / --prefix --keys-only prints %q, want /greeting", got)
	}
	for _, want := range []struct {
		kind, reason string
		status       metav1.ConditionStatus
	}{
		{v1alpha1.ConditionReady, v1alpha1.ReasonAsSpecified, metav1.ConditionTrue},
		{v1alpha1.ConditionAvailable, v1alpha1.ReasonQuorate, metav1.ConditionTrue},
		{v1alpha1.ConditionProgressing, v1alpha1.ReasonAsSpecified, metav1.ConditionFalse},
		{v1alpha1.ConditionDegraded, v1alpha1.ReasonAllMembersHealthy, metav1.ConditionFalse},
	} {
		c.condition(want.kind, want.status, want.reason)
	}
	if obj.Spec.Version != nil || ptr.Deref(obj.Status.Version, "") != releases.Default {
		t.Errorf("spec.version is %v and status.version %v, want the spec untouched and the default version",
			obj.Spec.Version, obj.Status.Version)
	}
	c.showsColumns()
	c.hasScaleSubresource(3)
	c.answersAtEndpoints(3)
	c.isProtectedFromEvictions(2)
	c.isSealed()
}
