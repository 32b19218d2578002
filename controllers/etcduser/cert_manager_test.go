package etcduser

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/test/kubetest"
)

// A request is left when the operator dies, or the answer to its creation is lost. Nobody has its key then.
func TestOnlyTheClustersOwnCertificateRequestIsDeleted(t *testing.T) {
	t.Parallel()
	for _, own := range []bool{true, false} {
		c := kubetest.Cluster(v1alpha1.TLSCertManager, permitting("web"))
		left := resources.UserCertificateRequest(c, "web.dns", pki.Request{}, nil)
		resources.SetOwner(left, c, own)
		w := newWorld(t, c, user("web", "dns"), left)
		exists := func() bool { return !apierrors.IsNotFound(w.Get(t.Context(), client.ObjectKeyFromObject(left), left)) }
		if w.reconcile(); exists() == own {
			t.Errorf("the request is the cluster's: %t, and exists afterwards: %t", own, exists())
		}
		if w.reconcile(); !exists() {
			t.Error("the certificate is not ordered again")
		}
	}
}
