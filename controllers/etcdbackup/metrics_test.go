package etcdbackup

import (
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestMetrics_OneSeriesPerCondition(t *testing.T) {
	registry := prometheus.NewRegistry()
	m, backup := NewMetrics(registry), types.NamespacedName{Namespace: "shop", Name: "before-upgrade"}
	for _, want := range [][]string{{"False"}, {"True"}, nil} {
		var conditions []metav1.Condition
		for _, status := range want {
			conditions = append(conditions, metav1.Condition{Type: "Ready", Status: metav1.ConditionStatus(status)})
		}
		m.set(backup, conditions)
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, family := range families {
			for _, series := range family.GetMetric() {
				got = append(got, series.GetLabel()[3].GetValue()) // labels are sorted, and status is the last
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the series have the status %v, want %v", got, want)
		}
	}
}
