package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func (w *advised) setServiceType(to corev1.ServiceType) {
	modify(w, "demo-client", func(s *corev1.Service) { s.Spec.Type = to })
}

// keepsLoadBalancer is another tool that keeps the client Service at that type while it runs. It counts the reverts.
func (w *advised) keepsLoadBalancer() (running *bool, reverts *int) {
	running, reverts = new(true), new(0)
	w.setServiceType(corev1.ServiceTypeLoadBalancer)
	w.always(func() {
		if *running && existing[*corev1.Service](w, "demo-client").Spec.Type != corev1.ServiceTypeLoadBalancer {
			*reverts++
			w.setServiceType(corev1.ServiceTypeLoadBalancer)
		}
	})
	return running, reverts
}

func TestAdvice_ConcededLoadBalancer(t *testing.T) {
	w := atRestWith(t, 1)
	running, reverts := w.keepsLoadBalancer()
	w.follow(advice.Follows(t, reasons.ServiceTypeConceded.Action), func(string) {
		w.wait(20 * time.Minute) // any other field is retried twice in that time
		w.restart(0)
		w.wait(20 * time.Minute)
		w.checkNotice(reasons.FieldConceded, "spec.type on Service demo-client, which exposes etcd")
		*running = false
		w.setServiceType(corev1.ServiceTypeClusterIP)
	})
	if *reverts != 3 {
		t.Errorf("the load balancer was deleted %d times, want only the first 3", *reverts)
	}
}

func TestConcededLoadBalancer_EditRemovesIt(t *testing.T) {
	w := atRestWith(t, 1)
	running, _ := w.keepsLoadBalancer()
	w.wait(5 * time.Minute)
	*running = false
	w.restart(0)
	w.edit(manualRepair)
	w.wait(time.Minute)
	if got := existing[*corev1.Service](w, "demo-client").Spec.Type; got == corev1.ServiceTypeLoadBalancer {
		t.Errorf("after an edit, the Service still has the type %s", got)
	}
}
