package sim

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// podTest recognizes the Pods that have a mistake, from what a kubelet would read.
type podTest = func(*corev1.Pod) bool

// stall is a change that cannot finish until the user corrects it.
type stall struct {
	name  string
	begin func(*world) podTest
}

const (
	noNode       = "a scale-up has no node"
	noSecondNode = "a scale-up has only one node"
	noClass      = "a StorageClass does not exist"
)

func stalls(ephemeral bool) []stall {
	list := []stall{
		{"a patch release does not exist", missingRelease(0)},
		{"a release of the next minor does not exist", missingRelease(1)},
		{"a release of the previous minor does not exist", missingRelease(-1)},
		{"an image crashes", func(w *world) podTest {
			w.editToCrash("")
			return anyImage(crashes)
		}},
		{"a flag is mistyped", func(w *world) podTest {
			w.editSpec("a mistyped flag", withFlags("typo=1"))
			return w.crashIf(hasFlag("typo=1"), corev1.ContainerStateTerminated{ExitCode: 2, Message: unknownFlag})
		}},
		{"the memory limit is too low", tooLittleMemory},
		{"no node matches", func(w *world) podTest {
			w.editSpec("a node pool", inPod(func(p *v1alpha1.PodSpec) { p.RuntimeClassName = new("typo") }))
			return w.unschedulableIf(func(p *corev1.Pod) bool { return p.Spec.RuntimeClassName != nil })
		}},
		{"a quota refuses the Pod", refusedPriority(overQuota)},
		{"a policy refuses the Pod", refusedPriority(againstRule)},
		{"the spec is invalid", func(w *world) podTest {
			w.editSpec("a flag of the operator's", withFlags("data-dir=/tmp"))
			return hasFlag("data-dir=/tmp")
		}},
		{noClass, func(w *world) podTest {
			w.editStorageClass("typo")
			return w.unschedulableIf(func(p *corev1.Pod) bool {
				pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(p))
				return exists && equal(pvc.Spec.StorageClassName, new("typo"))
			})
		}},
		{noNode, scaleUpWithNodes(0)},
		{noSecondNode, scaleUpWithNodes(1)},
	}
	return slices.DeleteFunc(list, func(s stall) bool { return ephemeral && s.name == noClass })
}

func anyImage(bad func(string) bool) podTest {
	return func(p *corev1.Pod) bool {
		return slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool { return bad(c.Image) })
	}
}

// missingRelease asks for a release that many minor versions away, as far as there is one.
func missingRelease(minors int) func(*world) podTest {
	return func(w *world) podTest {
		at := slices.IndexFunc(versions(), func(v string) bool { return releases.Minor(v) == releases.Minor(w.latch().Version) })
		typo := releases.Minor(versions()[min(max(at+minors, 0), len(versions())-1)]) + ".71"
		w.kube.unpullable[typo] = true
		w.editVersion(typo)
		return anyImage(func(image string) bool { return strings.HasSuffix(image, typo) })
	}
}

func limitedTo(memory string) specEdit {
	return inPod(func(p *v1alpha1.PodSpec) {
		p.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse(memory),
		}}
	})
}

var oomKill = corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}

func tooLittleMemory(w *world) podTest {
	w.editSpec("too little memory", limitedTo("6Mi"))
	return w.crashIf(func(p *corev1.Pod) bool { return p.Spec.Containers[0].Resources.Limits.Memory().Value() == 6<<20 }, oomKill)
}

func refusedPriority(how string) func(*world) podTest {
	return func(w *world) podTest {
		w.editSpec("a reserved priority", inPod(func(p *v1alpha1.PodSpec) { p.PriorityClassName = new("reserved") }))
		return w.refuseIf(func(p *corev1.Pod) bool { return p.Spec.PriorityClassName == "reserved" }, how)
	}
}

// scaleUpWithNodes asks for two more members, when there is room for fewer.
func scaleUpWithNodes(room int) func(*world) podTest {
	return func(w *world) podTest {
		had := *w.cluster().Spec.Replicas
		scale(w, had+2)
		return w.unschedulableIf(func(p *corev1.Pod) bool {
			slot, isMember := metadata.ParseSlot(clusterName, p.Name)
			return isMember && slot >= int(had)+room
		})
	}
}

func (w *world) crashIf(mistaken podTest, exit corev1.ContainerStateTerminated) podTest {
	w.obstacles.process = func(p *corev1.Pod) *corev1.ContainerStateTerminated {
		if mistaken(p) {
			return &exit
		}
		return nil
	}
	return mistaken
}

func (w *world) unschedulableIf(mistaken podTest) podTest {
	w.obstacles.scheduler = func(p *corev1.Pod) string {
		if mistaken(p) {
			return "0/4 nodes are available: 4 node(s) didn't match Pod's node affinity/selector."
		}
		return ""
	}
	return mistaken
}

func (w *world) refuseIf(mistaken podTest, how string) podTest {
	w.obstacles.admission = func(obj client.Object) error {
		if pod, isPod := obj.(*corev1.Pod); isPod && mistaken(pod) {
			return refusePod(how, pod)
		}
		return nil
	}
	return mistaken
}
