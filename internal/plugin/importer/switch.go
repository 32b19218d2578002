package importer

import (
	"cmp"
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
)

// AnnotationBeforeTakeover records what a StatefulSet or Service was before the plugin changed it. It is written
// together with the change, so any later run can continue the takeover or undo it.
const AnnotationBeforeTakeover = "quorate.dev/before-move"

// before is the value of AnnotationBeforeTakeover, as JSON.
type before struct {
	// Cluster is the name of the EtcdCluster that takes over.
	Cluster  string                            `json:"cluster"`
	Replicas *int32                            `json:"replicas,omitempty"`
	Strategy *appsv1.StatefulSetUpdateStrategy `json:"updateStrategy,omitempty"`
	// Nodes are those whose disks have the source's data.
	Nodes    []string          `json:"nodes,omitempty"`
	Selector map[string]string `json:"selector,omitempty"`
	// TargetPorts has the former target of each port that was changed.
	TargetPorts map[int32]intstr.IntOrString `json:"targetPorts,omitempty"`
	NotReady    bool                         `json:"publishNotReadyAddresses,omitempty"`
}

func recorded(obj metav1.Object) before {
	var b before
	if json.Unmarshal([]byte(obj.GetAnnotations()[AnnotationBeforeTakeover]), &b) != nil {
		return before{}
	}
	return b
}

func (b before) record(obj *metav1.ObjectMeta) {
	text, err := json.Marshal(b)
	if err != nil {
		panic(err) // it holds strings and numbers
	}
	metav1.SetMetaDataAnnotation(obj, AnnotationBeforeTakeover, string(text))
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

// Gate is the scheduling gate that keeps a stopped source from starting. Helm, kubectl apply and Argo CD all reset
// the replicas, but leave a list entry alone that they did not add.
const Gate = "quorate.dev/moved"

func isGate(g corev1.PodSchedulingGate) bool { return g.Name == Gate }

// IsGated reports whether the Pod cannot start because of a takeover.
func IsGated(pod *corev1.PodSpec) bool { return slices.ContainsFunc(pod.SchedulingGates, isGate) }

// IsStopped reports whether the StatefulSet starts no member.
func IsStopped(s *appsv1.StatefulSet) bool {
	return ptr.Deref(s.Spec.Replicas, 1) == 0 || IsGated(&s.Spec.Template.Spec)
}

// Stopped returns the StatefulSet scaled to zero, and with the Gate. nodes are where its data is, if not on PVCs.
func Stopped(s *appsv1.StatefulSet, cluster string, nodes []string) *appsv1.StatefulSet {
	was := recorded(s)
	was.Cluster = cluster
	if len(was.Nodes) == 0 {
		was.Nodes = nodes
	}
	out := held(s, was)
	out.Spec.Replicas = new(int32(0))
	if pod := &out.Spec.Template.Spec; !IsGated(pod) {
		pod.SchedulingGates = append(pod.SchedulingGates, corev1.PodSchedulingGate{Name: Gate})
	}
	return out
}

// Restarted returns a StatefulSet that was Stopped with its replicas, and without the Gate.
func Restarted(s *appsv1.StatefulSet) *appsv1.StatefulSet {
	out := held(s, recorded(s))
	out.Spec.Replicas = new(Replicas(s))
	pod := &out.Spec.Template.Spec
	pod.SchedulingGates = slices.DeleteFunc(pod.SchedulingGates, isGate)
	if len(pod.SchedulingGates) == 0 {
		pod.SchedulingGates = nil
	}
	return out
}

// Released ends the plugin's hold on a StatefulSet that was Restarted. Its Pods stay bound to the nodes of their data.
func Released(s *appsv1.StatefulSet) *appsv1.StatefulSet {
	out := s.DeepCopy()
	out.Spec.UpdateStrategy = ptr.Deref(recorded(s).Strategy, s.Spec.UpdateStrategy)
	delete(out.Annotations, AnnotationBeforeTakeover)
	return out
}

// held records what the StatefulSet was, binds it to the nodes of its data, and gives it the strategy OnDelete. Helm
// and Flux do not wait for such a StatefulSet. And a rolling update may recreate a deleted Pod from the previous
// template, with the Gate (kubernetes pkg/controller/statefulset, newVersionedStatefulSetPod).
func held(s *appsv1.StatefulSet, was before) *appsv1.StatefulSet {
	out := s.DeepCopy()
	was.Replicas, was.Strategy = new(Replicas(s)), cmp.Or(was.Strategy, &s.Spec.UpdateStrategy)
	was.record(&out.ObjectMeta)
	out.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	if len(was.Nodes) > 0 {
		bind(&out.Spec.Template.Spec, was.Nodes, Source{StatefulSet: s}.dataVolume())
	}
	return out
}

// bind lets the Pods run only on these nodes, and only while the directory of the data volume exists.
// Invariant: on another node, or a reinstalled one, a member would start empty, without the fence, and accept writes.
func bind(pod *corev1.PodSpec, nodes []string, data string) {
	for _, v := range pod.Volumes {
		if v.Name == data && v.HostPath != nil {
			v.HostPath.Type = new(corev1.HostPathDirectory)
		}
	}
	required := &corev1.NodeSelector{}
	for _, node := range nodes {
		required.NodeSelectorTerms = append(required.NodeSelectorTerms, corev1.NodeSelectorTerm{
			MatchFields: []corev1.NodeSelectorRequirement{
				{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}},
			},
		})
	}
	pod.Affinity = cmp.Or(pod.Affinity, &corev1.Affinity{})
	pod.Affinity.NodeAffinity = cmp.Or(pod.Affinity.NodeAffinity, &corev1.NodeAffinity{})
	pod.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = required
}

// Original returns the Service as it was before a takeover of format 4 changed its selector. What another
// tool has changed since then stays.
func Original(svc *corev1.Service) *corev1.Service {
	out, was := svc.DeepCopy(), recorded(svc)
	delete(out.Annotations, AnnotationBeforeTakeover)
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
