package monitoring

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// readMonitor reads the monitor in a file, whatever other objects are there. A field that is not known is an error.
func readMonitor(t *testing.T, path string) monitor {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Root, path))
	if err != nil {
		t.Fatal(err)
	}
	for part := range strings.SplitSeq(string(text), "\n---\n") {
		if !strings.Contains(part, "Monitor\nmetadata:") {
			continue
		}
		var m monitor
		if err := yaml.UnmarshalStrict([]byte(part), &m); err != nil {
			t.Fatalf("read %s: %v", path, err)
		}
		return m
	}
	t.Fatalf("%s has no monitor", path)
	return monitor{}
}

// OpenShift's user workload monitoring refuses monitors that name files, and ignores other namespaces and honorLabels.
func TestOpenShiftMonitors_SameTargetsWithoutFiles(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"operator_monitor.yaml", "member_monitor.yaml"} {
		usual, there := readMonitor(t, "config/prometheus/"+name), readMonitor(t, "config/openshift/"+name)
		if diff := cmp.Diff(usual.Spec.Selector, there.Spec.Selector); diff != "" {
			t.Errorf("selector of %s (-default +OpenShift):\n%s", name, diff)
		}
		if there.Spec.NamespaceSelector.Any {
			t.Errorf("%s selects all namespaces, which OpenShift does not", name)
		}
		is, want := append(there.Spec.Endpoints, there.Spec.PodMetricsEndpoints...), append(usual.Spec.Endpoints, usual.Spec.PodMetricsEndpoints...)
		if is[0].BearerTokenFile != "" || is[0].HonorLabels {
			t.Errorf("%s has %+v", name, is[0])
		}
		if secret := want[0].BearerTokenFile != ""; secret != (is[0].Authorization != nil) {
			t.Errorf("%s has the token of a Secret: %t", name, !secret)
		}
		is[0].BearerTokenFile, is[0].HonorLabels, is[0].Authorization = want[0].BearerTokenFile, want[0].HonorLabels, nil
		is[0].MetricRelabelings = is[0].MetricRelabelings[:len(want[0].MetricRelabelings)] // and those for the namespace
		if diff := cmp.Diff(want, is); diff != "" {
			t.Errorf("endpoints of %s (-default +OpenShift):\n%s", name, diff)
		}
	}
}
