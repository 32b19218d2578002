package resources

import (
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// DisruptionBudget protects minAvailable voters from eviction. The number is an integer, because a percentage or
// maxUnavailable requires a scale subresource on the Pods' controller. IfHealthyBudget keeps an unhealthy voter in
// place while the budget is not met: after a quorum loss, its disk may be the one that is needed.
func DisruptionBudget(c *v1alpha1.EtcdCluster, minAvailable int) *policyv1.PodDisruptionBudget {
	pdb := &policyv1.PodDisruptionBudget{
		TypeMeta: metav1.TypeMeta{APIVersion: "policy/v1", Kind: "PodDisruptionBudget"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.Namespace,
			Name:      DisruptionBudgetName(c.Name),
			Labels:    replaceableLabels(c.Name, ComponentDisruptionBudget),
		},
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable:               new(intstr.FromInt32(int32(minAvailable))),
			Selector:                   &metav1.LabelSelector{MatchLabels: VoterSelector(c.Name)},
			UnhealthyPodEvictionPolicy: new(policyv1.IfHealthyBudget),
		},
	}
	Inherit(pdb, c)
	SetOwner(pdb, c, true)
	return pdb
}
