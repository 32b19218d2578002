//go:build integration

package sim

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	marks "github.com/quorate/quorate/test/verdict"
)

// scene is what the real scheduler sees when a new Pod arrives.
type scene struct {
	namespace string
	nodes     []*corev1.Node
	// pods have a node, and are not admitted yet. They started in this order.
	pods []*corev1.Pod
	// laterDefault makes the class "default" the global default after those Pods were admitted.
	laterDefault bool
}

// podAdmission is what the API server makes of a Pod.
type podAdmission struct {
	refusal  metav1.StatusReason
	class    string
	priority int32
	// selectors are those of the required anti-affinity and the spread constraints.
	selectors string
}

func admissionOf(pod *corev1.Pod, err error) podAdmission {
	if err != nil {
		return podAdmission{refusal: apierrors.ReasonForError(err)}
	}
	a := podAdmission{class: pod.Spec.PriorityClassName, priority: *pod.Spec.Priority}
	for _, term := range pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		a.selectors += metav1.FormatLabelSelector(term.LabelSelector) + "; "
	}
	for _, constraint := range pod.Spec.TopologySpreadConstraints {
		a.selectors += metav1.FormatLabelSelector(constraint.LabelSelector) + "; "
	}
	return a
}

// schedulerAnswer is what becomes of a new Pod. All names are sorted.
type schedulerAnswer struct {
	admission podAdmission
	// possible are the nodes that can run the Pod.
	possible []string
	// victims are the Pods whose preemption would make room, by node. They are only sought if no node is possible.
	victims map[string][]string
	// nominated are the nodes whose victims are preferred. The real scheduler names only the one that it chose.
	nominated []string
	// message is the explanation of the API server or the scheduler.
	message string
}

// preempted returns the victims on the first nominated node.
func (a schedulerAnswer) preempted() []string {
	if len(a.nominated) == 0 {
		return nil
	}
	return a.victims[a.nominated[0]]
}

// ask creates the Pod in the scene, and waits until the scheduler has bound it, given up, or deleted its victims.
func (p *controlPlane) ask(t *testing.T, s scene, pod *corev1.Pod) schedulerAnswer {
	t.Helper()
	names := p.load(t, s)
	pod = p.inScene(s, pod)
	if err := p.client.Create(t.Context(), pod); err != nil {
		if !apierrors.IsInvalid(err) && !apierrors.IsForbidden(err) {
			t.Fatal(err)
		}
		return schedulerAnswer{admission: admissionOf(pod, err), message: err.Error()}
	}
	a := schedulerAnswer{admission: admissionOf(pod, nil), victims: map[string][]string{}}
	p.awaitPod(t, pod, "is bound or unschedulable", func() bool { return pod.Spec.NodeName != "" || whyUnschedulable(pod) != "" })
	a.possible, a.message = slices.Sorted(slices.Values(p.reportOn(pod, "filter").NodeNames)), whyUnschedulable(pod)
	for node, victims := range p.reportOn(pod, "preempt").NodeNameToMetaVictims {
		for _, victim := range victims.Pods {
			a.victims[node] = append(a.victims[node], names[victim.UID])
		}
		slices.Sort(a.victims[node])
	}
	if pod.Spec.NodeName == "" && pod.Status.NominatedNodeName != "" {
		a.nominated = []string{pod.Status.NominatedNodeName}
	}
	for _, name := range a.preempted() {
		victim := p.inScene(s, &corev1.Pod{Name: name})
		p.awaitPod(t, victim, "is preempted", func() bool { return victim.DeletionTimestamp != nil })
	}
	noError(t, p.client.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
	return a
}

func whyUnschedulable(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Reason == corev1.PodReasonUnschedulable {
			return c.Message
		}
	}
	return ""
}

// inScene returns a copy of the Pod with a name that no other scene uses, so that no late call of the scheduler hits it.
func (p *controlPlane) inScene(s scene, pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	pod.Namespace, pod.Name = s.namespace, fmt.Sprintf("%s-scene-%d", pod.Name, p.scenes)
	return pod
}

