package member

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Charts render unset values as {}, and users spell out defaults. Neither requests anything, so such a field is
// equivalent to an absent one.

// normal returns what a Pod was or will be rendered from, without fields that have no effect. It is only for
// comparisons. A record keeps what the user wrote, since another operator release may have other defaults.
func (s appliedSpec) normal() appliedSpec {
	if s.Image != nil {
		image := *s.Image
		unset(&image.Repository, DefaultImageRepository)
		unset(&image.Tag, "v"+s.Version)
		unset(&image.PullPolicy, corev1.PullIfNotPresent)
		s.Image = &image
	}
	if s.Etcd != nil {
		etcd := *s.Etcd
		unset(&etcd.HeartbeatInterval, metav1.Duration{Duration: 100 * time.Millisecond})
		unset(&etcd.ElectionTimeout, metav1.Duration{Duration: time.Second})
		s.Etcd = orNil(&etcd)
	}
	if s.PodTemplate != nil {
		spec := normalPodSpec(s.podSpec())
		s.PodTemplate = &v1alpha1.PodTemplate{Metadata: s.PodTemplate.Metadata, Spec: &spec}
	}
	if s.Ephemeral != nil { // an empty one asks for ephemeral storage
		ephemeral := *s.Ephemeral
		unset(&ephemeral.Medium, v1alpha1.EphemeralDisk)
		s.Ephemeral = &ephemeral
	}
	return s
}

func normalPodSpec(s v1alpha1.PodSpec) v1alpha1.PodSpec {
	s = withoutEmpty(s)
	s.SecurityContext = normalSecurityContext(s.SecurityContext)
	s.NodeSelector = maps.Clone(s.NodeSelector)
	maps.DeleteFunc(s.NodeSelector, func(key, value string) bool {
		return key == corev1.LabelOSStable && value == string(corev1.Linux)
	})
	unset(&s.ServiceAccountName, "default")
	unset(&s.SchedulerName, corev1.DefaultSchedulerName)
	unset(&s.TerminationGracePeriodSeconds, defaultGracePeriod)
	s.Tolerations = slices.Clone(s.Tolerations)
	for i := range s.Tolerations {
		if t := &s.Tolerations[i]; t.Operator == corev1.TolerationOpEqual {
			t.Operator = ""
		}
	}
	s.TopologySpreadConstraints = slices.Clone(s.TopologySpreadConstraints)
	for i := range s.TopologySpreadConstraints {
		t := &s.TopologySpreadConstraints[i]
		unset(&t.MinDomains, 1)
		unset(&t.NodeAffinityPolicy, corev1.NodeInclusionPolicyHonor)
		unset(&t.NodeTaintsPolicy, corev1.NodeInclusionPolicyIgnore)
	}
	return s
}

// withoutEmpty leaves out the structs in which nothing is set. Selectors stay: an empty one selects everything.
func withoutEmpty(s v1alpha1.PodSpec) v1alpha1.PodSpec {
	s.Resources = orNil(s.Resources)
	if a := s.Affinity; a != nil {
		s.Affinity = orNil(&corev1.Affinity{
			NodeAffinity: orNil(a.NodeAffinity), PodAffinity: orNil(a.PodAffinity), PodAntiAffinity: orNil(a.PodAntiAffinity),
		})
	}
	return s
}

// normalSecurityContext keeps the IDs: which ones are the default depends on the platform.
func normalSecurityContext(s *corev1.PodSecurityContext) *corev1.PodSecurityContext {
	if s == nil {
		return nil
	}
	out := *s
	unset(&out.RunAsNonRoot, true)
	unset(&out.FSGroupChangePolicy, corev1.FSGroupChangeOnRootMismatch)
	unset(&out.SeccompProfile, corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	return orNil(&out)
}

// unset removes a value that spells out the default.
func unset[T comparable](field **T, byDefault T) {
	if *field != nil && **field == byDefault {
		*field = nil
	}
}
