package main

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/cache"
)

// filter drops the events of Pods that no policy refers to. For each event, kube-router rewrites all rules with about
// twenty processes on every node, and here all nodes share the CPUs of the tests.
type filter struct{ policies, namespaces cache.Store }

func (f filter) matters(object any) bool {
	pod, isPod := object.(*corev1.Pod)
	if !isPod {
		return true
	}
	namespace, known, _ := f.namespaces.GetByKey(pod.Namespace)
	for _, item := range f.policies.List() {
		policy := item.(*networkingv1.NetworkPolicy)
		if !known || policy.Namespace == pod.Namespace {
			return true
		}
		for _, peer := range peers(policy) {
			if selects(peer.NamespaceSelector, namespace.(*corev1.Namespace).Labels) &&
				(peer.PodSelector == nil || selects(peer.PodSelector, pod.Labels)) {
				return true
			}
		}
	}
	return false
}

func peers(policy *networkingv1.NetworkPolicy) (all []networkingv1.NetworkPolicyPeer) {
	for _, rule := range policy.Spec.Ingress {
		all = append(all, rule.From...)
	}
	for _, rule := range policy.Spec.Egress {
		all = append(all, rule.To...)
	}
	return all
}

func selects(s *metav1.LabelSelector, set labels.Set) bool {
	selector, err := metav1.LabelSelectorAsSelector(s)
	return err != nil || selector.Matches(set)
}
