//go:build e2e && sources

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/manual"
)

// replacingSubchart installs an application with Bitnami's etcd, and creates the next version of its chart in the
// directory shop, as the manual tells its maintainer to.
func (w *world) replacingSubchart(helm string) *recipeRun {
	w.t.Helper()
	m := w.followRecipe(recipe{
		helm: helm, chart: "app", release: "shop", name: "shop", front: "shop-etcd", headless: "shop-etcd-headless",
		pods: []string{"shop-etcd-0"},
	})
	m.run(`cp -r "$chart" shop && cp -r "$chart/../../../../../charts/etcd-cluster" shop/charts/
sed -i 's/^version:.*/version: 0.1.0/' shop/charts/etcd-cluster/Chart.yaml
sed -i 's/^version:.*/version: 12.0.18/' shop/charts/etcd/Chart.yaml
cp -r shop old && sed -i /dependencies/,\$d old/Chart.yaml shop/Chart.yaml && rm -r old/charts/etcd-cluster
rm {old,shop}/templates/config.yaml shop/values.yaml
echo 'quorate: {cluster: {spec: {replicas: 1, storage: {size: 1Gi}}}}' > my-values.yaml`)
	for title, file := range map[string]string{
		"# Chart.yaml, with both": "shop/Chart.yaml", "# values.yaml, with both": "shop/values.yaml", "# takeover.yaml": "takeover.yaml",
	} {
		path := filepath.Join(m.dir, file)
		before, _ := os.ReadFile(path) // only Chart.yaml exists
		w.must(os.WriteFile(path, append(before, w.chartBlock("yaml", title)...), 0o600))
	}
	return m
}

// chartBlock returns the block of the chart's page that begins with this comment.
func (w *world) chartBlock(language, title string) string {
	w.t.Helper()
	blocks, err := manual.Blocks(language)
	w.must(err)
	for _, block := range blocks {
		if strings.HasSuffix(block.Page, "cluster-chart.md") && strings.HasPrefix(block.Text, title) {
			return strings.ReplaceAll(block.Text, "quorate adopt", "quorate adopt --yes") + "\n"
		}
	}
	w.t.Fatalf("the page has no block %s", title)
	return ""
}

func TestSources_ClusterChartReplacesSubchart(t *testing.T) {
	t.Parallel()
	for name, helm := range map[string]string{"Helm3": "QUORATE_HELM3", "Helm4": "QUORATE_HELM"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newWorld(t).replacingSubchart(helm)
			m.run(`helm install shop old -n "$ns"`)
			m.serve()
			m.put("before")
			m.run(`if helm upgrade shop shop -n "$ns" -f my-values.yaml 2>&1 | tee output; then exit 1; fi
grep -q "would start empty" output && kubectl -n "$ns" get statefulset shop-etcd`)
			m.run("chart=shop\n" + m.chartBlock("sh", "# Take over"))
			m.ready()
			m.removeBy(func() { m.run("chart=shop\n" + m.chartBlock("sh", "# Remove the old etcd")) })
			if m.everyAddressHas(m.put("since"), "before since"); m.get().Spec.Adopt != nil {
				t.Errorf("spec.adopt is still %s", asJSON(m.get().Spec.Adopt))
			}
		})
	}
}

func TestSources_ProtectedClusterOutlivesItsHelm3Release(t *testing.T) {
	t.Parallel()
	protectedClusterOutlivesItsRelease(t, 3, "QUORATE_HELM3")
}
