package importer

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ownedPod is an etcd Pod without a volume. An empty hash leaves out the label that a Deployment adds.
func ownedPod(name, apiVersion, kind, owner, hash string) corev1.Pod {
	pod := corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd", Image: "etcd:v3.5.9"}}}}
	pod.Namespace, pod.Name = "shop", name
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: owner, Controller: new(true)}}
	if hash != "" {
		pod.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: hash}
	}
	return pod
}

func TestStopCommand(t *testing.T) {
	t.Parallel()
	first := ownedPod("a", "apps/v1", "ReplicaSet", "my-etcd-5d8f", "5d8f")
	second := ownedPod("b", "apps/v1", "ReplicaSet", "other-77c4", "77c4")
	plain := ownedPod("c", "apps/v1", "ReplicaSet", "my-etcd", "")
	ofOperator := ownedPod("d", "example.com/v1", "ReplicaSet", "topo", "")
	for want, pods := range map[string][]corev1.Pod{
		"scale deployment/my-etcd --replicas=0":                  {first, first},
		"scale deployment/my-etcd deployment/other --replicas=0": {first, second},
		"scale replicaset/my-etcd --replicas=0":                  {plain},
		"delete pod --grace-period=1 d":                          {ofOperator},

		"scale deployment/my-etcd --replicas=0 && kubectl -n shop delete pod --grace-period=1 d": {first, ofOperator},
	} {
		if got := StopCommand(pods); got != "kubectl -n shop "+want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPodWarnings_DeploymentIsScaled(t *testing.T) {
	t.Parallel()
	warnings := PodWarnings([]corev1.Pod{ownedPod("a", "apps/v1", "ReplicaSet", "etcd-5d8f", "5d8f")})
	text := strings.Join(warnings, "\n")
	if !strings.Contains(text, "scale deployment/etcd") || !strings.Contains(text, "GitOps") || strings.Contains(text, "Detach") {
		t.Errorf("the warnings do not say to scale the Deployment and to suspend GitOps:\n%s", text)
	}
	if !slices.Contains(warnings, NoRollback) {
		t.Errorf("the warnings do not rule out a rollback:\n%s", text)
	}
}
