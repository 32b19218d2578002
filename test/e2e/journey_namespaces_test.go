//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/audit"
)

// It replaces the operator that all tests share, so it does not run in parallel.
func TestJourney_NamespacedOperatorNeedsOnlyNamespacedPermissions(t *testing.T) {
	shop, stock, other := newWorld(t), newWorld(t), newWorld(t)
	start := time.Now()
	shop.replaceOperator(shop.namespacedOperator(shop.namespace, stock.namespace))

	ignored := other.create("demo", spec(1))
	a, b := shop.create("demo", spec(1)), stock.create("demo", spec(3))
	a.ready()
	b.ready()
	writing := b.write()
	a.scale(3)
	b.scale(1)
	a.ready()
	b.ready()
	writing.nothingLost()
	a.holds(a.fill())
	b.delete()
	b.onlyLeft(map[string]int{"PersistentVolumeClaim": 1, "ConfigMap": 1})

	left, err := ignored.left(other.ctx)
	other.must(err)
	if status := ignored.get().Status; len(left) > 0 || len(status.Conditions) > 0 {
		t.Errorf("a cluster in a namespace that the operator does not watch has %v and the conditions %v, want nothing",
			left, status.Conditions)
	}
	if shop.Provider != framework.Local {
		t.Log("skipped the check for forbidden requests: only the local Kubernetes has an audit log of reads")
		return
	}
	requests, err := shop.Requests(framework.OperatorUser+namespacedSuffix, start)
	shop.must(err)
	granted, err := shop.RightsOf(shop.ctx, framework.OperatorUser+namespacedSuffix)
	shop.must(err)
	if len(requests) == 0 || len(granted) == 0 {
		t.Fatalf("the audit log has %d requests of the operator, which has %d permissions: want some of each", len(requests), len(granted))
	}
	for _, permission := range granted {
		if permission.Namespace == "" && !strings.HasSuffix(permission.Resource, "reviews") {
			t.Errorf("the operator has the cluster-wide permission to %s", permission)
		}
	}
	found := audit.Compare(granted, requests)
	for _, q := range append(found.Refused, found.Unexplained...) {
		t.Errorf("the operator made a request that its roles do not allow: %s (%s)", q, q.Refused)
	}
	t.Logf("%d requests, all permitted", len(requests))
}
