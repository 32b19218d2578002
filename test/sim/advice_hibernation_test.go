package sim

import (
	"testing"
	"time"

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

func TestAdvice_HibernatedOnLocalVolumes(t *testing.T) {
	w := atRestWith(t, 3)
	w.hibernate(true)
	w.runUntil(func() bool { return w.conditionReason(v1alpha1.ConditionReady) == v1alpha1.ReasonHibernated })
	w.follow(advice.Follows(t, reasons.KeepNodesOrWake), func(string) {
		w.wait(time.Hour)
		conditions := w.cluster().Status.Conditions
		if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady) ||
			meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionActionRequired) ||
			meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded) {
			t.Errorf("a hibernation on fixed nodes is not calm: %v", conditions)
		}
		w.hibernate(false)
	})
}

func TestHibernation_AutoscalerRemovesEmptyNodes(t *testing.T) {
	for name, local := range map[string]bool{"local volumes": true, "network disks": false} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.kube.enterCloud(cloud{}, !local)
			pods := w.podsWithoutHelpers()
			w.hibernate(true)
			w.runUntil(func() bool { return w.conditionReason(v1alpha1.ConditionReady) == v1alpha1.ReasonHibernated })
			if waits := w.cluster().Status.Waits; (len(waits) > 0) != local {
				t.Errorf("before any node is removed, the status lists %v", waits)
			}
			for _, pod := range pods {
				w.kube.deleteNode(pod.Spec.NodeName)
			}
			w.wait(2 * time.Minute)
			s := w.cluster().Status
			if reasons.ReportsLostData(s.Waits) != local || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) == local {
				t.Errorf("without its nodes, the status lists %v, with the conditions %v", s.Waits, s.Conditions)
			}
			for _, pod := range pods {
				w.kube.addNode(pod.Spec.NodeName)
			}
			w.runUntil(func() bool { return w.conditionReason(v1alpha1.ConditionReady) == v1alpha1.ReasonHibernated })
		})
	}
}
