package cli

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestGitWarning_FitsTheTool(t *testing.T) {
	const argo, flux, helm = "argocd.argoproj.io/tracking-id", "kustomize.toolkit.fluxcd.io/name", "meta.helm.sh/release-name"
	for _, tc := range []struct {
		mark, field string
		value       any
		end         string
	}{
		{argo, FieldPaused, true, "kubectl quorate resume demo -n shop"},
		{helm, FieldHibernated, true, "kubectl quorate wake demo -n shop"},
		{argo, FieldPaused, nil, "stays, unless Git sets spec.paused."},
		{argo, FieldRestartedAt, "now", "stays, unless Git sets spec.restartedAt."},
		{flux, FieldPaused, true, "or it will be reverted."},
		{flux, FieldPaused, nil, "stays, unless Git sets spec.paused."},
		{"example.com/other", FieldPaused, true, ""},
	} {
		c := &v1alpha1.EtcdCluster{}
		c.Namespace, c.Name = "shop", "demo"
		c.Annotations = map[string]string{tc.mark: "a"}
		got := gitWarning(Change{Cluster: c, Spec: map[string]any{tc.field: tc.value}})
		if !strings.HasSuffix(got, tc.end) || tc.end == "" && got != "" {
			t.Errorf("%s, %s: %v: got %q, want it to end with %q", tc.mark, tc.field, tc.value, got, tc.end)
		}
	}
}

func TestGitWarning_NamesTheConflictOnlyWithServerSideApply(t *testing.T) {
	for operation, want := range map[metav1.ManagedFieldsOperationType]bool{
		metav1.ManagedFieldsOperationApply: true, metav1.ManagedFieldsOperationUpdate: false,
	} {
		c := &v1alpha1.EtcdCluster{}
		c.Annotations = map[string]string{"meta.helm.sh/release-name": "shop"}
		c.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "helm", Operation: operation}}
		got := gitWarning(Change{Cluster: c, Spec: map[string]any{FieldHibernated: true}})
		if strings.Contains(got, "--force-conflicts") != want {
			t.Errorf("after Helm's %s: %q", operation, got)
		}
	}
}
