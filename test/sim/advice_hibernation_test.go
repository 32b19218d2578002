package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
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

// asleepInCloud is a hibernated cluster of three. It returns the nodes that the members had.
func asleepInCloud(t *testing.T, autoscaled, local bool) (w *advised, nodes []string) {
	t.Helper()
	w = atRestWith(t, 3)
	w.kube.enterCloud(cloud{}, !local)
	if autoscaled {
		w.kube.setProviderIDs()
	}
	w.writeOnce()
	for _, pod := range w.podsWithoutHelpers() {
		nodes = append(nodes, pod.Spec.NodeName)
	}
	w.hibernate(true)
	w.runUntil(func() bool { return w.conditionReason(v1alpha1.ConditionReady) == v1alpha1.ReasonHibernated })
	return w, nodes
}

func TestHibernation_KeepsNodesOfLocalVolumes(t *testing.T) {
	w, nodes := asleepInCloud(t, true, true)
	formed, kept := w.formed, all[*corev1.Pod](w.store)
	for _, paused := range []bool{false, true, false} {
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = &paused })
		if w.wait(20 * time.Minute); !equal(kept, all[*corev1.Pod](w.store)) {
			t.Errorf("the Pods changed while paused was %t", paused)
		}
	}
	spares := func(p *corev1.Pod) bool {
		return p.Annotations[member.AnnotationSafeToEvict] == "false" && p.Annotations[member.AnnotationDoNotDisrupt] == "true"
	}
	for _, node := range nodes {
		if !slices.ContainsFunc(w.kube.podsOf(node), spares) {
			w.kube.destroyNode(node) // as an autoscaler does
			w.kube.addNodeIn("")
		}
	}
	w.hibernate(false)
	if w.wait(20 * time.Minute); !w.isReady() || w.formed != formed || len(all[*corev1.Pod](w.store)) != 3 {
		t.Errorf("after waking:\n%s", describeStatus(w.cluster()))
	}
}

func TestHibernation_FreesOtherNodes(t *testing.T) {
	for name, autoscaled := range map[string]bool{"network disks": true, "local volumes of fixed nodes": false} {
		t.Run(name, func(t *testing.T) {
			w, _ := asleepInCloud(t, autoscaled, !autoscaled)
			if w.wait(time.Minute); len(all[*corev1.Pod](w.store)) > 0 {
				t.Error("a Pod runs")
			}
		})
	}
}

func TestHibernation_DrainedNodeIsReportedAndKeptAgain(t *testing.T) {
	w, nodes := asleepInCloud(t, true, true)
	advises := func() bool { return strings.Contains(describeStatus(w.cluster()), "exclude those from its scale-down") }
	if w.wait(time.Minute); advises() {
		t.Errorf("all nodes are kept, but the status has advice:\n%s", describeStatus(w.cluster()))
	}
	if took := w.drainsAtOnce(nodes[0]); took > time.Minute {
		t.Errorf("the drain took %s", took)
	}
	if w.wait(time.Minute); !advises() {
		t.Errorf("a node is empty, but the status has no advice:\n%s", describeStatus(w.cluster()))
	}
	w.kube.cordon(nodes[0], false)
	if w.wait(time.Minute); advises() || len(w.kube.podsOf(nodes[0])) != 1 {
		t.Errorf("the node is not kept again:\n%s", describeStatus(w.cluster()))
	}
}
