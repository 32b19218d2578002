package member

import (
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// A member's tuning is spec.etcd.extraArgs and spec.podTemplate.spec.env. The operator passes both on unchecked, so
// only a running etcd shows that they work.

// SameTuning reports whether two renderings of Applied have the same tuning. An unreadable one equals any other.
func SameTuning(applied, other string) bool {
	if applied == other {
		return true
	}
	a, errA := decode(applied)
	b, errB := decode(other)
	return errA != nil || errB != nil || equality.Semantic.DeepEqual(a.options().ExtraArgs, b.options().ExtraArgs) &&
		equality.Semantic.DeepEqual(a.podSpec().Env, b.podSpec().Env)
}

// KeepTuning returns the desired rendering of Applied with the tuning of another one, unless that is empty.
func KeepTuning(desired, applied string) string {
	return blend(desired, applied, func(s *appliedSpec, from appliedSpec) {
		etcd, spec := s.options(), s.podSpec()
		etcd.ExtraArgs, spec.Env = from.options().ExtraArgs, from.podSpec().Env
		s.Etcd, s.template().Spec = orNil(&etcd), orNil(&spec)
	})
}

// withTuning returns the cluster with the tuning of a rendering of Applied, unless that is empty.
func withTuning(c *v1alpha1.EtcdCluster, applied string) *v1alpha1.EtcdCluster {
	from, err := decode(applied)
	if err != nil {
		return c
	}
	c = c.DeepCopy()
	etcd, template := ptr.Deref(c.Spec.Etcd, v1alpha1.EtcdOptions{}), ptr.Deref(c.Spec.PodTemplate, v1alpha1.PodTemplate{})
	spec := ptr.Deref(template.Spec, v1alpha1.PodSpec{})
	etcd.ExtraArgs, spec.Env = from.options().ExtraArgs, from.podSpec().Env
	template.Spec = &spec
	c.Spec.Etcd, c.Spec.PodTemplate = &etcd, &template
	return c
}

// ExtraArgs returns spec.etcd.extraArgs.
func ExtraArgs(c *v1alpha1.EtcdCluster) []v1alpha1.ExtraArg {
	return ptr.Deref(c.Spec.Etcd, v1alpha1.EtcdOptions{}).ExtraArgs
}
