package reasons

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestWhyEvicted_KubeletMessages(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]*Cause{
		"Pod ephemeral local storage usage exceeds the total limit of containers 200Mi. ":     StorageLimitExceeded,
		`Container etcd exceeded its local ephemeral storage limit "200Mi". `:                 StorageLimitExceeded,
		`Usage of EmptyDir volume "data" exceeds the limit "2Gi". `:                           SizeLimitExceeded,
		"The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available": Evicted,
		"Pod was rejected: The node had condition: [DiskPressure]. ":                          nil,
	} {
		why := WhyEvicted(&corev1.Pod{Status: corev1.PodStatus{Reason: "Evicted", Message: message}})
		if (why == "") != (want == nil) || (want != nil && OfEviction(why).Cause != want) {
			t.Errorf("%q is read as %q, with the wrong cause", message, why)
		}
	}
}
