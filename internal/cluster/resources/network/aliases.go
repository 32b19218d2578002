package network

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AliasTarget returns the selector and target port with which any Service leads to the cluster's ready voters.
func AliasTarget(cluster string) (selector map[string]string, targetPort intstr.IntOrString) {
	return metadata.VoterSelector(cluster), intstr.FromString(metadata.ClientPortName)
}

// AliasService routes to all ready voters, like ClientService, but is never exposed outside Kubernetes.
func AliasService(c *v1alpha1.EtcdCluster, name string) *corev1.Service {
	svc := service(c, name, metadata.ComponentAliasService)
	svc.Spec = corev1.ServiceSpec{
		Type:     corev1.ServiceTypeClusterIP,
		Selector: metadata.VoterSelector(c.Name),
		Ports:    []corev1.ServicePort{servicePort(metadata.ClientPortName, metadata.ClientPort)},
	}
	return svc
}

// IsAliasOf reports whether the operator created the Service as an alias of this cluster, or of a predecessor that was
// deleted with --cascade=orphan.
func IsAliasOf(c *v1alpha1.EtcdCluster, svc *corev1.Service) bool {
	if metav1.GetControllerOf(svc) != nil {
		return metav1.IsControlledBy(svc, c)
	}
	return svc.Labels[metadata.LabelCluster] == c.Name &&
		svc.Labels[metadata.ComponentLabel] == metadata.ComponentAliasService
}

// ParseAlias describes an existing Service that has the name of an alias.
func ParseAlias(c *v1alpha1.EtcdCluster, svc *corev1.Service) state.Alias {
	a := state.Alias{Name: svc.Name, Foreign: !IsAliasOf(c, svc)}
	if a.Foreign && svc.DeletionTimestamp == nil && !leadsToMembers(c, svc) {
		a.Switch = switchCommand(c, svc)
	}
	return a
}

func leadsToMembers(c *v1alpha1.EtcdCluster, svc *corev1.Service) bool {
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		return strings.HasPrefix(svc.Spec.ExternalName, metadata.ClientServiceName(c.Name)+"."+c.Namespace+".svc")
	}
	voter := labels.Set(metadata.Merge(member.PodMetadata(c, state.Incarnation{}).Labels, metadata.VoterSelector(c.Name)))
	return len(svc.Spec.Selector) > 0 && labels.SelectorFromSet(svc.Spec.Selector).Matches(voter) &&
		slices.ContainsFunc(svc.Spec.Ports, targetsClientPort)
}

func targetsClientPort(p corev1.ServicePort) bool {
	return p.TargetPort == intstr.FromString(metadata.ClientPortName) ||
		p.TargetPort == intstr.FromInt32(metadata.ClientPort)
}

// switchCommand makes a Service lead to the members. It uses a JSON patch, because a merge patch would keep the keys of
// the old selector.
func switchCommand(c *v1alpha1.EtcdCluster, svc *corev1.Service) string {
	if svc.Spec.Type == corev1.ServiceTypeExternalName || len(svc.Spec.Ports) == 0 {
		return fmt.Sprintf("kubectl -n %s delete service %s", svc.Namespace, svc.Name)
	}
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	selector, port := AliasTarget(c.Name)
	patch := []operation{{"add", "/spec/selector", selector}}
	if !slices.ContainsFunc(svc.Spec.Ports, targetsClientPort) {
		i := slices.IndexFunc(svc.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == metadata.ClientPort })
		patch = append(patch, operation{"add", fmt.Sprintf("/spec/ports/%d/targetPort", max(i, 0)), port.StrVal})
	}
	encoded, err := json.Marshal(patch)
	if err != nil {
		panic(err) // it holds only strings
	}
	return fmt.Sprintf("kubectl -n %s patch service %s --type=json -p '%s'", svc.Namespace, svc.Name, encoded)
}
