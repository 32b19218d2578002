package main

import (
	"strings"
	"testing"
)

func TestGitWarning_FitsTheTool(t *testing.T) {
	const argo, flux, helm = "argocd.argoproj.io/tracking-id", "kustomize.toolkit.fluxcd.io/name", "meta.helm.sh/release-name"
	for _, tc := range []struct {
		mark, field string
		value       any
		end         string
	}{
		{argo, fieldPaused, true, "kubectl quorate resume demo -n shop"},
		{helm, fieldHibernated, true, "kubectl quorate wake demo -n shop"},
		{argo, fieldPaused, nil, "stays, unless Git sets spec.paused."},
		{argo, fieldRestartedAt, "now", "stays, unless Git sets spec.restartedAt."},
		{flux, fieldPaused, true, "or it will be reverted."},
		{flux, fieldPaused, nil, "stays, unless Git sets spec.paused."},
		{"example.com/other", fieldPaused, true, ""},
	} {
		c := demo()
		c.Annotations = map[string]string{tc.mark: "a"}
		got := gitWarning(change{cluster: c, spec: map[string]any{tc.field: tc.value}})
		if !strings.HasSuffix(got, tc.end) || tc.end == "" && got != "" {
			t.Errorf("%s, %s: %v: got %q, want it to end with %q", tc.mark, tc.field, tc.value, got, tc.end)
		}
	}
}
