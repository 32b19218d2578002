package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
)

func isInspection(pod *corev1.Pod) bool {
	return pod.Labels[metadata.ComponentLabel] == metadata.ComponentInspection
}

// requiredReason returns the reason of ActionRequired, or "" if it is not True.
func (w *advised) requiredReason() string {
	c := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
	if c == nil || c.Status != metav1.ConditionTrue {
		return ""
	}
	return c.Reason
}

// staysFull checks that a full node is reported soon after the first inspection, and then without a break.
func (w *advised) staysFull() {
	w.t.Helper()
	w.await("an inspection", func() bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), isInspection) })
	w.steps(3)
	for end := w.now.Add(2 * time.Minute); w.now.Before(end); w.step(0) {
		if w.requiredReason() != reasons.NodeFull.Reason {
			w.t.Fatalf("the status does not ask for room:\n%s", describeStatus(w.cluster()))
		}
	}
}

func TestAdvice_SurvivorsNodeIsFull(t *testing.T) {
	for name, fill := range map[string]func(w *advised, survivor string){
		"the kubelet rejects the inspection": func(w *advised, _ string) {
			w.obstacles.kubelet = func(*corev1.Pod) string { return "cpu" }
		},
		"the survivor has lost its place too": func(w *advised, survivor string) {
			w.cannotSchedule("1 Insufficient cpu, 4 node(s) had volume node affinity conflict", every)
			w.deletePods(survivor)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := withoutQuorum(t, 1)
			pods := w.podsWithoutHelpers()
			survivor := pods[slices.IndexFunc(pods, func(p *corev1.Pod) bool { return w.kube.usable(w.kube.volumeOf(p)) })]
			fill(w, survivor.Name)
			w.staysFull()
			w.follow(advice.Follows(t, reasons.NodeFull.Action), func(text string) {
				if got := w.named(text, "describe node "); got != survivor.Spec.NodeName {
					t.Errorf("the advice names node %s, want %s", got, survivor.Spec.NodeName)
				}
				if status := describeStatus(w.cluster()); strings.Contains(status, "Add a node") {
					t.Errorf("the status advises a node that cannot attach the volume:\n%s", status)
				}
				w.clearObstacles("")
				w.approve("")
			})
		})
	}
}

func TestAdvice_NodeIsFullAfterApproval(t *testing.T) {
	w := atRestWith(t, 5)
	w.loseQuorum(2)
	w.awaitPlan()
	w.cannotSchedule("1 Insufficient cpu, 4 node(s) had volume node affinity conflict", isInspection)
	w.approve("")
	w.follow(advice.Follows(t, reasons.NodeFull.Action), w.clearObstacles)
}

func TestAdvice_NodeOfLocalVolumeIsFull(t *testing.T) {
	w := atRestWith(t, 3)
	node := w.pod("demo-1").Spec.NodeName
	w.cannotSchedule("1 Insufficient cpu, 4 node(s) had volume node affinity conflict", every)
	w.deletePods("demo-1")
	w.follow(advice.Follows(t, reasons.MakeRoomAtVolume), func(text string) {
		if got := w.named(text, "room on node "); got != node {
			t.Errorf("the advice names node %s, want %s", got, node)
		}
		w.clearObstacles("")
	})
}

func TestAdvice_NodeOfLocalVolumeIsDrained(t *testing.T) {
	w := atRestWith(t, 3)
	w.kube.drain(w.pod("demo-1").Spec.NodeName)
	w.follow(advice.Follows(t, reasons.UncordonOrReplace), func(text string) { w.kube.uncordon(w.named(text, "Uncordon node ")) })
}

func TestAdvice_PolicyDeniesInspection(t *testing.T) {
	const denial = "ValidatingAdmissionPolicy 'pods' with binding 'pods' denied request: not allowed"
	t.Run("for its nodeName", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		forbid(w, denial, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" })
		w.follow(advice.Follows(t, reasons.NodeNameDenied.Action), func(string) {
			w.clearObstacles("")
			w.approve("")
		})
	})
	t.Run("for something else", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		forbid(w, denial, func(p *corev1.Pod) bool { return isHelper(p) && p.Spec.ServiceAccountName == "" })
		w.follow(advice.Follows(t, reasons.MakeHelperPodsComply), func(string) {
			w.edit(withHelperPods(v1alpha1.HelperPods{ServiceAccountName: new("helper")}))
			w.approve("")
		})
	})
}

// mutatePodsFromNowOn models a policy that sets an immutable field at each creation and update of a Pod.
func (w *advised) mutatePodsFromNowOn() {
	older := map[types.UID]bool{}
	for _, pod := range view[*corev1.Pod](w.store) {
		older[pod.UID] = true
	}
	w.obstacles.podUpdate = func(pod *corev1.Pod) error {
		if !older[pod.UID] {
			return nil
		}
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, pod.Name, field.ErrorList{field.Forbidden(
			field.NewPath("spec"), "pod updates may not change fields other than `spec.containers[*].image`")})
	}
}

func TestAdvice_PolicyMakesPodUpdatesInvalid(t *testing.T) {
	addLabel := func(s *v1alpha1.EtcdClusterSpec) {
		s.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"team": "shop"}}
	}
	for name, edit := range map[string]specEdit{"an upgrade": release("3.6.17"), "a label": addLabel} {
		t.Run("a restart finishes "+name, func(t *testing.T) {
			w := atRestWith(t, 3, release("3.6.14"))
			w.mutatePodsFromNowOn()
			w.edit(edit)
			w.follow(advice.Follows(t, reasons.RestartForPolicy), func(string) { w.restartAll() })
		})
	}
	t.Run("ephemeral members need another policy", func(t *testing.T) {
		w := atRestWith(t, 3, inMemory)
		w.mutatePodsFromNowOn()
		w.edit(addLabel)
		w.follow(advice.Follows(t, reasons.PodUpdateInvalid.Action), func(text string) {
			if strings.Contains(text, "restart") {
				t.Errorf("the advice offers a restart: %s", text)
			}
			w.clearObstacles("")
		})
	})
}

func TestAdvice_ProvisionerDoesNotRun(t *testing.T) {
	const provisioner = "ebs.csi.aws.com"
	for name, create := range map[string]func(*testing.T) *advised{
		"for a member":  func(t *testing.T) *advised { return newCluster(t) },
		"for a restore": func(t *testing.T) *advised { return restoringNew(t, 1, noConsent) },
	} {
		t.Run(name, func(t *testing.T) {
			w := create(t)
			w.obstacles.scheduler = func(*corev1.Pod) string {
				return `running PreBind plugin "VolumeBinding": binding volumes: context deadline exceeded`
			}
			w.await("a Pod", func() bool { return len(view[*corev1.Pod](w.store)) > 0 })
			modify(w, pvcOf(view[*corev1.Pod](w.store)[0]), func(pvc *corev1.PersistentVolumeClaim) {
				metav1.SetMetaDataAnnotation(&pvc.ObjectMeta, "volume.kubernetes.io/storage-provisioner", provisioner)
			})
			for range 8 {
				w.wait(5 * time.Minute)
				action := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
				if !strings.Contains(action.Message, provisioner) || strings.Contains(describeStatus(w.cluster()), "Add a node") {
					t.Fatalf("the status does not blame the provisioner:\n%s", describeStatus(w.cluster()))
				}
			}
			w.follow(advice.Follows(t, reasons.VolumeNotProvisioned.Action), w.clearObstacles)
		})
	}
}
