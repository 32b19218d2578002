package integration

import (
	"errors"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/steps"
)

// This API server does not have cert-manager's CRDs.
func TestRequestCertificates_CertManagerMissing(t *testing.T) {
	stored := createCluster(t, newNamespace(t), "demo", `{tls: {mode: CertManager, `+issuers+`}}`)
	cluster := &v1alpha1.EtcdCluster{}
	if err := server.Client.Get(t.Context(), client.ObjectKeyFromObject(stored), cluster); err != nil {
		t.Fatalf("read the cluster: %v", err)
	}
	executor := &act.Executor{
		Client: server.Client, Live: server.Client, Expect: act.NewExpectations(server.Client, server.Client, time.Now),
	}
	err := executor.Do(t.Context(), &state.Cluster{Object: cluster, TLS: &state.TLS{}}, steps.RequestCertificates{})
	if !errors.Is(err, act.ErrConflict) || !strings.Contains(err.Error(), "cert-manager is not installed: install it, or choose another tls.mode") {
		t.Errorf("got error %v, want advice to install cert-manager", err)
	}
}
