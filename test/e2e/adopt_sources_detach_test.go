//go:build e2e && sources

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"
)

// sourceObjects describes the source's Pods and PVCs, so that a deleted or recreated one shows.
func (m *recipeRun) sourceObjects() string {
	m.t.Helper()
	return m.kubectl("get", "pods,pvc", "-l", "!control-plane", "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`)
}

// keepsSource checks that the commands harm neither the source's Pods nor its PVCs, also once its operator runs again.
func (m *recipeRun) keepsSource(commands string) {
	m.t.Helper()
	before := m.sourceObjects()
	if strings.Count(before, "PersistentVolumeClaim ") != len(m.pods) {
		m.t.Fatalf("the source has:\n%s", before)
	}
	m.run(m.block(detaching, "Functions") + commands)
	m.kubectl("wait", "deployment/"+m.rival.deployment, "--for=jsonpath={.status.readyReplicas}=1", "--timeout=2m")
	m.staysSo("the source is unharmed", 3*time.Second, func(context.Context) string {
		if after := m.sourceObjects(); after != before {
			return "it had:\n" + before + "\nand now has:\n" + after
		}
		return ""
	})
}

// The recipes pass only because they avoid what these tests do.
func TestSources_EtcdIOFinalizerIgnoresOrphan(t *testing.T) {
	t.Parallel()
	m := newWorld(t).followRecipe(recipes()["EtcdIO"])
	m.installSource()
	m.keepsSource(`operator_ns=$ns operator=` + m.rival.deployment + `
if detach ` + rivalClusters + ` etcd 2>output; then exit 1; fi
grep "Expected replicas to be 0" output`)

	m.kubectl("delete", rivalClusters, "etcd", "--cascade=orphan")
	m.eventually("waiting until the finalizer has deleted the Pods and PVCs", settle, func(context.Context) string {
		return m.sourceObjects()
	})
}

func TestSources_CozystackKeepsMembers(t *testing.T) {
	t.Parallel()
	m := newWorld(t).followRecipe(recipes()["Cozystack"])
	m.installSource()
	m.keepsSource(`kubectl -n "$ns" delete ` + rivalClusters + ` etcd --cascade=orphan
if kubectl -n "$ns" delete ` + rivalMembers + ` -l "$members" --cascade=orphan 2>output; then exit 1; fi
grep "only the operator deletes members" output`)

	m.kubectl("delete", "pod", m.pods[0], "--grace-period=1")
	m.kubectl("wait", "--for=create", "pod/"+m.pods[0])
}
