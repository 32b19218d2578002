package member

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// AtVersion returns a copy of the EtcdCluster that asks for an earlier version, which the proven template has. What
// belongs to the spec's version comes from that template: the tag, the digest, and flags that the earlier one lacks.
func AtVersion(c *v1alpha1.EtcdCluster, version, template string) *v1alpha1.EtcdCluster {
	earlier, proven := c.DeepCopy(), WithTemplate(c, template)
	earlier.Spec.Version = &version
	if PinsImage(c) || PinsImage(proven) {
		image, was := ptr.Deref(earlier.Spec.Image, v1alpha1.ImageSpec{}), imageSpecFor(proven, version)
		image.Tag, image.Digest = was.Tag, was.Digest
		earlier.Spec.Image = orNil(&image)
	}
	if earlier.Spec.Etcd != nil && len(Validate(earlier, version)) > 0 {
		earlier.Spec.Etcd.ExtraArgs = ptr.Deref(proven.Spec.Etcd, v1alpha1.EtcdOptions{}).ExtraArgs
	}
	return earlier
}
