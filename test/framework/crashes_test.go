package framework

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

func TestReportsPanic_Recovered(t *testing.T) {
	var out strings.Builder
	ctx := log.IntoContext(context.Background(), zap.New(zap.WriteTo(&out)))
	for _, handle := range utilruntime.PanicHandlers { // as controller-runtime does
		handle(ctx, "index out of range")
	}
	if !ReportsPanic(out.String()) {
		t.Errorf("not recognized: %s", &out)
	}
}

func TestReportsPanic_OnlyOperatorPanics(t *testing.T) {
	for line, want := range map[string]bool{
		"panic: runtime error: invalid memory address":                    true,
		"fatal error: concurrent map writes":                              true,
		`{"msg":"Waiting","why":"etcd exited: panic: freepages: failed"}`: false,
	} {
		if ReportsPanic(line) != want {
			t.Errorf("%s: want %t", line, want)
		}
	}
}

func TestCrashes_IgnoresKillAndLostLease(t *testing.T) {
	for _, c := range []struct {
		code    int32
		reason  string
		crashes int
	}{{2, "Error", 1}, {137, "OOMKilled", 1}, {137, "Error", 0}, {1, "Error", 0}} {
		exit := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: c.code, Reason: c.reason}}
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{LastTerminationState: exit}}}}
		if got := Crashes([]corev1.Pod{pod}); len(got) != c.crashes {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
