package sim

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A user that said it had loaded a Secret which was just damaged trusted the former CA only: the simulation blamed the
// operator, which had believed it, for members that this user refused.
func TestAUserDoesNotVouchForASecretThatItCannotLoad(t *testing.T) {
	w := newWorld(3)
	defer w.endOperations()
	w.tls = &v1alpha1.TLSSpec{ClientGrace: &metav1.Duration{Duration: time.Hour}}
	create(w, 3, false)
	w.steps(60)
	w.askForRotation()
	for w.cluster().Status.TLS == nil || w.cluster().Status.TLS.ClientsMustLoad == nil {
		w.step(0)
	}
	w.damageSecret(resources.CertificateSecretName(clusterName, state.ClientCertificate), 0)
	if w.user.acknowledge() {
		t.Error("it vouches for a Secret that is gone")
	}
	w.steps(5)
	if !w.user.acknowledge() {
		t.Error("it does not vouch for the Secret that is back")
	}
	w.steps(60)
	if w.failed() {
		t.Errorf("the rotation went on with failures, the first: %s", w.failures[0])
	}
}
