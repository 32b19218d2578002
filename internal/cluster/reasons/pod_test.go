package reasons

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// What the kubelet and the scheduler of Kubernetes 1.37 say, with containerd 1.6 unless another runtime is named.
func TestOfPod_CauseAndFix(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		pod  corev1.Pod
		want string
	}{
		"a version that does not exist": {
			pod: waitingPod("ErrImagePull", `rpc error: code = NotFound desc = failed to pull and unpack image `+
				`"registry.example/etcd:v3.6.98": failed to resolve reference "registry.example/etcd:v3.6.98": `+
				`registry.example/etcd:v3.6.98: not found`),
			want: "image registry.example/etcd:v3.6.98 does not exist. Correct spec.version or spec.image, or revert your last change to them",
		},
		"the same, from CRI-O, later": {
			pod: waitingPod("ImagePullBackOff", `Back-off pulling image "registry.example/etcd:v3.6.98": ErrImagePull: `+
				`reading manifest v3.6.98 in registry.example/etcd: manifest unknown`),
			want: "image registry.example/etcd:v3.6.98 does not exist. Correct spec.version or spec.image, or revert your last change to them",
		},
		"a registry that wants a password": {
			pod: waitingPod("ErrImagePull", `failed to pull and unpack image "registry.example/etcd:v3.6.98": failed to resolve `+
				`reference: pull access denied, repository does not exist or may require authorization: server message: `+
				`insufficient_scope: authorization failed`),
			want: "the registry denies access to image registry.example/etcd:v3.6.98. Add a pull Secret to " +
				"spec.image.pullSecrets, or revert your last change to spec.version or spec.image",
		},
		"an unreachable registry": {
			pod: waitingPod("ErrImagePull", `failed to do request: Head "https://registry.example/v2/etcd/manifests/v3.6.98": `+
				`dial tcp: lookup registry.example on 10.96.0.10:53: no such host`),
			want: "image registry.example/etcd:v3.6.98 cannot be pulled: lookup registry.example on 10.96.0.10:53: no such " +
				"host. Make the registry reachable from the nodes, or revert your last change to spec.version or spec.image",
		},
		"an in-place change to an image that does not exist": {
			pod:  changedPod("ErrImagePull", "registry.example/etcd:v3.6.71: not found", 0),
			want: "image registry.example/etcd:v3.6.71 does not exist. Correct spec.version or spec.image, or revert your last change to them",
		},
		"the same, between two pulls": {
			pod:  changedPod("CrashLoopBackOff", "back-off 10s restarting failed container", 143),
			want: "image registry.example/etcd:v3.6.71 has not been pulled yet. Make the registry reachable from the nodes, or revert your last change to spec.version or spec.image",
		},
		"a crash of an image that the runtime knows by another name": {
			pod: func() corev1.Pod {
				pod := changedPod("CrashLoopBackOff", "back-off 10s restarting failed container", 2)
				pod.Status.ContainerStatuses[0].Image = "mirror.example/etcd:v3.6.71"
				pod.Namespace, pod.Name = "shop", "helper"
				return pod
			}(),
			want: "container etcd keeps crashing. Check its log with kubectl -n shop logs helper -c etcd --previous",
		},
		"a crash of a member": {
			pod: func() corev1.Pod {
				pod := changedPod("CrashLoopBackOff", "back-off 10s restarting failed container", 2)
				pod.Status.ContainerStatuses[0].Image = "mirror.example/etcd:v3.6.71"
				pod.Namespace, pod.Labels = "shop", map[string]string{"quorate.dev/cluster": "demo"}
				return pod
			}(),
			want: "container etcd keeps crashing. Check its log with kubectl quorate logs demo -n shop --previous",
		},
		"a Secret that does not exist": {
			pod:  waitingPod("CreateContainerConfigError", `secret "demo-env" not found`),
			want: "Secret demo-env does not exist. Create it, or correct its name in the spec",
		},
		"a limit that is too low": {
			pod: killedPod("512Mi"),
			want: "etcd was OOM-killed at its memory limit of 512Mi. Set spec.podTemplate.spec.resources.limits.memory to 1Gi or " +
				"more. If clients write large values, also lower snapshot-catchup-entries in spec.etcd.extraArgs, for example to 100",
		},
		"a node without memory": {
			pod: killedPod(""),
			want: "etcd was OOM-killed because its node ran out of memory. Set spec.podTemplate.spec.resources.requests.memory to " +
				"what etcd needs",
		},
		"nodes that are too small": {
			pod: unscheduledPod("0/3 nodes are available: 3 Insufficient memory. no new claims to deallocate, preemption: 0/3 " +
				"nodes are available: 3 Preemption is not helpful for scheduling."),
			want: "no node has enough free resources: 3 Insufficient memory. Add a node, or lower spec.podTemplate.spec.resources.requests",
		},
		"a selector that fits no node": {
			pod: unscheduledPod("0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's " +
				"node affinity/selector. no new claims to deallocate, preemption: 0/3 nodes are available."),
			want: "no node matches the Pod: 1 node(s) had untolerated taint(s), 2 node(s) didn't match Pod's node " +
				"affinity/selector. Add a matching node, or change the affinity, nodeSelector or tolerations in " +
				"spec.podTemplate.spec",
		},
		"an unbound PVC, which is reported for the PVC instead": {
			pod: unscheduledPod("0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims."),
		},
		"a Pod that is being started": {pod: waitingPod("ContainerCreating", "")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ""
			if problem := OfPod(&test.pod); problem != nil {
				got = said(*problem)
			}
			if got != test.want {
				t.Errorf("got  %s\nwant %s", got, test.want)
			}
		})
	}
}

func waitingPod(reason, message string) corev1.Pod {
	return corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		Name: etcdContainer, Image: "registry.example/etcd:v3.6.98",
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
	}}}}
}

// changedPod asks for another image than its last container ran.
func changedPod(reason, message string, exitCode int32) corev1.Pod {
	pod := waitingPod(reason, message)
	pod.Spec.Containers = []corev1.Container{{Name: etcdContainer, Image: "registry.example/etcd:v3.6.71"}}
	pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: exitCode}
	return pod
}

func killedPod(limit string) corev1.Pod {
	pod := waitingPod("CrashLoopBackOff", "back-off 10s restarting failed container=etcd pod=demo-0_default")
	pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		Reason: "OOMKilled", ExitCode: 137,
	}
	pod.Spec.Containers = []corev1.Container{{Name: etcdContainer}}
	if limit != "" {
		pod.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)}
	}
	return pod
}

func unscheduledPod(message string) corev1.Pod {
	return corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: message,
	}}}}
}
