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
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AliasTarget returns the selector and target port with which any Service leads to the cluster's ready voters.
func AliasTarget(cluster string) (selector map[string]string, targetPort intstr.IntOrString) {
	return metadata.VoterSelector(cluster), intstr.FromString(metadata.ClientPortName)
}

// AliasService routes to all ready voters, like ClientService, but is never exposed outside Kubernetes.
func AliasService(c *v1alpha1.EtcdCluster, name string, headless bool) *corev1.Service {
	svc := service(c, name, metadata.ComponentAliasService)
	svc.Spec = corev1.ServiceSpec{
		Type:     corev1.ServiceTypeClusterIP,
		Selector: metadata.VoterSelector(c.Name),
		Ports:    []corev1.ServicePort{servicePort(metadata.ClientPortName, metadata.ClientPort)},
	}
	if headless {
		svc.Spec.ClusterIP = corev1.ClusterIPNone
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

// ParseAlias describes a Service that has the name of an alias.
func ParseAlias(c *state.Cluster, svc *corev1.Service) state.Alias {
	a := state.Alias{Name: svc.Name, Foreign: !IsAliasOf(c.Object, svc), Ports: clientPorts(c, svc)}
	for _, name := range certs.PodNames(c.Object) {
		if pod, below := strings.CutSuffix(name, "."+svc.Name); below && !slices.Contains(a.PodNames, pod) {
			a.PodNames = append(a.PodNames, pod)
		}
	}
	// After a takeover, the operator's alias may stand in for a headless Service of the source.
	a.Headless = (isHeadless(svc) && (a.Foreign || c.Takeover() != nil)) || (!a.Foreign && len(a.PodNames) > 0)
	if a.Foreign && svc.DeletionTimestamp == nil && !leadsToMembers(c.Object, svc) {
		a.Switch = switchCommand(c.Object, svc)
	}
	return a
}

func isHeadless(svc *corev1.Service) bool { return svc.Spec.ClusterIP == corev1.ClusterIPNone }

// clientPorts names the ports on which a Service offers etcd to clients: its only one, or those with etcd's usual name
// or number, or with a number that the source of a takeover used. A headless Service needs none.
func clientPorts(c *state.Cluster, svc *corev1.Service) []string {
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		return nil
	}
	var names, urls []string
	if r := c.Takeover(); r != nil {
		urls = append(r.SourceURLs(), r.Restore.Adopt.Endpoints...)
	}
	known := func(port int32) bool {
		return port == metadata.ClientPort ||
			slices.ContainsFunc(urls, func(url string) bool { return strings.HasSuffix(url, fmt.Sprint(":", port)) })
	}
	for _, p := range svc.Spec.Ports {
		if known(p.Port) || known(p.TargetPort.IntVal) || targetsClientPort(p) ||
			strings.HasSuffix(p.Name, metadata.ClientPortName) || (len(svc.Spec.Ports) == 1 && !isHeadless(svc)) {
			names = append(names, p.Name)
		}
	}
	if len(names) == 0 && isHeadless(svc) {
		return []string{metadata.ClientPortName}
	}
	return names
}

// leadsToMembers reports whether a Service reaches the members without an EndpointSlice of the operator. The clients of
// a headless Service connect to the Pods, whichever ports it lists.
func leadsToMembers(c *v1alpha1.EtcdCluster, svc *corev1.Service) bool {
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		return strings.HasPrefix(svc.Spec.ExternalName, metadata.ClientServiceName(c.Name)+"."+c.Namespace+".svc")
	}
	voter := MemberTarget(c).Labels
	return len(svc.Spec.Selector) > 0 && labels.SelectorFromSet(svc.Spec.Selector).Matches(voter) &&
		(isHeadless(svc) || slices.ContainsFunc(svc.Spec.Ports, targetsClientPort))
}

func targetsClientPort(p corev1.ServicePort) bool {
	return p.TargetPort == intstr.FromString(metadata.ClientPortName) ||
		p.TargetPort == intstr.FromInt32(metadata.ClientPort)
}

// switchCommand makes a Service lead to the members. It uses a JSON patch, because a merge patch would keep the keys of
// the old selector.
func switchCommand(c *v1alpha1.EtcdCluster, svc *corev1.Service) string {
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		return fmt.Sprintf("kubectl -n %s delete service %s", svc.Namespace, svc.Name)
	}
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	selector, port := AliasTarget(c.Name)
	patch := []operation{{"add", "/spec/selector", selector}}
	if !isHeadless(svc) && !slices.ContainsFunc(svc.Spec.Ports, targetsClientPort) {
		i := slices.IndexFunc(svc.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == metadata.ClientPort })
		patch = append(patch, operation{"add", fmt.Sprintf("/spec/ports/%d/targetPort", max(i, 0)), port.StrVal})
	}
	encoded, err := json.Marshal(patch)
	if err != nil {
		panic(err) // it holds only strings
	}
	return fmt.Sprintf("kubectl -n %s patch service %s --type=json -p '%s'", svc.Namespace, svc.Name, encoded)
}
