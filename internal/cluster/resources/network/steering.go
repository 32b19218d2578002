package network

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Steer makes the Service, if it has a selector, leave out the Pods that are not labeled for clients. Selectors have
// that label only while a member is avoided, so that no client depends on it otherwise.
func Steer(svc *corev1.Service, on bool) *corev1.Service {
	if on && len(svc.Spec.Selector) > 0 {
		svc.Spec.Selector = metadata.Merge(svc.Spec.Selector,
			map[string]string{metadata.LabelClients: string(state.ClientsAllowed)})
	}
	return svc
}

// Steered reports whether Steer has changed the Service.
func Steered(svc *corev1.Service) bool { return svc.Spec.Selector[metadata.LabelClients] != "" }

// AwaitNextPod makes a member's Service select a label that its terminating Pod loses, and that every new Pod has. So
// the next Pod gets clients even if the selector is never changed back. Pods up to format 6 lack the label.
func AwaitNextPod(svc *corev1.Service, on bool) *corev1.Service {
	if on {
		svc.Spec.Selector = metadata.Merge(svc.Spec.Selector, map[string]string{metadata.LabelMemberService: "true"})
	}
	return svc
}

// IncludeStandIn makes a single member's Service also lead to the voter that stands in for it during a relocation.
func IncludeStandIn(svc *corev1.Service, on bool) *corev1.Service {
	if on {
		delete(svc.Spec.Selector, metadata.LabelMember)
	}
	return svc
}
