package etcdcluster

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/status"
)

func TestTheExpiryMetric(t *testing.T) {
	registry := prometheus.NewRegistry()
	m := NewMetrics(registry)
	year := float64(statetest.Now.Add(365 * 24 * time.Hour).Unix())
	decade := float64(statetest.Now.Add(10 * 365 * 24 * time.Hour).Unix())
	for _, tc := range []struct {
		name    string
		cluster *statetest.Builder
		want    map[string]float64
	}{
		{"at rest", statetest.Formed(3).TLS(), map[string]float64{
			"peer": year, "server": year, "client": year, "operator": year, "peer-ca": decade, "client-ca": decade,
		}},
		{"after two were lost", statetest.Formed(3).TLS().LoseCertificates(state.ServerCertificate).LoseCA(state.PeerSide),
			map[string]float64{"peer": year, "client": year, "operator": year, "client-ca": decade}},
		{"without TLS", statetest.Formed(3), map[string]float64{}},
	} {
		m.setClusterMetrics(tc.cluster.Build(), status.Report{})
		if diff := cmp.Diff(tc.want, expiryMetric(t, registry)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tc.name, diff)
		}
	}
	m.setClusterMetrics(statetest.Formed(3).TLS().Build(), status.Report{})
	m.forget(client.ObjectKey{Namespace: statetest.Namespace, Name: statetest.Name})
	if left := expiryMetric(t, registry); len(left) > 0 {
		t.Errorf("a deleted cluster still has the series %v", left)
	}
}

// expiryMetric is the value of each certificate's series.
func expiryMetric(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, family := range families {
		if family.GetName() != "quorate_certificate_expiry_timestamp_seconds" {
			continue
		}
		for _, series := range family.GetMetric() {
			for _, label := range series.GetLabel() {
				if label.GetName() == "certificate" {
					got[label.GetValue()] = series.GetGauge().GetValue()
				}
			}
		}
	}
	return got
}

// It is also reported while a member is down.
func TestStatus_MajorityOnOneNode(t *testing.T) {
	together := func() *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Node, m.Volume.Node = "node-0", "node-0" })
	}
	for name, test := range map[string]struct {
		cluster *statetest.Builder
		node    string
		ready   bool
	}{
		"apart":           {statetest.Formed(3), "", true},
		"a single member": {statetest.Formed(1), "", true},
		"together":        {together(), "node-0", true},
		"without its Pod": {together().NoPod(1), "node-0", false},
	} {
		c := test.cluster.Build()
		report := status.Of(c, plan.Next(c), nil)
		s := report.Status
		metric := computeClusterMetrics(c, report)[series{of: clusterMajority, labels: [4]string{"node"}}]
		node, ready := ptr.Deref(s.Quorum.MajorityNode, ""), meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady)
		if node != test.node || metric != boolValue(test.node != "") || ready != test.ready {
			t.Errorf("%s: majorityNode %q, metric %v, Ready %t; want %q and Ready %t", name, node, metric, ready, test.node, test.ready)
		}
	}
}
