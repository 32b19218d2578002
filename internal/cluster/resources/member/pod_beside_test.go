package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestParsePod_OtherContainers(t *testing.T) {
	pulls := spectest.WaitingFor("ImagePullBackOff", "Back-off pulling image")
	runs := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	initializing := spectest.WaitingFor(ReasonPodInitializing, "")
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 3}}
	inits := func(restarts bool, statuses ...corev1.ContainerStatus) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			for _, s := range statuses {
				c := corev1.Container{Name: s.Name}
				if restarts {
					c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
				}
				p.Spec.InitContainers = append(p.Spec.InitContainers, c)
			}
			p.Status.InitContainerStatuses = statuses
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: EtcdContainer, State: initializing}}
		}
	}
	beside := func(s corev1.ContainerStatus) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			s.Name = "proxy"
			p.Spec.Containers = append([]corev1.Container{{Name: s.Name}}, p.Spec.Containers...)
			p.Status.ContainerStatuses = []corev1.ContainerStatus{s, {Name: EtcdContainer, State: runs, Ready: true}}
		}
	}
	for name, row := range map[string]struct {
		change          func(*corev1.Pod)
		waiting, beside string
	}{
		"an init container that cannot be pulled": {
			change:  inits(false, corev1.ContainerStatus{Name: "a", Ready: true}, corev1.ContainerStatus{Name: "b", State: pulls}),
			waiting: "init container b: ImagePullBackOff: Back-off pulling image",
		},
		"an init container that keeps running": {
			change:  inits(false, corev1.ContainerStatus{Name: "a", State: runs}),
			waiting: "init container a: running but not ready",
		},
		"one that is yet to be created: the node works on the Pod, as without any": {
			change: inits(false, corev1.ContainerStatus{Name: "a", State: initializing}), waiting: ReasonContainerCreating,
		},
		"all init containers have finished": {
			change: inits(false, corev1.ContainerStatus{Name: "a", Ready: true}), waiting: ReasonContainerCreating,
		},
		"a sidecar that starts before etcd and cannot be pulled": {
			change:  inits(true, corev1.ContainerStatus{Name: "a", State: pulls}),
			waiting: "init container a: ImagePullBackOff: Back-off pulling image",
			beside:  "container a: ImagePullBackOff: Back-off pulling image",
		},
		"a sidecar that has started": {
			change: inits(true, corev1.ContainerStatus{Name: "a", State: runs, Started: new(true), Ready: true}), waiting: ReasonContainerCreating,
		},
		"a container that cannot be pulled": {
			change: beside(corev1.ContainerStatus{State: pulls}), beside: "container proxy: ImagePullBackOff: Back-off pulling image",
		},
		"a container whose probe fails": {
			change: beside(corev1.ContainerStatus{State: runs}), beside: "container proxy: running but not ready",
		},
		"a container that exited": {
			change: beside(corev1.ContainerStatus{State: ended}), beside: "container proxy: Error, exit code 3",
		},
		"a container that is ready": {change: beside(corev1.ContainerStatus{State: runs, Ready: true})},
		"a readiness gate that is never set": {
			change: func(p *corev1.Pod) {
				p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: EtcdContainer, State: runs, Ready: true}}
				p.Status.Conditions = []corev1.PodCondition{{
					Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: gatesNotReady, Message: `gate "x" does not exist`,
				}}
			},
			beside: `gate "x" does not exist`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16")
			pod := Pod(spectest.Cluster(), in, state.Start{InitialCluster: in.BootstrapList})
			row.change(pod)
			p, err := ParsePod("demo", pod)
			if err != nil {
				t.Fatal(err)
			}
			if p.Waiting != row.waiting || p.ReadinessBlocker != row.beside {
				t.Errorf("it waits because of %q and is held up by %q, want %q and %q", p.Waiting, p.ReadinessBlocker, row.waiting, row.beside)
			}
		})
	}
}
