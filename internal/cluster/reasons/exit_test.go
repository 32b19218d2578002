package reasons

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

const (
	infoLine   = `{"level":"info","ts":"2026-12-27T00:10:11.1Z","caller":"etcdmain/etcd.go:64","msg":"Running: ","args":["etcd"]}` + "\n"
	deniedLine = `{"level":"fatal","ts":"2026-12-27T00:10:11.2Z","caller":"etcdmain/etcd.go:183","msg":"discovery failed",` +
		`"error":"cannot access data directory: mkdir /var/lib/etcd/data: permission denied","stacktrace":"go.etcd.io/etcd\n\tmain.go:40"}` + "\n"
)

func TestLastError(t *testing.T) {
	t.Parallel()
	const denied = "cannot access data directory: mkdir /var/lib/etcd/data: permission denied"
	for name, test := range map[string]struct{ message, want string }{
		"a fatal line after a line that the kubelet cut": {infoLine[20:] + deniedLine, "discovery failed: " + denied},
		"a fatal line that lacks its beginning":          {deniedLine[100:], denied},
		"a fatal line without an error":                  {`{"level":"fatal","msg":"invalid \"downgrade\""}`, `invalid "downgrade"`},
		"the console format":                             {"2026-12-27T00:10:11Z\tfatal\tetcd.go:183\tfailed\t{\"error\": \"no room\"}", "failed: no room"},
		"a panic with its stack": {
			infoLine + "panic: freepages: failed to get all reachable pages\n\ngoroutine 1 [running]:\nmain.f({0x1})\n",
			"panic: freepages: failed to get all reachable pages",
		},
		"an unknown flag": {"flag provided but not defined: -fast\nUsage:\n\n  etcd [flags]\n", "flag provided but not defined: -fast"},
		"an invalid flag, which is only a warning": {
			infoLine + `{"level":"warn","msg":"failed to verify flags","error":"--election-timeout[1ms] is too short"}`,
			"failed to verify flags: --election-timeout[1ms] is too short",
		},
		"an earlier error that etcd survived": {`{"level":"warn","msg":"slow","error":"timeout"}` + "\n" + infoLine, ""},
		"a sentence of our own programs":      {"the archive holds no backup.\n", "the archive holds no backup"},
		"no message":                          {"", ""},
	} {
		if got := lastError(test.message); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestOfPod_FatalErrors(t *testing.T) {
	t.Parallel()
	exited := func(message string, state corev1.ContainerState) *Problem {
		pod := waitingPod("", "")
		pod.Spec = corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{RunAsUser: new(int64(65532))},
			Containers:      []corev1.Container{{Name: etcdContainer, VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/var/lib/etcd"}}}},
			Volumes: []corev1.Volume{{Name: "data",
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}},
		}
		s := &pod.Status.ContainerStatuses[0]
		s.State, s.LastTerminationState.Terminated = state, &corev1.ContainerStateTerminated{ExitCode: 1, Message: message}
		return OfPod(&pod)
	}
	backOff := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	first := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: deniedLine}}
	if p := exited("", first); p == nil || p.Cause != VolumeNotWritable || !strings.Contains(p.Message, "user 65532") {
		t.Errorf("the first exit on an unwritable volume is reported as %+v", p)
	}
	if p := exited(deniedLine, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}); p != nil {
		t.Errorf("a container that runs again is reported as %+v", p)
	}
	elsewhere := strings.ReplaceAll(deniedLine, "/var/lib/etcd/data", "/etc/tls")
	for _, state := range []corev1.ContainerState{backOff, {Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: elsewhere}}} {
		if p := exited(elsewhere, state); p == nil || p.Reason != CrashLoop.Reason || !strings.Contains(p.Message, "/etc/tls: permission denied") {
			t.Errorf("a denial outside the volume is reported as %+v", p)
		}
	}
}

func TestStoppedByReboot(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		exit *corev1.ContainerStateTerminated
		want bool
	}{
		"the exit that containerd makes up": {&corev1.ContainerStateTerminated{ExitCode: 255, Reason: "Unknown"}, true},
		"a program that exits with 255":     {&corev1.ContainerStateTerminated{ExitCode: 255, Reason: "Error"}, false},
		"another code":                      {&corev1.ContainerStateTerminated{ExitCode: 137, Reason: "Unknown"}, false},
		"no exit":                           {},
	} {
		if got := StoppedByReboot(test.exit); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
