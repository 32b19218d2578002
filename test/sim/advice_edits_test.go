package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_VersionIsRemoved(t *testing.T) {
	w := atRestWith(t, 1)
	first := *w.cluster().Status.Version
	w.edit(release("3.7.2"))
	w.rest()
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Version = nil })
	w.follow(advice.Follows(t, reasons.SetVersion), func(text string) { w.edit(release(w.named(text, "set spec.version to "))) })
	if now := *w.cluster().Status.Version; now != first {
		t.Errorf("etcd is at %s, want %s", now, first)
	}
}

func TestAdvice_LifetimeWaits(t *testing.T) {
	const day = 24 * time.Hour
	t.Run("for a renewal", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS, func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CertificateLifetime = &metav1.Duration{Duration: day} })
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CertificateLifetime = nil })
		w.follow(advice.Follows(t, reasons.RenewNow), func(string) {
			w.annotate(v1alpha1.AnnotationRenewCertificates, w.now.UTC().Format(time.RFC3339))
		})
	})
	t.Run("for a rotation", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS)
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CALifetime = &metav1.Duration{Duration: 365 * day} })
		w.follow(advice.Follows(t, reasons.RotateNow), w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CARotation = new("now") }))
	})
}

func TestAdvice_SecondBudget(t *testing.T) {
	w := atRestWith(t, 3)
	for name, app := range map[string]string{"another-app": "shop", "habit": "etcd"} {
		must(w.store.create(&policyv1.PodDisruptionBudget{
			Namespace: namespace, Name: name,
			Spec: policyv1.PodDisruptionBudgetSpec{
				MinAvailable: new(intstr.FromInt32(2)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{metadata.NameLabel: app}},
			},
		}))
	}
	w.follow(advice.Follows(t, reasons.RemoveOtherBudget), func(text string) {
		deleteNamed(w.world, "PodDisruptionBudget", w.named(text, "delete poddisruptionbudget "))
	})
}

func TestAdvice_FieldIsImmutable(t *testing.T) {
	w := atRestWith(t, 1, func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Type: new(corev1.ServiceTypeLoadBalancer)}
	})
	w.obstacles.admission = func(obj client.Object) error {
		was, exists := get[*corev1.Service](w.store, namespace, obj.GetName())
		if svc, is := obj.(*corev1.Service); !is || !exists || equal(was.Spec.LoadBalancerClass, svc.Spec.LoadBalancerClass) {
			return nil
		}
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Service"}, obj.GetName(), field.ErrorList{
			field.Invalid(field.NewPath("spec", "loadBalancerClass"), "example.com/lb", "may not change once set"),
		})
	}
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService.LoadBalancerClass = new("example.com/lb") })
	w.follow(advice.Follows(t, reasons.RevertOrDeleteObject), func(text string) {
		deleteNamed(w.world, "Service", w.named(text, "delete service "))
	})
}

func TestPodMetadata_IsRestored(t *testing.T) {
	w := atRestWith(t, 1, func(s *v1alpha1.EtcdClusterSpec) {
		s.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"egress": "allowed"}}
	})
	modify(w, "demo-0", func(p *corev1.Pod) { delete(p.Labels, "egress") })
	for _, replicas := range []int32{3, 1} {
		scale(w.world, replicas)
		w.rest()
		if p := w.pod("demo-0"); p.Labels["egress"] != "allowed" || (p.Annotations[member.AnnotationSafeToEvict] == "true") != (replicas > 1) {
			t.Errorf("with %d members, the first has the labels %v and safe-to-evict=%q", replicas, p.Labels, p.Annotations[member.AnnotationSafeToEvict])
		}
	}
}

func TestReady_FollowsTheEffectOfAnEdit(t *testing.T) {
	w := atRestWith(t, 1, sized("2Gi"))
	before := w.pod("demo-0").UID
	w.edit(sized("3Gi"))
	w.rest()
	if pvc := existing[*corev1.PersistentVolumeClaim](w, pvcOf(w.pod("demo-0"))); pvc.Status.Capacity.Storage().Value() != 3*gib ||
		w.pod("demo-0").UID == before {
		t.Errorf("the cluster is Ready with a volume of %s, or before its restart", pvc.Status.Capacity.Storage())
	}
}
