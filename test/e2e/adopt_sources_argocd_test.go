//go:build e2e && sources && argocd

package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// sourceApplication has the namespaces of Argo CD and of the source, the repository, and the values that vary.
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
    path: app
    helm: {releaseName: apisix, valueFiles: [apisix.yaml], values: '%[4]s'}
`

// Argo CD heals the StatefulSet throughout, also during the pause.
func TestSources_ArgoCDKeepsSyncing(t *testing.T) {
	t.Parallel()
	argo, m := newWorld(t), newWorld(t).followRecipe(recipes()["APISIX"])
	m.run(`cp -r "$chart" app && git init --quiet && git add app && git -c user.name=test -c user.email=test@example.com commit -qm app`)
	argo.runArgoCD()
	sync := func(values string) {
		argo.applyText(fmt.Sprintf(sourceApplication, argo.namespace, m.namespace, m.dir, values))
		argo.eventually("waiting for the sync", 2*settle, func(context.Context) string {
			return lacking(argo.applicationStatus("{.status.sync.status} {.status.operationState.phase} {.status.conditions} "+
				"{.status.operationState.syncResult.source.helm.values}"), []string{"Synced Succeeded", values})
		})
	}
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
