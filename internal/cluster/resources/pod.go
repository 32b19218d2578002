package resources

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	dataVolume = "data"
	// defaultGracePeriod in seconds leaves etcd the time to close its client connections (up to 7 s) and to hand over
	// its leadership (up to 7 s more): etcd server/embed/etcd.go, Close.
	defaultGracePeriod int64 = 30

	// By these annotations of a Pod autoscalers decide whether they may remove its node.
	safeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	doNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// Pod returns the Pod of an incarnation, with the startup settings in start.
func Pod(c *v1alpha1.EtcdCluster, i state.Incarnation, start state.Start) *corev1.Pod {
	template := podTemplateSpec(c)
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: podMetadata(c, i),
		Spec: corev1.PodSpec{
			Hostname:                      MemberName(c.Name, i.Slot),
			Subdomain:                     PeerServiceName(c.Name),
			HostAliases:                   ownName(c, i.Slot),
			RestartPolicy:                 corev1.RestartPolicyAlways,
			DNSPolicy:                     corev1.DNSClusterFirst,
			EnableServiceLinks:            new(false),
			AutomountServiceAccountToken:  new(false),
			TerminationGracePeriodSeconds: new(ptr.Deref(template.TerminationGracePeriodSeconds, defaultGracePeriod)),
			SecurityContext:               podSecurityContext(template.SecurityContext, start.PlatformIDs),
			ImagePullSecrets:              pullSecrets(c.Spec.Image),
			Containers:                    []corev1.Container{container(c, i, start)},
			Volumes:                       volumes(c, i, start.Trust),
			Affinity:                      affinity(staying(c, i.Slot), template.Affinity, start.Node),
			TopologySpreadConstraints:     spreadConstraints(c.Name, template.TopologySpreadConstraints),
			NodeSelector:                  nodeSelector(template),
			Tolerations:                   template.Tolerations,
			PriorityClassName:             ptr.Deref(template.PriorityClassName, ""),
			SchedulerName:                 ptr.Deref(template.SchedulerName, ""),
			RuntimeClassName:              template.RuntimeClassName,
		},
	}
	SetOwner(pod, c, true)
	setStart(pod, start, selfList(pod.Name, i.PeerURL))
	if start.Certificates != "" {
		SetCertificates(pod, start.Certificates)
	}
	if start.Voter {
		SetVoter(pod)
	}
	if c.Spec.Storage.Ephemeral != nil && i.ClusterID != 0 {
		setAnnotation(pod, AnnotationClusterID, FormatID(i.ClusterID))
	}
	setFlag(pod, AnnotationSurge, i.Surge)
	setAnnotation(pod, AnnotationFlags, FlagsHash(pod.Spec.Containers[0].Args))
	return pod
}

// ownName lets a new member resolve its own peer URL. etcd resolves all peer URLs before it joins, but DNS has the name
// only after the Pod has started. etcd would retry after a second, and a DNS server may cache the negative answer for
// longer. Nothing connects to the address: it only has to differ from the other members' addresses.
func ownName(c *v1alpha1.EtcdCluster, slot int) []corev1.HostAlias {
	return []corev1.HostAlias{{IP: "127.0.0.1", Hostnames: []string{PeerHost(c.Namespace, c.Name, slot)}}}
}

// userMetadata is what the spec adds to Pods.
func userMetadata(c *v1alpha1.EtcdCluster) v1alpha1.PodMetadata {
	all := inheritedMetadata(c)
	m := v1alpha1.PodMetadata(all)
	if t := c.Spec.PodTemplate; t != nil && t.Metadata != nil {
		m.Labels, m.Annotations = merged(m.Labels, t.Metadata.Labels), merged(m.Annotations, t.Metadata.Annotations)
	}
	return m
}

func podMetadata(c *v1alpha1.EtcdCluster, i state.Incarnation) metav1.ObjectMeta {
	user, name := userMetadata(c), MemberName(c.Name, i.Slot)
	labelsOf := replaceableLabels
	if c.Spec.Storage.Ephemeral != nil {
		labelsOf = objectLabels // it holds the data
	}
	own := merged(labelsOf(c.Name, ComponentMember), map[string]string{LabelMember: name, LabelRole: RoleLearner})
	return metav1.ObjectMeta{
		Namespace: c.Namespace,
		Name:      name,
		Labels:    merged(user.Labels, own),
		Annotations: merged(merged(ownDefaults(c), user.Annotations), map[string]string{
			AnnotationGeneration: strconv.FormatInt(i.Generation, 10),
			AnnotationToken:      i.Token,
			AnnotationSize:       strconv.Itoa(i.Size),
			AnnotationMemberID:   FormatID(i.MemberID),
			AnnotationPeerURL:    i.PeerURL,
			AnnotationVersion:    i.Version,
			AnnotationApplied:    AppliedOn(c, i.Version, quotaSize(c, i)),
		}),
	}
}

// ownDefaults are the annotations that a member's Pod has unless the user gives others.
func ownDefaults(c *v1alpha1.EtcdCluster) map[string]string {
	// Where kubectl exec and logs go when no container is named, wherever an injector puts its own.
	annotations := map[string]string{"kubectl.kubernetes.io/default-container": EtcdContainer}
	// The cluster-autoscaler never removes a node that has Pods of a controller it does not know. It respects the
	// PodDisruptionBudget, which a single member does not have. The data of ephemeral members would be deleted with their
	// Pods.
	if ptr.Deref(c.Spec.Replicas, 0) != 1 && c.Spec.Storage.Ephemeral == nil {
		annotations[safeToEvict] = "true"
	}
	return annotations
}

// podTemplateSpec is a copy of the Pod fields that the spec gives; zero where it gives none.
func podTemplateSpec(c *v1alpha1.EtcdCluster) v1alpha1.PodSpec {
	if t := c.Spec.PodTemplate; t != nil && t.Spec != nil {
		return withoutEmpty(*t.Spec.DeepCopy())
	}
	return v1alpha1.PodSpec{}
}

func pullSecrets(image *v1alpha1.ImageSpec) []corev1.LocalObjectReference {
	if image == nil {
		return nil
	}
	var refs []corev1.LocalObjectReference
	for _, s := range image.PullSecrets {
		refs = append(refs, corev1.LocalObjectReference{Name: s.Name})
	}
	return refs
}

func dataSource(c *v1alpha1.EtcdCluster, i state.Incarnation) corev1.VolumeSource {
	e := c.Spec.Storage.Ephemeral
	if e == nil {
		return corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{
			ClaimName: VolumeName(c.Name, i.Slot, i.MemberID),
		}}
	}
	source := &corev1.EmptyDirVolumeSource{SizeLimit: e.SizeLimit}
	if ptr.Deref(e.Medium, v1alpha1.EphemeralDisk) == v1alpha1.EphemeralMemory {
		source.Medium = corev1.StorageMediumMemory
	}
	return corev1.VolumeSource{EmptyDir: source}
}
