//go:build e2e && sources

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/docs"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/test/framework/source"
)

// recipeRun is a recipe that is being followed.
type recipeRun struct {
	*cluster
	recipe
	dir string
	// ca has issued the certificates of a source with TLS.
	ca pki.Pair
	// ways are the three ways to address the source, and clients use them from before the takeover until the end.
	ways    map[string]*source.Source
	clients map[string]*source.Clients
	// upgraded says what the upgrade after the takeover did.
	upgraded string
}

const byService, byPodNames, byDiscovery = "Service", "Pod names", "discovered URLs"

// These sections of the page have the blocks that several recipes share.
const detaching, barePods = "Detach a source from its operator", "Pods without a StatefulSet"

func (r recipe) hasBarePods() bool { return r.rival != nil && r.rival.memberFinalizer != "" }

// followRecipe prepares the recipe. Its source does not run yet.
func (w *world) followRecipe(r recipe) *recipeRun {
	w.t.Helper()
	w.localOnly()
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: r.name + "-quorate"}}
	c.members = w.Members(c.key)
	w.t.Cleanup(c.members.Close)
	m := &recipeRun{cluster: c, recipe: r, dir: w.t.TempDir(), clients: map[string]*source.Clients{}, upgraded: "none"}
	scheme, config := "http://", (*tls.Config)(nil)
	if r.tls {
		scheme, config = "https://", m.certificates()
	}
	s, err := source.At(w.ctx, w.Environment, w.namespace, config)
	w.must(err)
	var pods []string
	for _, pod := range r.pods {
		pods = append(pods, scheme+m.host(pod+"."+r.headless)+":2379")
	}
	service := scheme + m.host(r.front) + ":2379"
	m.ways = map[string]*source.Source{
		byService: s.Through(0, service), byPodNames: s.Through(0, pods...), byDiscovery: s.Through(2*time.Second, service),
	}
	return m
}

func (m *recipeRun) host(name string) string { return name + "." + m.namespace + ".svc.cluster.local" }

// certificates creates the source's Secret, and returns the settings of root's client.
func (m *recipeRun) certificates() *tls.Config {
	m.t.Helper()
	ca := pkitest.CA(m.t, "source", time.Now())
	names := []string{m.host(m.front)}
	for _, pod := range m.pods {
		names = append(names, m.host(pod+"."+m.headless))
	}
	if m.shortNames {
		names = append(names, m.front, m.front+"."+m.namespace, "*."+m.headless+"."+m.namespace+".svc")
	}
	m.ca = ca
	server := pkitest.Issue(m.t, ca,
		pki.Request{CommonName: "etcd", DNSNames: names, Server: true, Client: true, Lifetime: time.Hour}, time.Now())
	root := pkitest.Issue(m.t, ca, pki.Request{CommonName: "root", Client: true, Lifetime: time.Hour}, time.Now())
	m.must(m.Client.Create(m.ctx, &corev1.Secret{
		Namespace: m.namespace, Name: m.name + "-certs",
		Data: map[string][]byte{"ca.crt": ca.Cert, "ca.key": ca.Key, "server.pem": server.Cert, "server-key.pem": server.Key},
	}))
	pair, err := tls.X509KeyPair(root.Cert, root.Key)
	m.must(err)
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(ca.Cert)
	return &tls.Config{RootCAs: trusted, Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
}

// serve waits for the source. One with TLS gets authentication by certificates, as from kamaji-etcd's hook.
func (m *recipeRun) serve() {
	m.t.Helper()
	ctx, cancel := m.within(settle)
	defer cancel()
	s := m.ways[byService]
	if m.must(s.Serves(ctx)); !m.tls {
		return
	}
	m.must(s.AsRoot(ctx, s.Endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
		_, err := etcd.UserAddWithOptions(ctx, "root", "", &clientv3.UserAddOptions{NoPassword: true})
		m.must(err)
		_, err = etcd.UserGrantRole(ctx, "root", "root")
		m.must(err)
		_, err = etcd.AuthEnable(ctx)
		return err
	}))
}

// block returns the commands below a heading of the page that begin with this comment, or "" if there are none.
// They run as in a user's shell, where an error ends only a list with &&. The script ends if the block has failed.
func (m *recipeRun) block(section, comment string) string {
	m.t.Helper()
	text := m.blockText(section, comment)
	if text == "" {
		return ""
	}
	return "{\n" + text + "} || exit\n"
}

