package member

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestPod_HeldClassFormat(t *testing.T) {
	for name, tc := range map[string]struct {
		inSpec string
		held   *string
		// admitted is the class that a global default or a webhook names.
		admitted         string
		want, annotation string
	}{
		"the spec's class":     {inSpec: "high", want: "high"},
		"a voter's class":      {inSpec: "high", held: new("low"), want: "low", annotation: "true"},
		"a voter has no class": {inSpec: "high", held: new(""), annotation: "true"},
		"a global default":     {admitted: "default"},
	} {
		t.Run(name, func(t *testing.T) {
			c := spectest.Cluster()
			if tc.inSpec != "" {
				c.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{PriorityClassName: &tc.inSpec}}
			}
			pod := Pod(c, spectest.Bootstrapped(c, 1, "3.6.16"), state.Start{InitialCluster: "demo-1=http://demo-1", HeldClass: tc.held})
			if got := pod.Annotations["quorate.dev/priority-class-held"]; got != tc.annotation || pod.Spec.PriorityClassName != tc.want {
				t.Errorf("the Pod has the class %q and the annotation %q", pod.Spec.PriorityClassName, got)
			}
			if tc.admitted != "" {
				pod.Spec.PriorityClassName = tc.admitted
			}
			p, err := ParsePod(c.Name, pod)
			if err != nil || p.PriorityClass != tc.want || p.ClassHeld != (tc.held != nil) {
				t.Errorf("parsed the class %q, held: %t, error: %v", p.PriorityClass, p.ClassHeld, err)
			}
		})
	}
}
