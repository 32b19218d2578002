package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// awaitService approves any recovery, and waits until the cluster serves.
func (w *advised) awaitService() {
	w.t.Helper()
	w.await("service", func() bool {
		w.agree(completely)
		return meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionAvailable)
	})
}

func scratchLimit(size string) *corev1.ResourceRequirements {
	return &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse(size)}}
}

func limitingScratch(size string) specEdit {
	return inPod(func(p *v1alpha1.PodSpec) { p.Resources = scratchLimit(size) })
}

// evictingInspections has lost its quorum, and its kubelets evict every Pod that may use less than 4Gi for a copy.
func evictingInspections(t *testing.T) *advised {
	t.Helper()
	w := withoutQuorum(t, 1, limitingScratch("1Gi"))
	w.always(func() {
		for _, p := range all[*corev1.Pod](w.store) {
			copies := slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == "work" })
			limit := p.Spec.Containers[0].Resources.Limits.StorageEphemeral().Value()
			if copies && limit > 0 && limit < 4*gib && p.Status.Phase != corev1.PodFailed {
				p.Status.Reason, p.Status.Message = "Evicted", "Pod ephemeral local storage usage exceeds the total limit"
				w.kube.endHelper(p, corev1.PodFailed, corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Error"})
			}
		}
	})
	return w
}

func TestAdvice_InspectionIsEvicted(t *testing.T) {
	w := evictingInspections(t)
	proof := advice.Follows(t, reasons.RaiseEphemeralStorage)
	w.asks(proof)
	w.shows("Evicted")
	w.follow(proof, func(string) {
		w.edit(withHelperPods(v1alpha1.HelperPods{Resources: scratchLimit("8Gi")}))
		w.awaitService()
	})
}

func TestOutage_EditReachesInspections(t *testing.T) {
	w := evictingInspections(t)
	w.wait(5 * time.Minute)
	w.edit(limitingScratch("8Gi"))
	w.awaitService()
	w.rest()
}

func TestOutage_EditReachesTheNewVolume(t *testing.T) {
	w := withoutQuorum(t, 1)
	w.store.put(&storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: defaultClass}, Provisioner: "kubernetes.io/no-provisioner",
	})
	w.addClass("network")
	w.awaitPlan()
	w.edit(inClass("network"))
	w.awaitService()
	w.rest()
}

func TestOutage_EditReachesMembersWithoutALeader(t *testing.T) {
	w := atRestWith(t, 3)
	w.always(func() {
		for _, p := range w.podsWithoutHelpers() {
			if !slices.Contains(p.Spec.Containers[0].Args, "--election-timeout=5000") {
				w.etcd.Partition(string(p.UID), true)
			}
		}
	})
	w.wait(3 * time.Minute)
	w.edit(inEtcd(func(e *v1alpha1.EtcdOptions) {
		e.HeartbeatInterval = &metav1.Duration{Duration: time.Second / 2}
		e.ElectionTimeout = &metav1.Duration{Duration: 5 * time.Second}
	}))
	w.wait(time.Minute)
	w.shows("gets the edited spec only with a new Pod")
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.awaitService()
	w.rest()
}

func TestOutage_EarlierEditIsNotSpread(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotRun("CrashLoopBackOff", "", func(p *corev1.Pod) bool { return !resourcesOf(p).Limits.StorageEphemeral().IsZero() })
	w.edit(limitingScratch("1Mi"))
	w.wait(time.Minute)
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.wait(time.Minute)
	w.awaitService()
}

func TestOutage_HibernationIsNone(t *testing.T) {
	w := atRestWith(t, 3)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })
	w.wait(5 * time.Minute)
	w.edit(limitingScratch("1Mi"), func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil })
	w.awaitService()
	edited := slices.DeleteFunc(w.podsWithoutHelpers(), func(p *corev1.Pod) bool {
		return resourcesOf(p).Limits.StorageEphemeral().IsZero()
	})
	if len(edited) > 1 {
		t.Errorf("%d members woke with an unproven template", len(edited))
	}
}

func TestOutage_FailedEditFallsBack(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotRun("ContainerCreating", "", func(*corev1.Pod) bool { return true })
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.wait(time.Minute)
	w.edit(limitingScratch("1Mi"))
	w.wait(time.Minute)
	w.obstacles.runtime = nil
	w.cannotRun("CrashLoopBackOff", "", func(p *corev1.Pod) bool { return !resourcesOf(p).Limits.StorageEphemeral().IsZero() })
	w.awaitService()
}

// After an outage of the control plane, all Nodes are marked as not ready. One member still waits for its disk.
func TestRepair_WaitsWhileAllNodesLookUnready(t *testing.T) {
	w := emptyWorld(t, 3)
	w.cannotRun("ContainerCreating", "", func(p *corev1.Pod) bool { return p.Name == "demo-2" })
	w.apply(3, func(s *v1alpha1.EtcdClusterSpec) {
		s.Repair = &v1alpha1.RepairSpec{After: &metav1.Duration{Duration: 20 * time.Second}}
	})
	w.steps(15)
	id, since := w.memberID("demo-2"), metav1.NewTime(w.now)
	for w.now.Sub(since.Time) < 30*time.Second {
		for _, n := range all[*corev1.Node](w.store) {
			n.Status.Conditions = []corev1.NodeCondition{
				{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, LastTransitionTime: since},
			}
			w.store.put(n)
		}
		w.step(0)
	}
	if now := w.memberID("demo-2"); now != id {
		t.Errorf("member %s was replaced with %q", id, now)
	}
}

func TestBootstrap_IgnoresVolumeWithoutClass(t *testing.T) {
	w := emptyWorld(t, 3)
	w.store.put(&storagev1.StorageClass{Provisioner: "disk.example", ObjectMeta: metav1.ObjectMeta{
		Name: defaultClass, Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"},
	}})
	create(w.world, 3, false)
	for range 20 {
		pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "nfs"}}
		pv.Status.Phase = corev1.VolumeAvailable
		must(w.store.create(pv))
		w.operators[0].cache.sync()
		w.reconcile(0)
		w.store.drop(refOf(pv)) // the model's volume controller knows only bound ones
		w.tick()
	}
	w.rest()
	for _, p := range w.podsWithoutHelpers() {
		if slices.ContainsFunc(p.Spec.InitContainers, func(c corev1.Container) bool { return c.Image == operatorImage }) {
			t.Errorf("Pod %s needs the operator's image", p.Name)
		}
	}
}
