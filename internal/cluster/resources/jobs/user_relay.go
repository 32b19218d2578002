package jobs

import (
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// relaySeconds ends a relay that the plugin could not delete.
const relaySeconds = 8 * 60 * 60

// UserRelay is a Pod in the user's namespace that passes TCP connections from its loopback interface on to the members.
// TLS is end to end, so the Pod holds no credentials. It may have an application's labels, to match a NetworkPolicy:
// its owner keeps a ReplicaSet from adopting it, and its readiness gate keeps it out of Services.
func UserRelay(u *v1alpha1.EtcdUser, name, image string, labels map[string]string, platformIDs bool) *corev1.Pod {
	size := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi"),
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: u.Namespace, Name: name,
			Labels: metadata.Merge(map[string]string{metadata.ManagedByLabel: metadata.ManagedBy}, labels),
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: v1alpha1.GroupVersion.String(), Kind: "EtcdUser", Name: u.Name, UID: u.UID, Controller: new(true),
			}},
		},
		Spec: corev1.PodSpec{
			RestartPolicy:                 corev1.RestartPolicyNever,
			ActiveDeadlineSeconds:         new(int64(relaySeconds)),
			TerminationGracePeriodSeconds: new(int64(0)),
			EnableServiceLinks:            new(false),
			AutomountServiceAccountToken:  new(false),
			SecurityContext:               member.PodSecurityContext(nil, platformIDs),
			NodeSelector:                  map[string]string{corev1.LabelOSStable: string(corev1.Linux)},
			ReadinessGates:                []corev1.PodReadinessGate{{ConditionType: "quorate.dev/never-ready"}},
			Containers: []corev1.Container{{
				Name: member.EtcdContainer, Image: image,
				Command: []string{
					"etcd", "gateway", "start", "--listen-addr=127.0.0.1:" + strconv.Itoa(metadata.ClientPort), "--retry-delay=1s",
					"--endpoints=" + strings.Join(u.Status.Endpoints, ","),
				},
				Resources:                corev1.ResourceRequirements{Requests: size, Limits: size},
				TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
				SecurityContext:          member.ContainerSecurityContext(),
			}},
		},
	}
}