// load replaces all nodes and Pods, and returns the Pods' names in the scene by their UIDs.
func (p *controlPlane) load(t *testing.T, s scene) map[types.UID]string {
	t.Helper()
	p.scenes++
	for _, namespace := range []string{looseBudget, usualBudget, exhaustedBudget} {
		noError(t, p.client.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(namespace), client.GracePeriodSeconds(0)))
	}
	noError(t, p.client.DeleteAllOf(t.Context(), &corev1.Node{}))
	p.setGlobalDefault(t, false)
	for _, node := range s.nodes {
		p.create(t, node.DeepCopy())
	}
	names := map[types.UID]string{}
	for i, original := range s.pods {
		pod := p.inScene(s, original)
		p.create(t, pod)
		pod.Status.StartTime = new(metav1.Unix(int64(i+1), 0)) // of two equal Pods, the scheduler spares the older
		noError(t, p.client.Status().Update(t.Context(), pod))
		names[pod.UID] = original.Name
	}
	p.awaitSchedulerCache(t, s)
	p.setGlobalDefault(t, s.laterDefault)
	return names
}

// awaitSchedulerCache creates one more node with one Pod, and has a second Pod scheduled next to the first. A watch
// delivers changes in order, so the scheduler then knows all earlier nodes and Pods. The node has no label that a
// member looks for.
func (p *controlPlane) awaitSchedulerCache(t *testing.T, s scene) {
	t.Helper()
	const key = "example.com/scene"
	label := map[string]string{key: strconv.Itoa(p.scenes)}
	p.create(t, &corev1.Node{
		Name: "last", Labels: label,
		Spec:   corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}}},
		Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110")}},
	})
	first, second := p.inScene(s, applicationPod("first", "last", "", 0)), p.inScene(s, applicationPod("second", "", "", 0))
	first.Labels = label
	second.Spec.Tolerations = []corev1.Toleration{{Key: key, Operator: corev1.TolerationOpExists}}
	second.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
			{TopologyKey: key, LabelSelector: &metav1.LabelSelector{MatchLabels: label}},
		},
	}}
	second.Spec.NodeSelector = label
	p.create(t, first)
	p.create(t, second)
	p.awaitPod(t, second, "is bound", func() bool { return second.Spec.NodeName != "" })
}

// setGlobalDefault changes the class "default", and waits until admission, which reads a cache, acts on the change.
func (p *controlPlane) setGlobalDefault(t *testing.T, on bool) {
	t.Helper()
	if p.hasDefault == on {
		return
	}
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"globalDefault": %t}`, on))
	noError(t, p.client.Patch(t.Context(), &schedulingv1.PriorityClass{Name: "default"}, patch))
	p.hasDefault = on
	pollUntil(t, "admission follows the global default", func() bool {
		pod := p.inScene(scene{namespace: looseBudget}, applicationPod("classless", "", "", 0))
		noError(t, p.client.Create(t.Context(), pod, client.DryRunAll))
		return (pod.Spec.PriorityClassName != "") == on
	})
}

// awaitPod reads the Pod again until done returns true.
func (p *controlPlane) awaitPod(t *testing.T, pod *corev1.Pod, what string, done func() bool) {
	t.Helper()
	pollUntil(t, "Pod "+pod.Name+" "+what, func() bool {
		noError(t, p.client.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
		return done()
	})
}

// pollUntil begins with short pauses, because the test waits a thousand times for a few milliseconds.
func pollUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	for start := time.Now(); !done(); time.Sleep(2*time.Millisecond + time.Since(start)/10) {
		if time.Since(start) > 3*time.Minute {
			marks.TimedOut(t, "timed out waiting until %s", what)
		}
	}
}

// applicationPod requests a share of a node's CPU.
func applicationPod(name, node, class string, percent int64) *corev1.Pod {
	size := cpuOf("")
	cpu := *resource.NewMilliQuantity(size.MilliValue()*percent/100, resource.DecimalSI)
	return &corev1.Pod{Namespace: namespace, Name: name, Spec: corev1.PodSpec{
		NodeName: node, PriorityClassName: class, Containers: []corev1.Container{{
			Name: "application", Image: "application",
			Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: cpu}},
		}},
	}}
}
