package sim

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestUpgrade_HealthyChangeRequiresNoAction(t *testing.T) {
	w := newWorld(4)
	defer w.endOperations()
	w.firstVersion = versions()[0]
	create(w, 3, false)
	settle(w)
	for _, version := range []string{versions()[1], versions()[2], versions()[1]} {
		w.editVersion(version)
		for range 150 {
			w.step(0)
			c := w.cluster()
			if status := describeStatus(c); strings.Contains(status, v1alpha1.ReasonVersionRefused) ||
				meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired) {
				t.Fatalf("on the way to %s the status says:\n%s", version, status)
			}
		}
		if got := ptr.Deref(w.cluster().Status.Version, ""); got != version || !asSpecified(w) || w.failed() {
			t.Fatalf("the cluster runs %s, want %s: %v\n%s", got, version, w.failures, describeStatus(w.cluster()))
		}
	}
}
