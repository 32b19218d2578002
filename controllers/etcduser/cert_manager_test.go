package etcduser

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

// A request is left behind if the operator crashes, or the response to its creation is lost. Its key is then gone.
func TestCertManager_DeletesOnlyOwnRequest(t *testing.T) {
	t.Parallel()
	for _, own := range []bool{true, false} {
		c := kubetest.Cluster(v1alpha1.TLSCertManager, permitting("web"))
		left := certs.UserCertificateRequest(c, "web.dns", pki.Request{}, nil)
		metadata.SetOwner(left, c, own)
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

// sign does what cert-manager does with the user's request.
func (o *running) sign() {
	o.t.Helper()
	must := func(err error) {
		if err != nil {
			o.t.Fatal(err)
		}
	}
	asked := certs.UserCertificateRequest(o.tls.Cluster, "web.dns", pki.Request{}, nil)
	must(o.Get(o.t.Context(), client.ObjectKeyFromObject(asked), asked))
	encoded, _, _ := unstructured.NestedString(asked.Object, "spec", "request")
	text, err := base64.StdEncoding.DecodeString(encoded)
	must(err)
	block, _ := pem.Decode(text)
	request, err := x509.ParseCertificateRequest(block.Bytes)
	must(err)
	ca, err := tls.X509KeyPair(o.tls.CAs[state.ClientSide].Cert, o.tls.CAs[state.ClientSide].Key)
	must(err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject: request.Subject, NotBefore: o.now, NotAfter: o.now.Add(30 * day),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, ca.Leaf, request.PublicKey, ca.PrivateKey)
	must(err)
	asked.Object["status"] = map[string]any{
		"certificate": base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
	}
	o.put(asked)
}

func TestCertManager_SlowIssuer(t *testing.T) {
	t.Parallel()
	o := newWorld(t, kubetest.Cluster(v1alpha1.TLSCertManager, permitting("web")), user("web", "dns")).run()
	o.flood(time.Minute)
	o.says(v1alpha1.ConditionReady, "False NoCertificate: cert-manager has not signed it")
	o.sign()
	o.flood(retry + time.Minute)
	o.says(v1alpha1.ConditionReady, "True AccessGiven")
	if o.opens(); o.written != 1 {
		t.Errorf("the Secret was written %d times", o.written)
	}
}
