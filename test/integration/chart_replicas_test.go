package integration

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// renderOperator returns the Deployment that the chart renders with these arguments of Helm.
func renderOperator(t *testing.T, args ...string) *appsv1.Deployment {
	t.Helper()
	text := render(t, chart, operatorNamespace, append(args, "--set=crds.enabled=false")...)
	object, _ := byName(t, chart, text)[operatorDeployment].(map[string]any)
	deployment := &appsv1.Deployment{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object, deployment); err != nil || object == nil {
		t.Fatalf("the chart has no valid Deployment: %v", err)
	}
	return deployment
}

// TestChart_MatchesMakeDeploy shows that the manifests have the same defaults.
func TestChart_Replicas(t *testing.T) {
	for args, want := range map[string]int32{
		"":                                       2,
		"--set=replicas=null":                    2,
		"--set=replicas=1":                       1,
		"--set=replicas=0":                       0,
		"--set=namespaces={shop}":                1,
		"--set=namespaces={shop},replicas=2":     2,
		"--set-json=replicas=3":                  3, // a float, as from a file
		"--set=extraArgs={--leader-elect=false}": 1,
	} {
		if got := *renderOperator(t, strings.Fields(args)...).Spec.Replicas; got != want {
			t.Errorf("%q gives %d replicas, want %d", args, got, want)
		}
	}
}

func TestChart_Affinity(t *testing.T) {
	const (
		ofNodes = `{"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1}]}}`
		ofZones = `{"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "zone"}]}}`
	)
	for affinity, want := range map[string]struct {
		ofNodes             bool
		preferred, required int
	}{
		`{}`:                      {preferred: 1},
		ofNodes:                   {ofNodes: true, preferred: 1},
		ofZones:                   {required: 1},
		`{"podAntiAffinity": {}}`: {},
	} {
		all := renderOperator(t, "--set-json=affinity="+affinity).Spec.Template.Spec.Affinity
		got := want
		got.ofNodes = all.NodeAffinity != nil
		got.preferred = len(all.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
		got.required = len(all.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
		if got != want {
			t.Errorf("the affinity %s gives %+v, want %+v", affinity, got, want)
		}
	}
}
