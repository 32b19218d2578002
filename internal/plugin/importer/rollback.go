package importer

import (
	"fmt"
	"path"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// NoRollback is the warning about a source whose data is deleted with its Pods.
const NoRollback = "The source keeps its data in its Pods, so stopping it deletes its data and there can be no " +
	"rollback. Save a snapshot first: etcdctl snapshot save."

// AnnotationEphemeralSource is "true" on an EtcdCluster whose source had no StatefulSet, and kept its data in its Pods.
const AnnotationEphemeralSource = "quorate.dev/ephemeral-source"

// LosesData reports whether etcd's data is certain to be deleted with the Pod. If its data directory is unknown, any
// lasting volume may hold it.
func LosesData(pod corev1.Pod) bool {
	s := FromPods([]corev1.Pod{pod}, nil, nil)
	if path.IsAbs(s.read().text("data-dir")) {
		return !s.KeepsData()
	}
	return !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.EmptyDir == nil && v.Ephemeral == nil && v.Projected == nil && v.DownwardAPI == nil &&
			len(projections(v)) == 0
	})
}

// OnNodes reports whether the source's data is in a hostPath volume, which does not follow a Pod to another node.
func (s Source) OnNodes() bool {
	name := s.dataVolume()
	return s.pvcTemplate() == nil && slices.ContainsFunc(s.StatefulSet.Spec.Template.Spec.Volumes,
		func(v corev1.Volume) bool { return v.Name == name && v.HostPath != nil })
}

// LostItsNodes reports whether the source's data is on nodes that were not recorded when it was stopped.
func (s Source) LostItsNodes() bool {
	return s.OnNodes() && IsStopped(s.StatefulSet) && len(recorded(s.StatefulSet).Nodes) == 0
}

// HidingService returns the headless Service if it does not resolve the names of fenced Pods, which are not ready.
func (s Source) HidingService() *corev1.Service {
	svc := s.governing()
	if svc == nil || svc.Spec.PublishNotReadyAddresses || !failsWhenFenced(container(s.StatefulSet).ReadinessProbe) {
		return nil
	}
	return svc
}

// RollbackWarnings say why the source may not start again once it is stopped.
func (s Source) RollbackWarnings() []string {
	if !s.KeepsData() {
		return []string{NoRollback}
	}
	set, bare := s.StatefulSet, len(s.Pods) > 0
	var warnings []string
	switch {
	case !s.OnNodes():
	case bare:
		warnings = append(warnings, "The source's data is in a hostPath volume. For a rollback, start each Pod on the "+
			"node that it has now: elsewhere it would be empty, and accept writes.")
	case Replicas(set) > 1:
		warnings = append(warnings, "A rollback cannot be promised: the source's data is in hostPath volumes, and its "+
			"Pods may swap nodes when they start again. Save a snapshot first: etcdctl snapshot save.")
	}
	if !bare && Replicas(set) > 1 && set.Spec.PodManagementPolicy != appsv1.ParallelPodManagement &&
		failsWhenFenced(container(set).ReadinessProbe) {
		warnings = append(warnings, "A rollback cannot be promised: the source starts its Pods one at a time, and the "+
			"first may not get ready without a quorum or behind the fence. Remove its readiness probe first.")
	}
	if svc := s.HidingService(); svc != nil {
		warnings = append(warnings, fmt.Sprintf("Fenced Pods are not ready, and then lose the DNS names through which the "+
			"operator cancels or rolls back. Keep them: kubectl -n %s patch service %s -p "+
			`'{"spec":{"publishNotReadyAddresses":true}}'`, svc.Namespace, svc.Name))
	}
	return warnings
}
