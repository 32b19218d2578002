//go:build e2e && sources

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
)

const rollBack = `kubectl quorate adopt "$cluster" -n "$ns" --rollback --yes`

// Each source is deployed again between the takeover and the rollback, and once more afterward.
func TestSources_Rollback(t *testing.T) {
	t.Parallel()
	for name, r := range recipes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newWorld(t).followRecipe(r)
			m.prepare()
			id := m.put("before")
			m.takeOver()
			m.put("since")
			m.upgradeBy(func() { m.run(r.upgrade) })
			if m.hasBarePods() {
				m.run("{\n" + m.block(barePods, "Start the source") + "} &\n" + rollBack + "\nwait $!")
			} else {
				m.run(rollBack)
			}
			m.isBack(id)
			if r.upgrade != "" {
				m.run(r.upgrade)
				m.isBack(id)
			}
		})
	}
}

func TestSources_RollbackToHostPath(t *testing.T) {
	t.Parallel()
	m := newWorld(t).followRecipe(recipe{
		chart: "karmada.yaml", name: "etcd", front: "etcd-client", headless: "etcd", pods: []string{"etcd-0"},
		tls: true, shortNames: true, upgrade: `sed "s|\$ns|$ns|; s|\$data|$PWD/data|" "$chart" | kubectl -n "$ns" apply -f -`,
	})
	m.kubectl("label", "namespace", m.namespace, "pod-security.kubernetes.io/enforce=privileged", "--overwrite")
	m.run(m.upgrade)
	m.serve()
	id, node := m.put("before"), m.pod("etcd-0").Spec.NodeName
	manifest := m.runPlugin("import", "etcd")
	m.issueListedNames(manifest)
	m.applyText(manifest)
	m.run(`kubectl quorate adopt etcd-quorate -n "$ns" --yes`)
	m.ready()
	since := m.put("since")
	m.upgradeBy(func() { m.run(m.upgrade) })

	// Someone has emptied the directory.
	m.run("mkdir empty\n" + strings.Replace(m.upgrade, "$PWD/data", "$PWD/empty", 1))
	m.run(`if kubectl quorate adopt etcd-quorate -n "$ns" --rollback --yes 2>&1 | tee output; then exit 1; fi
grep -q "without its data, so the rollback was canceled" output`)
	m.ready()
	m.everyAddressHas(since, "before since")

	m.upgradeBy(func() { m.run(m.upgrade) })
	m.run(`kubectl quorate adopt etcd-quorate -n "$ns" --rollback --yes`)
	m.isBack(id)
	// All local nodes see the same directories, so the data alone would not show a Pod on the wrong one.
	if pod := m.pod("etcd-0"); pod.Spec.NodeName != node || !strings.Contains(asJSON(pod.Spec.Affinity.NodeAffinity), node) {
		m.broken("the source runs on %s with the affinity %s, but its data is on %s", pod.Spec.NodeName, asJSON(pod.Spec.Affinity), node)
	}
	if volume := m.pod("etcd-0").Spec.Volumes[0]; *volume.HostPath.Type != corev1.HostPathDirectory {
		m.broken("on a reinstalled node, the source would start empty with the volume %s", asJSON(volume))
	}
	m.run(m.upgrade)
	m.isBack(id)
}

// issueListedNames creates the Secrets that the manifest of import asks for, with only the names in its comment.
func (m *recipeRun) issueListedNames(manifest string) {
	m.t.Helper()
	comment := regexp.MustCompile(`\n#\s+`).ReplaceAllString(manifest, " ")
	listed := regexp.MustCompile(`the source's covers: (.*?)\), (.*?), localhost`).FindStringSubmatch(comment)
	if listed == nil {
		m.t.Fatalf("import lists no names:\n%s", manifest)
	}
	own := strings.NewReplacer("-N.", "-0.", " for each member", "").Replace(listed[2])
	names := strings.Split(listed[1]+", "+own+", localhost", ", ")
	peers := pkitest.CA(m.t, "peers", time.Now())
	issue := func(secret string, ca pki.Pair, commonName string, names ...string) {
		pair := pkitest.Issue(m.t, ca, pki.Request{
			CommonName: commonName, DNSNames: names, IPs: []string{"127.0.0.1"}, Server: true, Client: true, Lifetime: 90 * 24 * time.Hour,
		}, time.Now())
		m.must(m.Client.Create(m.ctx, &corev1.Secret{
			Namespace: m.namespace, Name: m.key.Name + "-" + secret,
			Data: map[string][]byte{"ca.crt": ca.Cert, "tls.crt": pair.Cert, "tls.key": pair.Key},
		}))
	}
	issue("own-peer", peers, "peer", "*."+m.key.Name+"-peers."+m.namespace+".svc")
	issue("own-server", m.ca, "etcd", names...)
	issue("own-client", m.ca, "root")
	issue("source", m.ca, "root")
}

// put writes a key through the Service, and returns the ID of the cluster that has stored it.
func (m *recipeRun) put(key string) (id uint64) {
	m.t.Helper()
	s := m.ways[byService]
	m.eventually("writing "+key, settle, func(ctx context.Context) string {
		return errorText(s.AsRoot(ctx, s.Endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			answer, err := etcd.Put(ctx, key, "")
			if err == nil {
				id = answer.Header.ClusterId
			}
			return err
		}))
	})
	return id
}

// isBack checks that the source has its data and its names again, and that no member runs.
func (m *recipeRun) isBack(id uint64) {
	m.t.Helper()
	m.asksFor(v1alpha1.ReasonRolledBack)
	m.everyAddressHas(id, "before")
	if got := m.put("before"); got != id {
		m.broken("cluster %x accepts writes after the rollback, want %x", got, id)
	}
	if pods := m.kubectl("get", "pods", "-l", "quorate.dev/cluster="+m.key.Name, "-o", "name"); pods != "" {
		m.broken("after the rollback, there are still %s", pods)
	}
}

// everyAddressHas checks that the Service and each Pod name lead to this cluster, and that it has exactly these keys.
func (m *recipeRun) everyAddressHas(id uint64, keys string) {
	m.t.Helper()
	s, want := m.ways[byService], fmt.Sprintf("cluster %x has: %s", id, keys)
	for _, endpoint := range append(strings.Split(m.ways[byPodNames].Endpoint, ","), s.Endpoint) {
		var got string
		m.eventually("reading from "+endpoint, settle, func(ctx context.Context) string {
			var err error
			got, err = keysAt(ctx, s, endpoint)
			return errorText(err)
		})
		if m.t.Logf("%s: %s", endpoint, got); got != want {
			m.broken("at %s, %s. Want: %s", endpoint, got, want)
		}
	}
}
