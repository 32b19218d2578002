package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// markedTenantCAs returns the IDs in certs.AnnotationTenantCAs. The Secret may be nil.
func markedTenantCAs(ca *corev1.Secret) []string {
	if ca == nil {
		return nil
	}
	return strings.Fields(ca.Annotations[certs.AnnotationTenantCAs])
}

// rebuildRecordFromMark stands in for a lost Secret NAME-root-user if a current client CA is marked. As after any loss
// of that Secret, all current CAs then count as having signed for a tenant.
// Invariant: losing NAME-root-user along with the cluster does not give former tenants full access.
func (o *observation) rebuildRecordFromMark() {
	if o.secret == nil && haveCommonElement(markedTenantCAs(o.caSecret), o.signingCAIDs()) {
		o.record.Managed, o.record.TenantCAs = true, o.signingCAIDs()
	}
}

// markTenantCAs copies the record's current tenant CAs to the Secret of the client CA. No tenant gets a certificate
// before that has succeeded. An old mark stays, because it matches no later CA.
func (r *Reconciler) markTenantCAs(ctx context.Context, o observation, record jobs.RootUser) error {
	ids := slices.DeleteFunc(o.signingCAIDs(), func(id string) bool { return !slices.Contains(record.TenantCAs, id) })
	if len(ids) == 0 || slices.Equal(ids, markedTenantCAs(o.caSecret)) {
		return nil
	}
	marked := o.caSecret.DeepCopy()
	metadata.SetAnnotation(marked, certs.AnnotationTenantCAs, strings.Join(ids, " "))
	if err := r.Client.Update(ctx, marked); err != nil {
		return fmt.Errorf("annotate Secret %s: %w", marked.Name, err)
	}
	return nil
}
