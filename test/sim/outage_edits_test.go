package sim

import (
	"maps"
	"slices"
	"strings"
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
	"github.com/quorate/quorate/test/etcdmodel"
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
		Name: defaultClass, Provisioner: "kubernetes.io/no-provisioner",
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

func TestOutage_RestartIsNone(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotRun("ContainerCreating", "", func(*corev1.Pod) bool { return true })
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.steps(30)
	w.edit(limitingScratch("1Mi"))
	w.steps(30)
	for _, p := range w.podsWithoutHelpers() {
		if !resourcesOf(p).Limits.StorageEphemeral().IsZero() {
			t.Errorf("%s restarts with an unproven template", p.Name)
		}
	}
	w.shows("members start with the last template that worked")
	w.obstacles.runtime = nil
	w.awaitService()
}

func TestOutage_FailedEditFallsBack(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotRun("ContainerCreating", "", func(*corev1.Pod) bool { return true })
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.wait(3 * time.Minute)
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
	w.store.put(&storagev1.StorageClass{Provisioner: "disk.example",
		Name: defaultClass, Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}})
	create(w.world, 3, false)
	for range 20 {
		pv := &corev1.PersistentVolume{Name: "nfs"}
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

// cure is an edit, and how a kubelet recognizes a Pod that has it.
type cure struct {
	edit specEdit
	has  podTest
	// membersOnly means that no other Pod gets it.
	membersOnly bool
}

func cures() map[string]cure {
	return map[string]cure{
		"memory": {edit: limitedTo("4Gi"), has: func(p *corev1.Pod) bool { return resourcesOf(p).Limits.Memory().Value() == 4*gib }},
		"ServiceAccount": {
			edit: inPod(func(p *v1alpha1.PodSpec) { p.ServiceAccountName = new("etcd") }),
			has:  func(p *corev1.Pod) bool { return p.Spec.ServiceAccountName == "etcd" },
		},
		"securityContext": {
			edit: inPod(func(p *v1alpha1.PodSpec) { p.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(4711))} }),
			has:  func(p *corev1.Pod) bool { return equal(p.Spec.SecurityContext.RunAsUser, new(int64(4711))) },
		},
		"toleration": {
			edit: inPod(func(p *v1alpha1.PodSpec) { p.Tolerations = []corev1.Toleration{{Key: "pool", Operator: "Exists"}} }),
			has: func(p *corev1.Pod) bool {
				return slices.ContainsFunc(p.Spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == "pool" })
			},
		},
		"pull Secret": {
			edit: func(s *v1alpha1.EtcdClusterSpec) {
				s.Image = &v1alpha1.ImageSpec{PullSecrets: []v1alpha1.PullSecret{{Name: "registry"}}}
			},
			has: func(p *corev1.Pod) bool { return len(p.Spec.ImagePullSecrets) > 0 },
		},
		"flag": {edit: withFlags("grpc-keepalive-timeout=30s"), has: hasFlag("grpc-keepalive-timeout=30s"), membersOnly: true},
	}
}

// symptoms are the ways in which a Pod can fail. Each is applied to the Pods that the test selects.
var symptoms = map[string]func(*advised, podTest){
	"rejected":      func(w *advised, sick podTest) { w.refuseIf(sick, againstRule) },
	"over quota":    func(w *advised, sick podTest) { w.refuseIf(sick, overQuota) },
	"not started":   func(w *advised, sick podTest) { w.cannotRun("ContainerCreating", "", sick) },
	"misconfigured": func(w *advised, sick podTest) { w.cannotRun("CreateContainerConfigError", "no such user", sick) },
	"killed": func(w *advised, sick podTest) {
		w.crashIf(sick, oomKill)
		w.endHelpers(sick, "", oomKill)
	},
	"evicted": func(w *advised, sick podTest) {
		w.crashIf(sick, corev1.ContainerStateTerminated{ExitCode: 137})
		w.endHelpers(sick, "Evicted", corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Error"})
	},
	"failing": func(w *advised, sick podTest) {
		exit := corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "permission denied"}
		w.crashIf(sick, exit)
		w.endHelpers(sick, "", exit)
	},
}

// endHelpers ends the Pods that are not members before they have done their work.
func (w *advised) endHelpers(sick podTest, reason string, exit corev1.ContainerStateTerminated) {
	w.cannotRun("ContainerCreating", "", func(p *corev1.Pod) bool { return isHelper(p) && sick(p) && p.Status.Phase != corev1.PodFailed })
	w.always(func() {
		for _, p := range all[*corev1.Pod](w.store) {
			if isHelper(p) && sick(p) && p.Status.Phase != corev1.PodFailed {
				p.Status.Reason = reason
				w.kube.endHelper(p, corev1.PodFailed, exit)
			}
		}
	})
}

// outageStages begin an outage that lasts for as long as the Pods of one kind fail.
var outageStages = map[string]struct {
	needs podTest
	begin func(*advised)
}{
	"members":     {func(p *corev1.Pod) bool { return !isHelper(p) }, func(w *advised) { w.deletePods("demo-0", "demo-1", "demo-2") }},
	"inspections": {func(p *corev1.Pod) bool { return isHelper(p) && !isSeedPod(p) && !isHolder(p) }, func(w *advised) { w.loseQuorum(1) }},
	"salvage":     {isSeedPod, func(w *advised) { w.loseQuorum(1); w.approve("") }},
	"restore":     {isSeedPod, func(w *advised) { w.loseQuorum(0); w.askRestore(2, withConsent) }},
}

// TestOutage_EveryPair plays every pair of an outage and an edit that cures it. Without -sim.gate, it plays a sample.
func TestOutage_EveryPair(t *testing.T) {
	n := 0
	for _, stage := range slices.Sorted(maps.Keys(outageStages)) {
		for _, symptom := range slices.Sorted(maps.Keys(symptoms)) {
			for _, edit := range slices.Sorted(maps.Keys(cures())) {
				s, c := outageStages[stage], cures()[edit]
				if n++; c.membersOnly && stage != "members" || !*gateFlag && n%11 != 0 {
					continue
				}
				t.Run(stage+"/"+symptom+"/"+edit, func(t *testing.T) {
					w := atRestWith(t, 3)
					symptoms[symptom](w, func(p *corev1.Pod) bool { return s.needs(p) && !c.has(p) })
					s.begin(w)
					if w.wait(3 * time.Minute); w.truth().quorate {
						t.Fatal("the outage has ended without the edit")
					}
					w.edit(c.edit)
					w.awaitService()
					w.rest()
				})
			}
		}
	}
}

func TestBootstrap_RepeatsLostRequest(t *testing.T) {
	w := emptyWorld(t, 3)
	w.faults = append(w.faults, fault{in: 3, at: "create PersistentVolumeClaim", what: etcdmodel.DropRequest})
	w.apply(3)
	w.rest()
	if i := slices.IndexFunc(w.trace, func(line string) bool { return strings.Contains(line, "plans to remove") }); i >= 0 {
		t.Error("a member was replaced: " + w.trace[i])
	}
}
