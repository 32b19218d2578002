//go:build e2e && sources

package e2e

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// recipe is a section of the manual's recipes, and the model of a source to run it on.
type recipe struct {
	section string
	// helm names the variable with Helm's path, chart a folder of testdata/sources, and values a file in it.
	helm, chart, values, release string
	// name is the StatefulSet's name, front and headless are its Services, and pods its members.
	name, front, headless string
	pods                  []string
	// install starts the source, and upgrade is what its owner does next after the takeover. Both are shell commands.
	install, upgrade string
	// hook reports whether the takeover must be refused before the recipe's first block.
	hook, tls bool
	// shortNames reports whether its certificate also has names without the cluster domain.
	shortNames bool
	// rival is the operator that runs the source, if any.
	rival *rivalRelease
}

const (
	helmInstall       = `helm install "$release" "$chart" -n "$ns" -f "$chart/$values"`
	helmUpgrade       = `helm upgrade "$release" "$chart" -n "$ns" --reuse-values --wait --timeout=2m --set note=unrelated`
	applyModel        = `kubectl -n "$ns" apply -f "$chart"`
	applyThreeMembers = `for n in 0 1 2; do sed "s/\$ns/$ns/g; s/\$n/$n/g" "$chart"; echo ---; done | kubectl -n "$ns" apply -f -`
)

func recipes() map[string]recipe {
	return map[string]recipe{
		"Milvus": {
			section: "Milvus", helm: "QUORATE_HELM3", chart: "app", values: "milvus.yaml", release: "milvus", name: "milvus-etcd",
			front: "milvus-etcd", headless: "milvus-etcd-headless", install: helmInstall, upgrade: helmUpgrade,
			pods: []string{"milvus-etcd-0", "milvus-etcd-1", "milvus-etcd-2"},
		},
		"APISIX": {
			section: "APISIX", helm: "QUORATE_HELM", chart: "app", values: "apisix.yaml", release: "apisix", name: "apisix-etcd",
			front: "apisix-etcd", headless: "apisix-etcd-headless", install: helmInstall, upgrade: helmUpgrade,
			pods: []string{"apisix-etcd-0"}, hook: true,
		},
		"Kamaji": {
			section: "kamaji-etcd", helm: "QUORATE_HELM", chart: "kamaji", values: "values.yaml", release: "kamaji",
			name: "kamaji-etcd", front: "kamaji-etcd-client", headless: "kamaji-etcd", install: helmInstall, upgrade: helmUpgrade,
			pods: []string{"kamaji-etcd-0", "kamaji-etcd-1", "kamaji-etcd-2"}, tls: true,
		},
		"EtcdIO": {
			section: "etcd-io's operator", chart: "etcd-io.yaml", name: "etcd", front: "etcd", headless: "etcd",
			pods: []string{"etcd-0", "etcd-1", "etcd-2"}, install: applyThreeMembers,
			rival: &rivalRelease{
				deployment: "etcd-operator-controller-manager", owned: []string{"service/etcd"},
				clusterFinalizer: "operator.etcd.io/cluster-cleanup", memberFinalizer: "operator.etcd.io/member-cleanup",
			},
		},
		"EtcdIO-0.2": {
			section: "etcd-io's operator 0.2.0", chart: "etcd-io-0.2.yaml", name: "etcd", front: "etcd", headless: "etcd",
			pods: []string{"etcd-0"}, install: applyModel, upgrade: applyModel,
			rival: &rivalRelease{
				deployment: "etcd-operator-controller-manager",
				owned:      []string{"service/etcd", "statefulset/etcd", "configmap/etcd-state"},
			},
		},
		"Cozystack": {
			section: "Cozystack's operator", chart: "cozystack.yaml", name: "etcd", front: "etcd-client", headless: "etcd",
			pods: []string{"etcd-x7k2p"}, install: applyModel,
			rival: &rivalRelease{
				deployment: "etcd-operator", owned: []string{"service/etcd", "service/etcd-client"},
				memberFinalizer: "etcd-operator.cozystack.io/member-cleanup",
			},
		},
	}
}

func TestSources_RecipesKeepEveryAddress(t *testing.T) {
	t.Parallel()
	for name, r := range recipes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newWorld(t).followRecipe(r)
			m.prepare()
			m.startClients()
			m.takeOver()
			m.discovers(m.key.Name + "-0")
			m.upgradeBy(func() { m.run(r.upgrade) })
			if switching := m.block(r.section, "Switch the clients"); switching != "" {
				m.run(switching + `helm rollback "$release" -n "$ns" --wait --timeout=2m` + "\n" + switching)
			}
			m.removeBy(func() { m.run(m.block(r.section, "Remove the source")) })
			if r.chart == "app" {
				m.endsOnOwnAddress()
			}
			m.report()
		})
	}
}

// installSource starts the source, and waits until it serves.
func (m *recipeRun) installSource() {
	m.t.Helper()
	if m.tls {
		_, err := m.Run(m.ctx, m.Tool("addon", "cert-manager")...)
		m.must(err)
	}
	if m.rival != nil {
		m.installRival()
	} else {
		m.run(m.install)
	}
	m.serve()
}

// prepare installs the source, and runs the recipe's first block.
func (m *recipeRun) prepare() {
	m.t.Helper()
	m.installSource()
	if m.rival != nil {
		m.keepsSource(m.block(m.section, "Prepare"))
		return
	}
	if m.hook {
		m.isRefused(m.name+"-pre-upgrade", "preUpgradeJob.enabled=false")
	}
	if m.run(m.block(m.section, "Prepare")); m.hook {
		m.asksFor(v1alpha1.ReasonTakeOverReady)
	}
}

// endsOnOwnAddress checks that the application no longer depends on an alias, and that the Helm rollback which the
// recipe warns of fails without harm.
func (m *recipeRun) endsOnOwnAddress() {
	m.t.Helper()
	settings := m.kubectl("get", "configmap", "client-settings", "-o", "jsonpath={.data.endpoints}")
	if own := m.key.Name + "-client." + m.namespace + ".svc:2379"; strings.TrimPrefix(settings, "http://") != own {
		m.t.Errorf("the application uses %s, want %s", settings, own)
	}
	m.run(`if helm rollback "$release" -n "$ns"; then exit 1; fi`)
	if m.helm == "QUORATE_HELM" { // Helm 4 creates the StatefulSet before it fails
		m.asksFor(v1alpha1.ReasonSourceRunning)
	}
	m.leadsToMembers()
}
