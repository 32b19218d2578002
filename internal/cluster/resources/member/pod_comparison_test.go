package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestInitialCheck_StoredFormat(t *testing.T) {
	const check, compared = "quorate.dev/initial-check", "quorate.dev/compared"
	for name, row := range map[string]struct {
		annotations             map[string]string
		stopped, enabled, waits bool
	}{
		"a fixed flag":              {},
		"a start with the check":    {annotations: map[string]string{check: "true"}, enabled: true},
		"the same, between starts":  {annotations: map[string]string{check: "true"}, stopped: true, enabled: true},
		"a start without it":        {annotations: map[string]string{check: "false", compared: "none"}, waits: true},
		"the same, before it runs":  {annotations: map[string]string{check: "false", compared: "none"}, stopped: true},
		"a large database":          {annotations: map[string]string{check: "false", compared: "containerd://1"}},
		"a later container":         {annotations: map[string]string{check: "true", compared: "containerd://0"}, enabled: true, waits: true},
		"a clean stop of format 13": {annotations: map[string]string{check: "false", compared: "clean-stop"}, waits: true},
	} {
		t.Run(name, func(t *testing.T) {
			pod, p := &corev1.Pod{}, state.Pod{}
			if !row.stopped {
				p.Running, p.ContainerID = true, "containerd://1"
			}
			pod.Annotations = row.annotations
			readComparison(pod, &p)
			if p.CheckEnabled != row.enabled || p.AwaitsComparison != row.waits {
				t.Errorf("the check is enabled: %t, and a comparison is awaited: %t", p.CheckEnabled, p.AwaitsComparison)
			}
		})
	}
}

func TestEnableCheck_SwitchesOnlyAVariable(t *testing.T) {
	c := spectest.Cluster()
	pod := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{Uncompared: true})
	if a := pod.Annotations; a["quorate.dev/initial-check"] != "false" || a["quorate.dev/compared"] != "none" {
		t.Errorf("a Pod that skips the check has %v", a)
	}
	for enabled, want := range map[bool]string{true: "true", false: "false"} {
		if EnableCheck(pod, enabled); pod.Annotations["quorate.dev/initial-check"] != want {
			t.Errorf("got %v, want the check %s", pod.Annotations, want)
		}
	}
	fixed := &corev1.Pod{}
	if EnableCheck(fixed, true); len(fixed.Annotations) > 0 {
		t.Errorf("a Pod with a fixed flag gets %v", fixed.Annotations)
	}
}
