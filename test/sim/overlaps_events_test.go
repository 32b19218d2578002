package sim

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// event is what happens during a stall.
type event struct {
	name string
	// needsVolumes and needsPeers say which clusters survive it.
	needsVolumes, needsPeers bool
	// happen gets the Pod of a serving voter, a follower if there is one. It returns whether the event has been dealt
	// with, apart from the quorum.
	happen func(*overlap, *corev1.Pod) func() bool
}

func anyway() bool { return true }

func secondEvents() []event {
	return []event{
		{"nothing", false, false, func(*overlap, *corev1.Pod) func() bool { return anyway }},
		{"a Pod is deleted", false, false, func(o *overlap, pod *corev1.Pod) func() bool {
			if !o.ephemeral() || o.voters > 2 {
				deleteNamed(o.world, "Pod", pod.Name)
			}
			return anyway
		}},
		{"all Pods and the operator are lost", true, false, func(o *overlap, _ *corev1.Pod) func() bool {
			for _, pod := range o.podsWithoutHelpers() {
				deleteNamed(o.world, "Pod", pod.Name)
			}
			o.restart(0)
			return anyway
		}},
		{"etcd is killed", false, false, func(o *overlap, pod *corev1.Pod) func() bool {
			o.etcd.Stop(string(pod.UID))
			return anyway
		}},
		{"a node reboots", true, false, func(o *overlap, pod *corev1.Pod) func() bool {
			o.kube.powerOff(pod.Spec.NodeName)
			o.work(15)
			o.kube.powerOn(pod.Spec.NodeName)
			return anyway
		}},
		{"a volume is lost", true, true, func(o *overlap, pod *corev1.Pod) func() bool {
			deleteNamed(o.world, "PersistentVolumeClaim", pvcOf(pod))
			deleteNamed(o.world, "Pod", pod.Name)
			return o.replaced(pod)
		}},
		{"data is damaged", true, true, func(o *overlap, pod *corev1.Pod) func() bool {
			o.kube.diskOf(pod).damaged = true
			o.etcd.Stop(string(pod.UID))
			o.rescues = true
			return o.replaced(pod)
		}},
		{"hibernation", true, false, func(o *overlap, _ *corev1.Pod) func() bool {
			o.hibernate(true)
			o.require("the members stop", func() bool { return len(o.podsWithoutHelpers()) == 0 })
			o.hibernate(false)
			return anyway
		}},
		{"a restore", true, false, restoreInPlace},
		{"a recovery", true, true, recoverFromOne},
		{"replace", false, false, requestReplacement},
		{"move-leader", false, true, requestLeader},
	}
}

func restoreInPlace(o *overlap, _ *corev1.Pod) func() bool {
	old := o.formed
	o.askRestore(newestRevision, withConsent)
	return func() bool { return o.formed != old }
}

func recoverFromOne(o *overlap, _ *corev1.Pod) func() bool {
	old := o.formed
	o.loseQuorum(1)
	return func() bool {
		o.giveUp(describeStatus(o.cluster()))
		return o.formed != old
	}
}

func (o *overlap) replaced(pod *corev1.Pod) func() bool {
	id, err := metadata.ParseID(pod.Annotations[metadata.AnnotationMemberID])
	must(err)
	return func() bool { return !o.truth().lists(id) }
}

// requestReplacement expects a wait only if there is no node for the voter that must be added first.
func requestReplacement(o *overlap, pod *corev1.Pod) func() bool {
	o.annotate(v1alpha1.AnnotationReplaceMember, pod.Annotations[metadata.AnnotationMemberID])
	if o.stall != noNode && (o.stall != noSecondNode || o.voters > 2) {
		return o.replaced(pod)
	}
	return func() bool {
		status := describeStatus(o.cluster())
		return strings.Contains(status, pod.Name+" will be replaced") &&
			strings.Contains(status, "needs "+metadata.MemberName(clusterName, o.voters))
	}
}

func requestLeader(o *overlap, pod *corev1.Pod) func() bool {
	o.annotate(v1alpha1.AnnotationPreferredLeader, pod.Name)
	return func() bool { return o.podLeads(pod) }
}

func (o *overlap) podLeads(pod *corev1.Pod) bool {
	s, _ := o.etcd.State(string(pod.UID))
	return s.Running && s.Leader == s.MemberID
}

// servingPod returns the Pod of a follower, or else the leader's.
func (o *overlap) servingPod() *corev1.Pod {
	serving := slices.DeleteFunc(o.podsWithoutHelpers(), func(p *corev1.Pod) bool {
		s, _ := o.etcd.State(string(p.UID))
		return !s.Running || s.Learner
	})
	return serving[max(0, slices.IndexFunc(serving, func(p *corev1.Pod) bool { return !o.podLeads(p) }))]
}
