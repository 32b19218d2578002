package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_ConcededLoadBalancer(t *testing.T) {
	w := atRestWith(t, 1)
	setType := func(to corev1.ServiceType) {
		modify(w, "demo-client", func(s *corev1.Service) { s.Spec.Type = to })
	}
	running, changes := true, 0
	w.always(func() {
		if running && existing[*corev1.Service](w, "demo-client").Spec.Type != corev1.ServiceTypeLoadBalancer {
			changes++
			setType(corev1.ServiceTypeLoadBalancer)
		}
	})
	w.follow(advice.Follows(t, reasons.ServiceTypeConceded.Action), func(string) {
		w.wait(20 * time.Minute) // any other field is retried twice in that time
		w.checkNotice(reasons.FieldConceded, "spec.type on Service demo-client, which exposes etcd")
		running = false
		setType(corev1.ServiceTypeClusterIP)
	})
	if reverts := changes - 1; reverts != 3 {
		t.Errorf("the load balancer was deleted %d times, want only the first 3", reverts)
	}
}