func (m *recipeRun) blockText(section, comment string) string {
	m.t.Helper()
	page, err := docs.Pages.ReadFile("operate/move-in-recipes.md")
	m.must(err)
	_, text, _ := strings.Cut(string(page), "# "+section+"\n\n")
	text, _, _ = strings.Cut(text, "\n## ")
	_, text, _ = strings.Cut(text, "```sh\n# "+comment)
	_, text, _ = strings.Cut(text, "\n")
	text, _, _ = strings.Cut(text, "```")
	return strings.NewReplacer(
		"etcdclusters.operator.etcd.io", rivalClusters, "etcdclusters.etcd-operator.cozystack.io", rivalClusters,
		"etcdmembers.operator.etcd.io", rivalMembers, "etcdmembers.etcd-operator.cozystack.io", rivalMembers,
		"operator_ns=etcd-operator-system", "operator_ns=$ns", "quorate adopt", "quorate adopt --yes",
		"datastores.kamaji.clastix.io", "datastores.example.com", `"$datastore"`, `"$datastore" -n "$ns"`,
	).Replace(text)
}

// run runs commands in bash, with the variables that the recipe's first block sets.
func (m *recipeRun) run(commands string) {
	m.t.Helper()
	if commands == "" {
		m.t.Fatal("the page lacks a block of the recipe")
	}
	helm := os.Getenv(m.helm)
	if m.helm != "" && helm == "" {
		m.t.Fatalf("%s must be the path of Helm: run this test with make e2e-sources", m.helm)
	}
	variables, _, _ := strings.Cut(m.blockText(m.section, "Prepare"), "\n")
	setup := fmt.Sprintf(`kubectl() { if [ "$1" = quorate ]; then %q "${@:2}"; else %q kubectl "$@"; fi; }`,
		m.plugin(), filepath.Join(m.Root, m.Tool()[0]))
	bash := exec.CommandContext(m.ctx, "bash", "-euo", "pipefail", "-c", setup+"\n"+variables+"\n"+commands)
	bash.Dir, bash.WaitDelay = m.dir, 10*time.Second
	bash.Env = append(os.Environ(), "KUBECONFIG="+m.Kubeconfig(), "PATH="+filepath.Dir(helm)+":"+os.Getenv("PATH"),
		"ns="+m.namespace, "values="+m.values, "release="+m.release,
		"chart="+filepath.Join(m.Root, "test/e2e/testdata/sources", m.chart))
	output, err := bash.CombinedOutput()
	if m.t.Logf("%s\n%s", commands, output); err != nil {
		m.t.Fatal(err)
	}
}

// isRefused checks that the takeover is refused with these words.
func (m *recipeRun) isRefused(words ...string) {
	m.t.Helper()
	m.run(`kubectl quorate import "$source" -n "$ns" | kubectl apply -f -`)
	c := m.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonTakeOverRefused)
	if why := lacking(asJSON(c.Status), words); why != "" {
		m.t.Fatal(why)
	}
}

// startClients starts clients for each way to address the source.
func (m *recipeRun) startClients() {
	m.t.Helper()
	for way, s := range m.ways {
		m.must(s.Serves(m.ctx))
		clients, err := s.StartClients(m.ctx, sessionTTL)
		m.must(err)
		m.t.Cleanup(clients.Close)
		m.clients[way] = clients
	}
	m.discovers(m.pods[0] + "." + m.headless)
}

// takeOver runs the recipe's own block, or else the shared one.
func (m *recipeRun) takeOver() {
	m.t.Helper()
	commands := cmp.Or(m.block(m.section, "Take over"), m.block("Recipes for charts and operators", "Take over"))
	if m.hook { // isRefused has created the cluster
		_, commands, _ = strings.Cut(commands, "apply -f etcd.yaml &&\n")
		commands = "{\n" + commands
	}
	if m.hasBarePods() {
		second := "{ {\n" + m.block(barePods, "Stop the source") + "} & } &&\n"
		commands = strings.Replace(commands, "kubectl quorate adopt", second+"kubectl quorate adopt", 1) + "wait $!"
	}
	m.run(commands + "\n" + m.block(m.section, "Restart the clients"))
	m.ready()
	m.leadsToMembers()
}

// discovers waits until the client that syncs its endpoints has this host among them.
func (m *recipeRun) discovers(host string) {
	m.t.Helper()
	m.eventually("waiting until the client has discovered "+host, settle, func(context.Context) string {
		return lacking(strings.Join(m.clients[byDiscovery].Endpoints(), " "), []string{"//" + host + "."})
	})
}

