package access

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// Never change these values: clusters hold them.
func TestTenantMark_StoredFormat(t *testing.T) {
	t.Parallel()
	for mark, want := range map[string]bool{"older first": true, "older": false, "": false} {
		o := world()
		o.secret, o.caSecret = nil, &corev1.Secret{}
		o.caSecret.Annotations = map[string]string{"quorate.dev/tenant-cas": mark}
		if o.rebuildRecordFromMark(); o.recordShowsAuthentication() != want {
			t.Errorf("with the mark %q on the CA first, the record is %+v", mark, o.record)
		}
	}
}
