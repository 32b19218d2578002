package sim

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_VolumeLostWhileHibernated(t *testing.T) {
	w := atRestWith(t, 3)
	pvc := existing[*corev1.PersistentVolumeClaim](w, pvcOf(w.pod("demo-1")))
	w.hibernate(true)
	w.runUntil(func() bool { return w.conditionReason(v1alpha1.ConditionReady) == v1alpha1.ReasonHibernated })
	w.detach(pvc)
	w.follow(advice.Follows(t, reasons.WakeToRepair), func(string) {
		for _, condition := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionDegraded} {
			if !meta.IsStatusConditionTrue(w.cluster().Status.Conditions, condition) {
				t.Errorf("%s is not True while a majority of the volumes is left", condition)
			}
		}
		w.hibernate(false)
	})
}
