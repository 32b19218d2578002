package owned

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestRecord_ReusedOnlyForTheSameObject(t *testing.T) {
	t.Parallel()
	var r Reconciler
	for _, ports := range [][]corev1.ServicePort{{{Port: 1}}, {{Port: 1}}, {{Port: 1}, {Port: 2}}, {{Port: 1}}} {
		want := &corev1.Service{Name: "demo", Spec: corev1.ServiceSpec{Ports: ports}}
		got := want.DeepCopy()
		Record(want)
		r.Record(got)
		if a, b := got.Annotations[metadata.AnnotationDesired], want.Annotations[metadata.AnnotationDesired]; a != b || a == "" {
			t.Errorf("with the ports %v, the record is %q, want %q", ports, a, b)
		}
	}
}
