package importer

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

func TestTranslate_KeepsVolumeAttributesClass(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ template, pvc, want string }{{"", "", ""}, {"fast", "", "fast"}, {"fast", "faster", "faster"}} {
		s := sample(t, "bitnami")
		template := &s.StatefulSet.Spec.VolumeClaimTemplates[0]
		template.Spec.VolumeAttributesClassName = unlessEmpty(tt.template)
		s.PVCs = make([]corev1.PersistentVolumeClaim, 2)
		s.PVCs[0].Name, s.PVCs[0].Spec.VolumeAttributesClassName = template.Name+"-"+podNames(s.StatefulSet)[0], unlessEmpty(tt.pvc)
		s.PVCs[1].Name, s.PVCs[1].Spec.VolumeAttributesClassName = template.Name+"-other-0", new("other")
		if c, manifest := translated(t, s, ""); ptr.Deref(c.Spec.Storage.VolumeAttributesClassName, "") != tt.want {
			t.Errorf("%+v:\n%s", tt, manifest)
		}
	}
}

func TestTranslate_NotesTrafficDistribution(t *testing.T) {
	t.Parallel()
	s := sample(t, "bitnami")
	for i := range s.Services {
		s.Services[i].Spec.TrafficDistribution = new(corev1.ServiceTrafficDistributionPreferSameZone)
	}
	if c, manifest := translated(t, s, ""); !strings.Contains(manifest, "clientService.trafficDistribution") ||
		!strings.Contains(manifest, c.Name+"-client") {
		t.Errorf("the manifest does not say how to keep the trafficDistribution:\n%s", manifest)
	}
}
