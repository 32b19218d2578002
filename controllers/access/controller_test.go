package access

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

// The cache lacks the CA that signed a tenant's certificate.
func TestConfirm_StaleCacheDoesNotDisableAuthentication(t *testing.T) {
	t.Parallel()
	o := world()
	o.settled()
	o.cluster.Spec.Access = nil
	o.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}
	tls := kubetest.NewTLS(t, o.cluster, time.Now())
	for want, recorded := range map[error][]string{nil: nil, errChanged: certs.CAOf(tls.Bundle(state.ClientSide)).Certificates} {
		record := jobs.RootUserSecret(o.cluster, jobs.RootUser{Managed: true, TenantCAs: recorded})
		live := kubetest.New(t, append(tls.Objects(), record)...)
		cached := fake.NewClientBuilder().WithScheme(live.Scheme()).WithIndex(&v1alpha1.EtcdUser{}, ByCluster, ClusterKeys).Build()
		r := &Reconciler{Client: cached, Live: live, Now: time.Now}
		if err := r.confirmDisablingAuthentication(t.Context(), *o, decideUserChanges(*o)); !errors.Is(err, want) {
			t.Errorf("with the recorded CAs %v the answer is %v, want %v", recorded, err, want)
		}
	}
}
