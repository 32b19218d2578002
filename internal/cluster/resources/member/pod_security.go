package member

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// unprivilegedID is the user and group of the members: the "nonroot" of distroless images, which etcd's are.
const unprivilegedID int64 = 65532

// PodSecurityContext fills what the user left out so that the Pod meets the restricted Pod Security Standard. Where the
// platform chooses the IDs it has none but the user's: OpenShift refuses those outside the range of the namespace.
func PodSecurityContext(user *corev1.PodSecurityContext, platformIDs bool) *corev1.PodSecurityContext {
	out := &corev1.PodSecurityContext{}
	if user != nil {
		out = user.DeepCopy()
	}
	if !platformIDs || out.RunAsUser != nil {
		setDefault(&out.RunAsUser, unprivilegedID)
		setDefault(&out.RunAsGroup, unprivilegedID)
		// Files on a volume are given to the group when its root is another's: so a user of its own can read them.
		setDefault(&out.FSGroup, *out.RunAsUser)
	}
	setDefault(&out.RunAsNonRoot, true)
	// Without it the kubelet changes the owner of every file at every start.
	setDefault(&out.FSGroupChangePolicy, corev1.FSGroupChangeOnRootMismatch)
	setDefault(&out.SeccompProfile, corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	return out
}

// ContainerSecurityContext meets the restricted Pod Security Standard. It repeats the Pod's runAsNonRoot, because some
// policies do not let a container inherit it.
func ContainerSecurityContext(c *v1alpha1.EtcdCluster) *corev1.SecurityContext {
	return &corev1.SecurityContext{
		RunAsNonRoot:             PodSecurityContext(PodTemplateSpec(c).SecurityContext, false).RunAsNonRoot,
		AllowPrivilegeEscalation: new(false),
		ReadOnlyRootFilesystem:   new(true),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
}

func setDefault[T any](field **T, byDefault T) {
	if *field == nil {
		*field = &byDefault
	}
}
