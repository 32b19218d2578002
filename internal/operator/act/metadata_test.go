package act

import (
	"context"
	"errors"
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestApplyMetadata_UpdatesSecretsLatchAndPVCs(t *testing.T) {
	kept := managed(t)
	latch := records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version)
	pvc := member.Volume(kept.Cluster, records.LatchMembers(kept.Cluster, latch)[0])
	w := newWorld(t, kept).create(records.Latch(kept.Cluster, latch), pvc)
	rests := func() {
		t.Helper()
		w.api.Writes = nil
		if err := w.do(w.observe(), steps.ApplyMetadata{}); err != nil || len(w.api.Writes) > 0 {
			t.Errorf("at rest it writes %v: %v", w.api.Writes, err)
		}
	}
	rests()
	for _, labels := range []map[string]string{{"team": "a"}, {"cost-center": "1"}, nil} {
		kept.Cluster.Spec.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: labels}
		if err := w.do(w.observe(), steps.ApplyMetadata{}); err != nil {
			t.Fatal(err)
		}
		for _, write := range []string{
			"update Secret demo-peer-ca", "update Secret demo-client-tls", "patch ConfigMap demo-latch",
			"patch PersistentVolumeClaim " + pvc.Name,
		} {
			if !slices.Contains(w.api.Writes, write) {
				t.Errorf("%v: no %s among %v", labels, write, w.api.Writes)
			}
		}
		s := w.secret(certs.ClientSecretName("demo"))
		if s.Labels["team"] != labels["team"] || s.Labels["cost-center"] != labels["cost-center"] || len(s.Data) == 0 {
			t.Errorf("after %v the Secret has the labels %v", labels, s.Labels)
		}
		rests()
	}
}

func TestApplyMetadata_RefusedDoNotDisruptHidesNoFailure(t *testing.T) {
	w := memberWorld(t)
	c := w.observe()
	c.Object.Spec.Replicas = new(int32(1))
	c.Members[0].Volume.PV = &state.PV{Hosts: []string{"node-0"}}
	w.api.Before = func(_ context.Context, _ client.WithWatch, _ string, obj client.Object) error {
		if obj.GetAnnotations()[member.AnnotationDoNotDisrupt] != "" || obj.GetLabels()["team"] != "" {
			return forbidden("")
		}
		return nil
	}
	if err := w.do(c, steps.ApplyMetadata{}); err != nil || len(w.operator.RefusedProtections(c)) != 1 {
		t.Fatalf("got %v and the notices %v, want only a notice", err, w.operator.RefusedProtections(c))
	}
	c.Object.Spec.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"team": "a"}}
	err := w.do(c, steps.ApplyMetadata{})
	if _, excused := errors.AsType[*RefusedError](err); excused || !apierrors.IsForbidden(err) {
		t.Errorf("got %v, want the refusal of the inherited label as a failure", err)
	}
}

// A republished certificate drops metadata that is no longer in the spec.
func TestPublishCertificate_UsesCurrentMetadata(t *testing.T) {
	kept := managed(t)
	kept.Cluster.Spec.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"team": "a"}}
	w := newWorld(t, kept)
	if err := w.do(w.observe(), steps.ApplyMetadata{}); err != nil {
		t.Fatal(err)
	}
	kept.Cluster.Spec.InheritedMetadata = nil
	if err := w.do(w.observe(), steps.PublishCertificate{Name: state.ClientCertificate, Renew: true}); err != nil {
		t.Fatal(err)
	}
	if s := w.secret(certs.ClientSecretName("demo")); s.Labels["team"] != "" {
		t.Errorf("the Secret has the labels %v", s.Labels)
	}
}
