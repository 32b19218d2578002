package member

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A template is the part of the spec that only a running member can prove: the version, the image, etcd's options, the
// Pod's spec and the StorageClass. The quota, sizes, TLS, labels and annotations always follow the spec.

// Template returns the template in a rendering of Applied; empty if that is unreadable.
func Template(applied string, class *string) string {
	s, err := decode(applied)
	if err != nil {
		return ""
	}
	etcd, spec := s.options(), s.podSpec()
	etcd.QuotaBackendBytes = nil
	return encode(appliedSpec{
		Version: s.Version, Image: s.Image, Etcd: orNil(&etcd), StorageClass: class,
		PodTemplate: orNil(&v1alpha1.PodTemplate{Spec: orNil(&spec)}),
	})
}

// SpecTemplate returns the template that the spec asks for.
func SpecTemplate(c *state.Cluster) string {
	return Template(Applied(c.Object, c.Version()), c.Object.Spec.Storage.StorageClassName)
}

// Unproven reports whether the cluster has a proven template, and the spec asks for a different one.
func Unproven(c *state.Cluster) bool {
	return c.Latch != nil && c.Latch.Template != "" && c.Latch.Template != SpecTemplate(c)
}

// Prove returns the proven template with those parts of the wanted one that a healthy Pod has, where d is the Pod's
// difference to the spec. The image, the class and the other settings count separately, because each may have to wait.
func Prove(proven, wanted string, d state.Difference, hasClass bool) string {
	if !d.Image {
		proven = withImage(proven, wanted)
	}
	if !d.Resources && len(d.Recreate) == 0 {
		proven = withImage(withClass(wanted, proven), proven)
	}
	if hasClass {
		proven = withClass(proven, wanted)
	}
	return proven
}

func withClass(template, other string) string {
	return blend(template, other, func(s *appliedSpec, from appliedSpec) { s.StorageClass = from.StorageClass })
}

// ClusterFor returns the cluster with the spec from which the named member, or state.NewCluster, is started. That is c
// itself for a canary, and while the spec is proven.
func ClusterFor(c *state.Cluster, name string) *state.Cluster {
	if !c.Formed() {
		name = state.NewCluster
	}
	if !Unproven(c) || c.Latch.Canaries.Has(name) {
		return c
	}
	return AsProven(c)
}

// AsProven returns the cluster as if its spec asked for the proven template.
func AsProven(c *state.Cluster) *state.Cluster {
	proven := *c
	proven.Object, proven.Differences = WithTemplate(c.Object, c.Latch.Template), nil
	return &proven
}

// WithEachTemplate returns the cluster with each template that a new Pod could get: the spec's, and the proven one.
func WithEachTemplate(c *state.Cluster) []*state.Cluster {
	if Unproven(c) {
		return []*state.Cluster{c, AsProven(c)}
	}
	return []*state.Cluster{c}
}

// WithTemplate returns the EtcdCluster with the template in its spec, unless that is empty.
func WithTemplate(c *v1alpha1.EtcdCluster, template string) *v1alpha1.EtcdCluster {
	from, err := decode(template)
	if err != nil {
		return c
	}
	with := *c
	etcd, spec, pod := from.options(), from.podSpec(), ptr.Deref(c.Spec.PodTemplate, v1alpha1.PodTemplate{})
	etcd.QuotaBackendBytes = ptr.Deref(c.Spec.Etcd, v1alpha1.EtcdOptions{}).QuotaBackendBytes
	pod.Spec = orNil(&spec)
	with.Spec.Version, with.Spec.Image, with.Spec.Storage.StorageClassName = &from.Version, from.Image, from.StorageClass
	with.Spec.Etcd, with.Spec.PodTemplate = orNil(&etcd), orNil(&pod)
	return &with
}
