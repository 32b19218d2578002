package jobs

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// relaySeconds ends a relay that the plugin could not delete.
const relaySeconds = 8 * 60 * 60

// UserRelay is a Pod in the user's namespace that passes TCP connections from its loopback interface on to the members.
// TLS is end to end, so the Pod holds no credentials. It may have an application's labels, to match a NetworkPolicy:
// its owner keeps a ReplicaSet from adopting it, and its readiness gate keeps it out of Services.
// c needs only a namespace, as for ArchiveList.
func UserRelay(
	c *v1alpha1.EtcdCluster, operator state.PodSettings, u *v1alpha1.EtcdUser, name, image string,
) *corev1.Pod {
	pod := helperPod(c, operator, name, "", "")
	pod.Labels = metadata.Merge(map[string]string{metadata.ManagedByLabel: metadata.ManagedBy},
		member.UserMetadata(c).Labels)
	pod.OwnerReferences = []metav1.OwnerReference{{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: "EtcdUser", Name: u.Name, UID: u.UID, Controller: new(true),
	}}
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	pod.Spec.ActiveDeadlineSeconds = new(int64(relaySeconds))
	pod.Spec.TerminationGracePeriodSeconds = new(int64(0))
	pod.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "quorate.dev/never-ready"}}
	pod.Spec.Containers = []corev1.Container{helper(c, member.EtcdContainer, image, []string{
		"etcd", "gateway", "start", "--listen-addr=127.0.0.1:" + strconv.Itoa(metadata.ClientPort), "--retry-delay=1s",
		"--endpoints=" + strings.Join(u.Status.Endpoints, ","),
	})}
	// The cluster's namespace chooses the image, so it gets none of this namespace's Secrets or ConfigMaps.
	relay := &pod.Spec.Containers[0]
	relay.Env = slices.DeleteFunc(relay.Env, func(v corev1.EnvVar) bool { return v.ValueFrom != nil })
	size := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi"),
	}
	setResources(&pod.Spec, c, corev1.ResourceRequirements{Requests: size, Limits: size})
	return pod
}
