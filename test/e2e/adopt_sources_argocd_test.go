//go:build e2e && sources && argocd

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// sourceApplication has the namespaces of Argo CD and of the source, the repository, the chart's path, the release,
// its files of values, and more values.
const sourceApplication = `apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: %[1]s}
spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: %[2]s}]}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop-etcd, namespace: %[1]s}
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: %[2]s}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
  source:
    repoURL: file://%[3]s
    path: %[4]s
    helm: {releaseName: %[5]s, valueFiles: [%[6]s], values: '%[7]s'}
`

const commitAll = `git init --quiet && git add . && git -c user.name=test -c user.email=test@example.com commit -qm charts`

// syncedBy points the Application at a chart in the recipe's repository, and waits until Argo CD has applied it.
func (m *recipeRun) syncedBy(argo *world, path, files, values string) {
	m.t.Helper()
	argo.applyText(fmt.Sprintf(sourceApplication, argo.namespace, m.namespace, m.dir, path, m.release, files, values))
	argo.eventually("waiting for the sync", 2*settle, func(context.Context) string {
		return lacking(argo.applicationStatus("{.status.sync.status} {.status.operationState.phase} {.status.conditions} "+
			"{.status.operationState.syncResult.source.helm.values}"), []string{"Synced Succeeded", values})
	})
}

// Argo CD heals the StatefulSet throughout, also during the pause.
func TestSources_ArgoCDKeepsSyncing(t *testing.T) {
	t.Parallel()
	argo, m := newWorld(t), newWorld(t).followRecipe(recipes()["APISIX"])
	m.run(`cp -r "$chart" app && ` + commitAll)
	argo.runArgoCD()
	sync := func(values string) { m.syncedBy(argo, "app", "apisix.yaml", values) }
	sync("{etcd: {preUpgradeJob: {enabled: false}}}")
	m.serve()
	m.isRefused("etcd-12.0.18", v1alpha1.AnnotationPodNames)
	m.kubectl("annotate", "service", m.headless, v1alpha1.AnnotationPodNames+"="+v1alpha1.PodNamesAllowed)
	m.asksFor(v1alpha1.ReasonTakeOverReady)
	m.startClients()
	m.takeOver()
	m.discovers(m.key.Name + "-0")
	m.upgradeBy(func() { sync("{etcd: {preUpgradeJob: {enabled: false}}, note: unrelated}") })
	m.removeBy(func() {
		sync(fmt.Sprintf(`{etcd: {enabled: false}, externalEtcd: {user: "", host: ["%s"]}}`, m.ways[byService].Endpoint))
	})
	argo.synced()
	m.report()
}

// Argo CD renders the chart with helm template, where lookup finds nothing, and prunes the old StatefulSet.
func TestSources_ArgoCDReplacesSubchart(t *testing.T) {
	t.Parallel()
	argo, m := newWorld(t), newWorld(t).replacingSubchart("QUORATE_HELM")
	m.run(commitAll)
	argo.runArgoCD()
	m.syncedBy(argo, "old", "", "{step: 1}")
	m.serve()
	m.put("before")
	m.syncedBy(argo, "shop", "../my-values.yaml", "{step: 2}")
	m.asksFor(v1alpha1.ReasonPreviousData)
	m.staysSo("no member starts", 5*time.Second, func(context.Context) string {
		return m.kubectl("get", "pods", "-l", "quorate.dev/cluster="+m.key.Name, "-o", "name")
	})
	m.syncedBy(argo, "shop", "../my-values.yaml, ../takeover.yaml", "{step: 3}")
	m.kubectl("annotate", "service", m.headless, v1alpha1.AnnotationPodNames+"="+v1alpha1.PodNamesAllowed)
	m.asksFor(v1alpha1.ReasonTakeOverReady)
	m.run(`kubectl quorate adopt shop-quorate -n "$ns" --yes`)
	m.ready()
	m.removeBy(func() { m.syncedBy(argo, "shop", "../my-values.yaml", "{step: 4}") })
	m.everyAddressHas(m.put("since"), "before since")
}
