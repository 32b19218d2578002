package importer

import (
	"encoding/json"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
)

// AnnotationBeforeMove records what a StatefulSet or Service was before the plugin changed it. It is written together
// with the change, so any later run can continue the takeover or undo it.
const AnnotationBeforeMove = "quorate.dev/before-move"

// before is the value of AnnotationBeforeMove, as JSON.
type before struct {
	// Cluster is the name of the EtcdCluster that takes over.
	Cluster  string            `json:"cluster"`
	Replicas *int32            `json:"replicas,omitempty"`
	Selector map[string]string `json:"selector,omitempty"`
	// TargetPorts has the former target of each port that was changed.
	TargetPorts map[int32]intstr.IntOrString `json:"targetPorts,omitempty"`
	NotReady    bool                         `json:"publishNotReadyAddresses,omitempty"`
}

func recorded(obj metav1.Object) before {
	var b before
	if json.Unmarshal([]byte(obj.GetAnnotations()[AnnotationBeforeMove]), &b) != nil {
		return before{}
	}
	return b
}

func (b before) record(obj *metav1.ObjectMeta) {
	text, err := json.Marshal(b)
	if err != nil {
		panic(err) // it holds strings and numbers
	}
	metav1.SetMetaDataAnnotation(obj, AnnotationBeforeMove, string(text))
}

// ChangedFor reports whether the object was changed for a takeover by the cluster.
func ChangedFor(obj metav1.Object, cluster string) bool { return recorded(obj).Cluster == cluster }

// Replicas returns how many members the source has, or had before it was stopped.
func Replicas(s *appsv1.StatefulSet) int32 {
	if n := ptr.Deref(s.Spec.Replicas, 1); n > 0 {
		return n
	}
	return ptr.Deref(recorded(s).Replicas, 0)
}

// Stopped returns the StatefulSet scaled to zero. One that is already there stays as it is.
func Stopped(s *appsv1.StatefulSet, cluster string) *appsv1.StatefulSet {
	out := s.DeepCopy()
	if n := ptr.Deref(s.Spec.Replicas, 1); n > 0 {
		before{Cluster: cluster, Replicas: &n}.record(&out.ObjectMeta)
		out.Spec.Replicas = new(int32(0))
	}
	return out
}

// Restarted undoes Stopped.
func Restarted(s *appsv1.StatefulSet) *appsv1.StatefulSet {
	out := s.DeepCopy()
	out.Spec.Replicas = new(Replicas(s))
	delete(out.Annotations, AnnotationBeforeMove)
	return out
}

// Switched returns the Service leading to the cluster's members. Its address, type and port numbers stay.
func Switched(svc *corev1.Service, port Port, cluster string) *corev1.Service {
	out := Original(svc)
	was := before{Cluster: cluster, Selector: out.Spec.Selector, TargetPorts: map[int32]intstr.IntOrString{}}
	selector, target := network.AliasTarget(cluster)
	out.Spec.Selector = selector
	for i, p := range out.Spec.Ports {
		if port.targetOf(p) && p.TargetPort != target {
			was.TargetPorts[p.Port] = p.TargetPort
			out.Spec.Ports[i].TargetPort = target
		}
	}
	was.NotReady, out.Spec.PublishNotReadyAddresses = out.Spec.PublishNotReadyAddresses, false
	was.record(&out.ObjectMeta)
	return out
}

// Original undoes Switched. What another tool has changed since then stays.
func Original(svc *corev1.Service) *corev1.Service {
	out, was := svc.DeepCopy(), recorded(svc)
	delete(out.Annotations, AnnotationBeforeMove)
	if was.Cluster == "" {
		return out
	}
	if svc.Spec.Selector[metadata.LabelCluster] == was.Cluster { // also if Helm has merged its own labels into it
		out.Spec.Selector = was.Selector
	}
	out.Spec.PublishNotReadyAddresses = out.Spec.PublishNotReadyAddresses || was.NotReady
	_, target := network.AliasTarget(was.Cluster)
	for i, p := range out.Spec.Ports {
		if former, changed := was.TargetPorts[p.Port]; changed && p.TargetPort == target {
			out.Spec.Ports[i].TargetPort = former
		}
	}
	return out
}

// LeadsTo reports whether the Service selects the cluster's members.
func LeadsTo(svc *corev1.Service, cluster string) bool {
	selector, _ := network.AliasTarget(cluster)
	return maps.Equal(svc.Spec.Selector, selector)
}

// GuessPort returns the client port behind a Service whose Pods are not known: the target of its only port, or of the
// port with etcd's usual number or name.
func GuessPort(svc *corev1.Service) Port {
	ports := Original(svc).Spec.Ports
	i := slices.IndexFunc(ports, func(p corev1.ServicePort) bool {
		return len(ports) == 1 || p.Port == metadata.ClientPort || p.Name == metadata.ClientPortName
	})
	switch {
	case i < 0:
		return Port{Number: metadata.ClientPort}
	case ports[i].TargetPort == intstr.IntOrString{}:
		return Port{Number: ports[i].Port}
	default:
		return Port{Name: ports[i].TargetPort.StrVal, Number: ports[i].TargetPort.IntVal}
	}
}