// leadsToMembers checks with new connections that each old name leads to the new cluster, and to nothing else. The
// URLs that the source advertised are among these names.
func (m *recipeRun) leadsToMembers() {
	m.t.Helper()
	s, want := m.ways[byService], strings.TrimLeft(*m.get().Status.ClusterID, "0")
	for _, endpoint := range append(strings.Split(m.ways[byPodNames].Endpoint, ","), s.Endpoint) {
		if got := (&oldEtcd{world: m.world, source: s}).stateAt(endpoint).ID(); got != want {
			m.broken("%s leads to cluster %s, want %s", endpoint, got, want)
		}
	}
	for _, service := range []string{m.front, m.headless} {
		var list discoveryv1.EndpointSliceList
		m.must(m.Client.List(m.ctx, &list, client.InNamespace(m.namespace),
			client.MatchingLabels{discoveryv1.LabelServiceName: service}))
		if others := network.OtherEndpoints(m.key.Name, list.Items); len(others) > 0 {
			m.broken("Service %s also leads to %q", service, others)
		}
	}
	for _, clients := range m.clients {
		m.must(clients.Writing(m.ctx))
	}
}

// upgradeBy checks that deploying the source again, which resets its replicas, starts no member of it.
func (m *recipeRun) upgradeBy(upgrade func()) {
	m.t.Helper()
	if m.upgrade == "" {
		return
	}
	upgrade()
	m.eventually("waiting until the StatefulSet has created a Pod", settle, func(ctx context.Context) string {
		return errorText(m.Client.Get(ctx, client.ObjectKey{Namespace: m.namespace, Name: m.pods[0]}, &corev1.Pod{}))
	})
	if pod := m.pod(m.pods[0]); !importer.IsGated(&pod.Spec) {
		m.broken("the source's Pod can start again: %s", asJSON(pod))
	}
	m.leadsToMembers()
	m.upgraded = "succeeded; old Pods stay Pending; all names lead to the members"
}

// removeBy checks that the operator replaces the source's Services.
func (m *recipeRun) removeBy(remove func()) {
	m.t.Helper()
	remove()
	for _, name := range []string{m.front, m.headless} {
		var svc corev1.Service
		m.eventually("waiting for the operator's Service "+name, settle, func(ctx context.Context) string {
			if err := m.Client.Get(ctx, client.ObjectKey{Namespace: m.namespace, Name: name}, &svc); err != nil {
				return err.Error()
			}
			return lacking(asJSON(svc.OwnerReferences), []string{string(m.get().UID)})
		})
		if headless := svc.Spec.ClusterIP == corev1.ClusterIPNone; headless != (name == m.headless) {
			m.t.Errorf("Service %s has the address %s", name, svc.Spec.ClusterIP)
		}
	}
	if m.tls {
		m.dataStoreKeepsKeys()
	}
	m.leadsToMembers()
}

// dataStoreKeepsKeys checks that Kamaji could still sign certificates with the source's CA, and sign in as root.
func (m *recipeRun) dataStoreKeepsKeys() {
	m.t.Helper()
	read := func(field string) []byte {
		ref := "{.spec.tlsConfig." + field + ".secretReference"
		name, key, _ := strings.Cut(m.kubectl("get", "datastores.example.com/default", "-o", "jsonpath="+ref+".name} "+ref+".keyPath}"), " ")
		var secret corev1.Secret
		m.must(m.Client.Get(m.ctx, client.ObjectKey{Namespace: m.namespace, Name: name}, &secret))
		return secret.Data[key]
	}
	if !bytes.Equal(read("certificateAuthority.certificate"), m.ca.Cert) || !bytes.Equal(read("certificateAuthority.privateKey"), m.ca.Key) {
		m.t.Error("the DataStore no longer has the source's CA")
	}
	root, err := tls.X509KeyPair(read("clientCertificate.certificate"), read("clientCertificate.privateKey"))
	if m.must(err); root.Leaf.Subject.CommonName != "root" {
		m.t.Errorf("the DataStore signs in as %s", root.Leaf.Subject.CommonName)
	}
}

// report logs one row for each way to address etcd. The pause is the longest from before the takeover until now.
func (m *recipeRun) report() {
	m.t.Helper()
	table := "| Source | Address | Writes | Lost | Events missed | Longest pause | Next upgrade |\n"
	for _, way := range slices.Sorted(maps.Keys(m.clients)) {
		r := (&oldEtcd{world: m.world, clients: m.clients[way]}).clientsLostNothing()
		table += fmt.Sprintf("| %s | %s | %d | %d | %d | %.1f s | %s |\n", filepath.Base(m.t.Name()),
			way, r.Acknowledged, r.Lost, r.Missed, r.Pause().Seconds(), m.upgraded)
	}
	m.t.Log("\n" + table)
}
