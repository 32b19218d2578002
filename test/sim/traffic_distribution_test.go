package sim

import (
	"errors"
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

const (
	sameZone    = corev1.ServiceTrafficDistributionPreferSameZone
	preferClose = "PreferClose"
)

func inClientService(edit func(*v1alpha1.ClientServiceSpec)) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		if s.ClientService == nil {
			s.ClientService = &v1alpha1.ClientServiceSpec{}
		}
		edit(s.ClientService)
	}
}

func distributed(value string) specEdit {
	return inClientService(func(s *v1alpha1.ClientServiceSpec) { s.TrafficDistribution = &value })
}

// checkDistribution checks the client Service's value, which may be empty, and that no other Service has one.
func (w *advised) checkDistribution(value string) {
	w.t.Helper()
	got, want := map[string]string{}, map[string]string{"demo-client": value}
	for _, svc := range view[*corev1.Service](w.store) {
		if svc.Spec.TrafficDistribution != nil || svc.Name == "demo-client" {
			got[svc.Name] = ptr.Deref(svc.Spec.TrafficDistribution, "")
		}
	}
	if !maps.Equal(got, want) {
		w.t.Errorf("the Services have the trafficDistribution %v, want %v", got, want)
	}
}

// answerSameZone counts the requests for a Service with PreferSameZone, and lets answer reject or alter them.
func (w *advised) answerSameZone(answer func(*corev1.Service) error) *int {
	count := new(0)
	w.obstacles.admission = func(obj client.Object) error {
		if svc, is := obj.(*corev1.Service); is && ptr.Deref(svc.Spec.TrafficDistribution, "") == sameZone {
			*count++
			return answer(svc)
		}
		return nil
	}
	return count
}

// asKubernetes131 is the answer of Kubernetes 1.31 to 1.33.
func asKubernetes131(svc *corev1.Service) error {
	return apierrors.NewInvalid(schema.GroupKind{Kind: "Service"}, svc.Name, field.ErrorList{
		field.NotSupported(field.NewPath("spec", "trafficDistribution"), sameZone, []string{preferClose}),
	})
}

func TestTrafficDistribution_ReachesOnlyTheClientService(t *testing.T) {
	w := atRestWith(t, 3, inClientService(func(s *v1alpha1.ClientServiceSpec) { s.Aliases = []string{"etcd"} }))
	w.forbidDisturbance()
	w.edit(distributed(sameZone))
	w.writesNothing()
	w.checkDistribution(sameZone)
	w.checkNoNotice()

	w.edit(inClientService(func(s *v1alpha1.ClientServiceSpec) { s.TrafficDistribution = nil }))
	w.writesNothing()
	w.checkDistribution("")

	modify(w, "demo-client", func(s *corev1.Service) { s.Spec.TrafficDistribution = new(preferClose) })
	w.writesNothing()
	w.checkDistribution(preferClose)
}

func TestTrafficDistribution_RefusedValueIsRetriedWithBackoff(t *testing.T) {
	w := emptyWorld(t, 5)
	attempts := w.answerSameZone(asKubernetes131)
	w.apply(3, distributed(sameZone))
	w.rest()
	w.forbidDisturbance()
	w.writesNothing()
	w.wait(2 * time.Hour)
	w.checkDistribution("")
	w.checkNotice(reasons.TrafficDistributionRefused, `Unsupported value: "PreferSameZone"`)
	if *attempts != 6 {
		t.Errorf("%d attempts, want them after 0, 5, 15, 35, 75 and 135 minutes", *attempts)
	}

	w.edit(inClientService(func(s *v1alpha1.ClientServiceSpec) { s.Labels = map[string]string{"team": "a"} }))
	w.wait(time.Minute)
	if labels := existing[*corev1.Service](w, "demo-client").Labels; labels["team"] != "a" {
		t.Errorf("the refused value holds up another edit: the Service has the labels %v", labels)
	}

	w.obstacles.admission = nil // Kubernetes is upgraded
	w.wait(time.Hour)
	w.checkDistribution(sameZone)
	w.checkNoNotice()
}

func TestTrafficDistribution_DroppedValueIsReported(t *testing.T) {
	w := atRestWith(t, 1)
	w.forbidDisturbance()
	attempts := w.answerSameZone(func(svc *corev1.Service) error {
		svc.Spec.TrafficDistribution = nil
		return nil
	})
	w.edit(distributed(sameZone))
	w.writesNothing()
	w.checkNotice(reasons.FieldOverridden, "spec.trafficDistribution")
	if *attempts != 1 {
		t.Errorf("%d attempts, want 1", *attempts)
	}
}

func TestTrafficDistribution_SurvivesOutageOfAdmission(t *testing.T) {
	w := atRestWith(t, 1, distributed(sameZone))
	attempts := w.answerSameZone(func(*corev1.Service) error {
		return apierrors.NewInternalError(errors.New(`failed calling webhook "services.example": connection refused`))
	})
	w.edit(inClientService(func(s *v1alpha1.ClientServiceSpec) { s.Labels = map[string]string{"team": "a"} }))
	w.await("a failed change of the Service", func() bool { return *attempts > 1 })
	w.checkDistribution(sameZone)
}

func TestAdvice_TrafficDistributionRefused(t *testing.T) {
	w := atRestWith(t, 3)
	w.answerSameZone(asKubernetes131)
	w.edit(distributed(sameZone))
	w.follow(advice.Follows(t, reasons.TrafficDistributionRefused.Action), func(text string) {
		w.edit(distributed(w.named(text, "is called ")))
	})
	w.checkDistribution(preferClose)
}
