package observe

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestReadIssuance_AddsCertManagerReason(t *testing.T) {
	object := func(kind, name string, conditions ...[3]string) client.Object {
		var list []any
		for _, c := range conditions {
			list = append(list, map[string]any{"type": c[0], "status": c[1], "message": c[2]})
		}
		u := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": list}}}
		u.SetGroupVersionKind(kubetest.CertManagerCertificate.GroupVersion().WithKind(kind))
		u.SetNamespace("default")
		u.SetName(name)
		return u
	}
	request := func(conditions ...[3]string) []client.Object {
		return []client.Object{object("Certificate", "demo-peer"), object("CertificateRequest", "demo-peer-1", conditions...)}
	}
	for want, objects := range map[string][]client.Object{
		"": nil,
		" (Certificate demo-peer: role requires keys of type rsa)": {object("Certificate", "demo-peer",
			[3]string{"Ready", "False", "no Secret"}, [3]string{"Issuing", "False", "role requires\n keys of type rsa."})},
		" (CertificateRequest demo-peer-1: it has not been approved)": request(),
		" (CertificateRequest demo-peer-1: no policy matches)":        request([3]string{"Denied", "True", "no policy matches"}),
		" (CertificateRequest demo-peer-1: issuer not found)": request(
			[3]string{"Approved", "True", ""}, [3]string{"Ready", "False", "issuer not found"}),
	} {
		c := statetest.Formed(3).TLS().From(v1alpha1.TLSCertManager).ExternalProblem(state.PeerCertificate, "missing").Build()
		(&Observer{Live: kubetest.New(t, objects...)}).explainUnissuedCertificates(t.Context(), c)
		if got := c.TLS.Certificates[state.PeerCertificate].External.Problem; got != "missing"+want {
			t.Errorf("the problem is %q, want %q", got, "missing"+want)
		}
	}
}
