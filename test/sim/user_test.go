package sim

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// The simulated user once acknowledged a Secret that had just been damaged, and so trusted only the former CA. The
// simulation then blamed the operator for the members that this user rejected.
func TestSimulatedUser_AcknowledgesOnlyLoadableSecret(t *testing.T) {
	w := newWorld(3)
	defer w.endOperations()
	w.tls = &v1alpha1.TLSSpec{ClientGrace: &metav1.Duration{Duration: time.Hour}}
	create(w, 3, false)
	w.steps(60)
	w.askForRotation()
	for w.cluster().Status.TLS == nil || w.cluster().Status.TLS.ClientsMustLoad == nil {
		w.step(0)
	}
	w.damageSecret(certs.CertificateSecretName(clusterName, state.ClientCertificate), 0)
	if w.user.acknowledge() {
		t.Error("the user acknowledges a Secret that was deleted")
	}
	w.steps(5)
	if !w.user.acknowledge() {
		t.Error("the user does not acknowledge the recreated Secret")
	}
	w.steps(60)
	if w.failed() {
		t.Errorf("the rotation continued with failures, the first: %s", w.failures[0])
	}
}
