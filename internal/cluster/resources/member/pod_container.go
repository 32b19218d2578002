package member

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// EtcdContainer is the name of the container that runs etcd.
	EtcdContainer = "etcd"
	// DefaultImageRepository is the official image, for which a release is tagged "v" and its number. From 3.8 on etcd
	// plans to publish in registry.k8s.io/etcd only (etcd#20928).
	DefaultImageRepository = "gcr.io/etcd-development/etcd"

	// MountPath is where the data volume is mounted.
	MountPath = "/var/lib/etcd"
	// DataDir is below the mount, because the root of a file system may hold a lost+found.
	DataDir = MountPath + "/data"

	// The two settings that the seal changes. The names carry no ETCD_ prefix: etcd takes those for flags, and dies
	// when a flag is set both ways (etcd pkg/flags/flag.go, verifyEnv).
	envInitialCluster      = "INITIAL_CLUSTER"
	envInitialClusterState = "INITIAL_CLUSTER_STATE"
)

func container(c *v1alpha1.EtcdCluster, i state.Incarnation, start state.Start) corev1.Container {
	return corev1.Container{
		Name:            EtcdContainer,
		Image:           ImageOf(c, start.ImageRepository, i.Version),
		ImagePullPolicy: PullPolicy(c.Spec.Image),
		// Found through PATH: official images have it in /usr/local/bin, other builds elsewhere, and an image's own
		// entrypoint may be a script that adds settings of its own.
		Command:   []string{"etcd"},
		Args:      args(c, i, start),
		Env:       withUserVariables(append(environment(), etcdctlEnvironment(start.Trust)...), c),
		Ports:     containerPorts(c),
		Resources: ContainerResources(PodTemplateSpec(c).Resources),
		// etcd writes nowhere else: temporary files for snapshots and defragmentation are next to the database (etcd
		// server/etcdserver/api/snap/db.go, server/storage/backend/backend.go).
		VolumeMounts:             mounts(start.Trust),
		Lifecycle:                lifecycle(c),
		StartupProbe:             startupProbe(),
		LivenessProbe:            livenessProbe(),
		ReadinessProbe:           readinessProbe(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		SecurityContext:          ContainerSecurityContext(c),
	}
}

// Image is the image of an etcd version: with the tag and digest in the spec if they are of this version.
func Image(c *state.Cluster, version string) string {
	return ImageOf(c.Object, c.ImageRepository, version)
}

// ImageOf is the same without an observation. It prefers the repository in the spec, then the operator's default, and
// then the official one.
func ImageOf(c *v1alpha1.EtcdCluster, operators, version string) string {
	spec := imageSpecFor(c, version)
	image := ptr.Deref(spec.Repository, cmp.Or(operators, DefaultImageRepository)) + ":" + ptr.Deref(spec.Tag, "v"+version)
	if spec.Digest != nil {
		image += "@" + *spec.Digest
	}
	return image
}

// imageSpecFor returns spec.image as it applies to a version. Another version than the spec's has no known digest, and
// presumably a tag of the same form.
func imageSpecFor(c *v1alpha1.EtcdCluster, version string) v1alpha1.ImageSpec {
	spec := ptr.Deref(c.Spec.Image, v1alpha1.ImageSpec{})
	if pinsAnother(c, version) {
		spec.Digest = nil
		if spec.Tag != nil {
			spec.Tag = new(strings.ReplaceAll(*spec.Tag, *c.Spec.Version, version))
		}
	}
	return spec
}

// PinsImage reports whether the spec has a tag or a digest, which must change along with the version.
func PinsImage(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Image != nil && (c.Spec.Image.Tag != nil || c.Spec.Image.Digest != nil)
}

// pinsAnother reports whether the spec pins another version's image. Editing both is one change: an upgrade that is
// rejected or waiting must not reach a member through the tag or digest alone.
func pinsAnother(c *v1alpha1.EtcdCluster, version string) bool {
	wanted := ptr.Deref(c.Spec.Version, "")
	return PinsImage(c) && wanted != "" && wanted != version
}

// PullPolicy returns the image pull policy that the spec asks for, or the default.
func PullPolicy(spec *v1alpha1.ImageSpec) corev1.PullPolicy {
	if spec == nil {
		return corev1.PullIfNotPresent
	}
	return ptr.Deref(spec.PullPolicy, corev1.PullIfNotPresent)
}

// environment resolves the sealed settings from the Pod's annotations, which the kubelet does at every start of the
// container. Members reach their peers through no proxy, whatever the image or an admission webhook sets: etcd asks the
// environment for one (client/pkg/transport/transport.go), and NO_PROXY seldom covers names that end in .svc.
func environment() []corev1.EnvVar {
	return []corev1.EnvVar{
		{Name: envInitialCluster, ValueFrom: fromAnnotation(metadata.AnnotationInitialCluster)},
		{Name: envInitialClusterState, ValueFrom: fromAnnotation(metadata.AnnotationInitialClusterState)},
		{Name: "NO_PROXY", Value: "*"},
		{Name: "no_proxy", Value: "*"},
	}
}

func fromAnnotation(key string) *corev1.EnvVarSource {
	return &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{
		APIVersion: "v1", FieldPath: "metadata.annotations['" + key + "']",
	}}
}

func containerPorts(c *v1alpha1.EtcdCluster) []corev1.ContainerPort {
	ports := []corev1.ContainerPort{
		{Name: metadata.ClientPortName, ContainerPort: metadata.ClientPort, Protocol: corev1.ProtocolTCP},
		{Name: metadata.PeerPortName, ContainerPort: metadata.PeerPort, Protocol: corev1.ProtocolTCP},
		{Name: metadata.MetricsPortName, ContainerPort: metadata.MetricsPort, Protocol: corev1.ProtocolTCP},
	}
	if port := metadata.HTTPPort(c); port != 0 {
		ports = append(ports,
			corev1.ContainerPort{Name: metadata.HTTPPortName, ContainerPort: port, Protocol: corev1.ProtocolTCP})
	}
	return ports
}

// HTTPPort returns the port that the Pod's etcd has only for HTTP; 0 if its client port serves that too.
func HTTPPort(pod *corev1.Pod) int32 {
	if container := etcdContainer(pod); container != nil {
		for _, port := range container.Ports {
			if port.Name == metadata.HTTPPortName {
				return port.ContainerPort
			}
		}
	}
	return 0
}

// ContainerResources completes the user's resources. Unspecified CPU or memory keeps its default request, and a limit
// alone is also the request, as in Kubernetes itself (pkg/apis/core/v1/defaults.go, SetDefaults_Pod). Without a CPU
// request, a member would starve on a busy node. The default requests suit a small cluster: under memory pressure, the
// kubelet first evicts Pods that use more than they requested (pkg/kubelet/eviction/helpers.go, rankMemoryPressure).
func ContainerResources(user *corev1.ResourceRequirements) corev1.ResourceRequirements {
	r := ptr.Deref(user, corev1.ResourceRequirements{})
	requests := corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("100m"),
		corev1.ResourceMemory: resource.MustParse("100Mi"),
	}
	for name := range requests {
		if limit, limited := r.Limits[name]; limited {
			requests[name] = limit
		}
	}
	r.Requests = MergedQuantities(requests, r.Requests)
	return r
}
