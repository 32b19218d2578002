package etcdcluster

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/status"
)

var demo = client.ObjectKey{Namespace: statetest.Namespace, Name: statetest.Name}

// gathered returns the series of the metrics with this prefix. It checks and strips the cluster's labels.
func gathered(t *testing.T, registry *prometheus.Registry, prefix string) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, family := range families {
		if !strings.HasPrefix(family.GetName(), prefix) {
			continue
		}
		for _, m := range family.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			if labels["namespace"] != demo.Namespace || labels["name"] != demo.Name {
				t.Errorf("a series of %s belongs to the cluster %s/%s", family.GetName(), labels["namespace"], labels["name"])
			}
			got[strings.TrimPrefix(family.GetName(), prefix)+own(labels)] = valueOf(m)
		}
	}
	return got
}

// own are the values of the labels without the cluster's, in the order of the labels' names.
func own(labels map[string]string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if name != "namespace" && name != "name" {
			text.WriteString(" " + labels[name])
		}
	}
	return text.String()
}

func valueOf(m *dto.Metric) float64 { return m.GetGauge().GetValue() + m.GetCounter().GetValue() }

func manual(s *v1alpha1.EtcdClusterSpec) {
	s.Repair = &v1alpha1.RepairSpec{Mode: new(v1alpha1.RepairManual)}
}

func observed(m *Metrics, b *statetest.Builder) {
	c := b.Build()
	m.setClusterMetrics(c, status.Of(c, plan.Next(c), nil))
}

func TestMetrics_LeaderAndHealth(t *testing.T) {
	registry := prometheus.NewRegistry()
	observed(NewMetrics(registry), statetest.Formed(3).Leader(1).Crash(2))
	want := map[string]float64{
		"healthy demo-0": 1, "healthy demo-1": 1, "healthy demo-2": 0,
		"leader demo-0": 0, "leader demo-1": 1, "leader demo-2": 0,
	}
	got := gathered(t, registry, "quorate_member_")
	maps.DeleteFunc(got, func(series string, _ float64) bool {
		return !strings.HasPrefix(series, "healthy") && !strings.HasPrefix(series, "leader")
	})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestMetrics_ConditionsAndBlocked(t *testing.T) {
	registry := prometheus.NewRegistry()
	m := NewMetrics(registry)
	for _, tt := range []struct {
		name         string
		cluster      *statetest.Builder
		blocked, you map[string]float64
		ready        string
	}{
		{"the user has to decide", statetest.Formed(3).NoPod(1).NoVolume(1).Spec(manual),
			map[string]float64{" MemberLost": 1}, map[string]float64{" MemberLost": 1}, " Ready False"},
		{"the operator waits by itself", statetest.Formed(3).Crash(1),
			map[string]float64{" StartingMember": 1}, map[string]float64{}, " Ready False"},
		{"all is well again", statetest.Formed(3), map[string]float64{}, map[string]float64{}, " Ready True"},
	} {
		observed(m, tt.cluster)
		if diff := cmp.Diff(tt.blocked, gathered(t, registry, "quorate_cluster_blocked")); diff != "" {
			t.Errorf("%s: blocked (-want +got):\n%s", tt.name, diff)
		}
		if diff := cmp.Diff(tt.you, gathered(t, registry, "quorate_cluster_needs_person")); diff != "" {
			t.Errorf("%s: quorate_cluster_needs_person (-want +got):\n%s", tt.name, diff)
		}
		if got := gathered(t, registry, "quorate_cluster_condition"); got[tt.ready] != 1 || len(got) != 5 {
			t.Errorf("%s: the conditions are %v, want five with%s", tt.name, got, tt.ready)
		}
	}
}

func TestMetrics_ClusterInfo(t *testing.T) {
	registry := prometheus.NewRegistry()
	b := statetest.Formed(3).TLS()
	observed(NewMetrics(registry), b)
	c := b.Build()
	want := map[string]float64{
		" " + metadata.FormatID(c.Latch.ClusterID) + " " + string(v1alpha1.TLSManaged) + " " + c.Version(): 1,
	}
	if diff := cmp.Diff(want, gathered(t, registry, "quorate_cluster_info")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestMetrics_DuplicateMemberName(t *testing.T) {
	registry := prometheus.NewRegistry()
	observed(NewMetrics(registry), statetest.Formed(3).With(func(c *state.Cluster) {
		c.Members = append(c.Members, c.Members[0])
	}))
	if got := gathered(t, registry, "quorate_member_healthy"); len(got) != 3 {
		t.Errorf("the members are %v, want three", got)
	}
}

func TestMetrics_ObservedTimestamp(t *testing.T) {
	registry := prometheus.NewRegistry()
	m, met := NewMetrics(registry), time.Unix(1000, 0)
	beat := func() float64 { return gathered(t, registry, "quorate_cluster_observed_timestamp_seconds")[""] }
	m.markFirstSeen(demo, met)
	m.markFirstSeen(demo, met.Add(time.Hour))
	if got := beat(); got != 1000 {
		t.Errorf("a cluster that was never observed has the timestamp %v, want the time it was first seen", got)
	}
	m.markReported(demo, met.Add(time.Minute))
	if got := beat(); got != 1060 {
		t.Errorf("the timestamp is %v, want 1060", got)
	}
}

func TestMetrics_RemovedWithCluster(t *testing.T) {
	o := newOperator(t)
	registry := prometheus.NewRegistry()
	m := NewMetrics(registry)
	o.reconciler.Metrics = m
	observed(m, statetest.Formed(3).TLS())
	m.markReported(demo, time.Unix(1000, 0))
	if all := gathered(t, registry, "quorate_"); len(all) < 30 {
		t.Fatalf("a cluster has only the series %v", all)
	}
	if _, err := o.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: demo}); err != nil {
		t.Fatal(err)
	}
	if left := gathered(t, registry, "quorate_"); len(left) > 0 {
		t.Errorf("series left after the deletion: %v", left)
	}
}
