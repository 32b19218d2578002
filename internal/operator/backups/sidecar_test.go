package backups

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// All readers of a result see the same, whatever was injected. The kubelet sorts the containers by name.
func TestResult_OnlyOwnContainerDecides(t *testing.T) {
	type statuses = []corev1.ContainerStatus
	exited := func(name string, code int32, message string) corev1.ContainerStatus {
		end := &corev1.ContainerStateTerminated{ExitCode: code, Message: message}
		return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Terminated: end}}
	}
	then := func(s corev1.ContainerStatus, now corev1.ContainerState) corev1.ContainerStatus {
		s.LastTerminationState, s.State = s.State, now
		return s
	}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	const own = podresult.Container
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	before, after := exited("istio-proxy", podresult.ExitRefused, "no pilot"), exited("vault-agent", podresult.ExitRefused, "sealed")
	for name, tt := range map[string]struct {
		init, containers statuses
		failure          string
	}{
		"sidecars fail while it runs":       {containers: statuses{before, {Name: own, State: running}, after}},
		"a native sidecar fails":            {init: statuses{before}, containers: statuses{{Name: own, State: running}}},
		"sidecars fail after it succeeded":  {containers: statuses{before, exited(own, 0, "{}"), after}},
		"a sidecar prints a report":         {containers: statuses{{Name: own, State: running}, exited("web", 0, `{"lineage":"l"}`)}},
		"its image cannot be pulled":        {containers: statuses{before, {Name: own, State: waiting("ErrImagePull")}, after}},
		"it fails between failing sidecars": {containers: statuses{before, exited(own, 1, "no space"), after}, failure: "no space"},
		"it backs off between failing sidecars": {
			containers: statuses{before, then(exited(own, 1, "no space"), waiting("CrashLoopBackOff")), after}, failure: "no space",
		},
		"an injected init container keeps it from starting": {
			init: statuses{exited("install", 0, ""), after}, containers: statuses{{Name: own, State: waiting("PodInitializing")}},
			failure: "sealed",
		},
		"an init container fails after a reboot": {
			init: statuses{after}, containers: statuses{then(exited(own, 255, ""), waiting("PodInitializing"))}, failure: "sealed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: tt.init, ContainerStatuses: tt.containers}}
			if seed := jobs.ParseSeedPod(pod); seed.Failure != tt.failure || seed.Refused {
				t.Errorf("a restore has failed with %q (refused: %t), want %q", seed.Failure, seed.Refused, tt.failure)
			}
			if f := LastFailure(pod); (f != nil) != (tt.failure != "") || (f != nil && f.Message != tt.failure) {
				t.Errorf("a backup has failed with %+v, want %q", f, tt.failure)
			}
			if made, failed, _ := Outcome(pod); made != nil || (failed != "" && failed != tt.failure) {
				t.Errorf("a snapshot has made %+v, and failed with %q", made, failed)
			}
		})
	}
}
