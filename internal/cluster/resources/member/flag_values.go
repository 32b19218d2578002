package member

import (
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// maxDefaultQuota is the largest database that etcd recommends.
const maxDefaultQuota int64 = 8 << 30

// QuotaBackendBytes returns the database size at which etcd stops accepting writes: the value in the spec, or else 40%
// of the volume (volumeSize bytes) or of the ephemeral storage limit, up to 8 GiB. Changing this rule, for example to a
// smaller share, would make etcd reject writes in clusters with more data, and would restart the members of every
// cluster as soon as its volumes grow: a Pod records the size, not the quota; see Applied.
func QuotaBackendBytes(c *v1alpha1.EtcdCluster, volumeSize int64) int64 {
	if e := c.Spec.Etcd; e != nil && e.QuotaBackendBytes != nil {
		return e.QuotaBackendBytes.Value()
	}
	return min(maxDefaultQuota, DatabaseRoom(StorageBytes(c, volumeSize)))
}

func milliseconds(d *metav1.Duration) string {
	if d == nil {
		return ""
	}
	return strconv.FormatInt(d.Milliseconds(), 10)
}

// compaction is what the spec asks for; nothing when etcd would refuse it, since voters without Pods start also while
// the spec is refused.
func (r rendering) compaction() v1alpha1.AutoCompaction {
	if a := r.etcd().AutoCompaction; a != nil && compactionProblem(*a) == "" {
		return *a
	}
	return v1alpha1.AutoCompaction{}
}
