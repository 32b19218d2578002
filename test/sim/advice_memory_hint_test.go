package sim

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_DatabaseOutgrowsMemoryLimit(t *testing.T) {
	limit := func(size string) specEdit {
		return inPod(func(s *v1alpha1.PodSpec) {
			s.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}}
		})
	}
	w := atRestWith(t, 3, limit("400Mi"))
	w.fill(252 << 20)
	w.follow(advice.Follows(t, reasons.DoubleMemoryLimit), w.editing(limit("600Mi")))
}
