//go:build e2e

package e2e

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store/storetest"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// markers are the credentials that must not show, by what they are.
type markers map[string]string

func (m markers) plant(name string) string {
	m[name] = rand.Text()
	return m[name]
}

// addKey adds the second line of a PEM block's content, which holds secret bytes in both EC and RSA keys.
func (m markers) addKey(name, pem string) { m[name] = strings.Split(pem, "\n")[2] }

func TestSecrecy_NoCredentialInDiagnostics(t *testing.T) {
	t.Parallel()
	w, m := newWorld(t), markers{}
	w.localOnly()
	proxy := "http://backup:" + m.plant("the proxy's password") + "@" + w.serveBrokenStore()
	c := w.create("demo", spec(1, withAuthenticationFor(w.namespace), func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS = &v1alpha1.TLSSpec{PlainClients: new(true)}
		s.HelperPods = &v1alpha1.HelperPods{Env: []corev1.EnvVar{
			{Name: "HTTP_PROXY", Value: proxy}, {Name: "VENDOR_TOKEN", Value: m.plant("a literal variable")},
		}}
	}))
	w.createUser("app", c, withPassword)
	w.plugin()
	c.ready()
	w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	for name, value := range w.readCredentials() {
		m[name] = string(value)
		if strings.Contains(m[name], "PRIVATE KEY") {
			m.addKey(name, m[name])
		}
	}
	w.failClusters(m)
	w.failArchives(m)

	texts := w.collectDiagnostics()
	for _, cluster := range []string{"demo", "bad-key", "bad-password"} {
		maps.Copy(texts, w.unpackReport(cluster))
	}
	for place, text := range texts {
		for name, marker := range m {
			if strings.Contains(text, marker) || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(marker))) {
				t.Errorf("%s shows %s", place, name)
			}
		}
	}
	t.Logf("searched %d texts for %d credentials", len(texts), len(m))
	w.checkBundleScope(texts)
}

// serveBrokenStore starts a proxy that lists one object in Azure's format, and breaks off all other answers.
func (w *world) serveBrokenStore() (address string) {
	w.t.Helper()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
		const lineage = "20270101-000000-0123abcd/lineage.json"
		folder := w.namespace + "/azure-sas/"
		switch query := r.URL.Query(); {
		case query.Has("comp") && query.Has("sig") && strings.HasPrefix(folder+lineage, query.Get("prefix")):
			fmt.Fprintf(to, "<EnumerationResults><Blobs><Blob><Name>%s</Name><Properties><Content-Length>150</Content-Length>"+
				"</Properties></Blob></Blobs><NextMarker/></EnumerationResults>", folder+lineage)
		case strings.HasSuffix(r.URL.Path, lineage) && r.Header.Get("X-Ms-Range") == "":
			to.Header().Set("Content-Length", "150")
			to.Header().Set("ETag", `"1"`)
			fmt.Fprint(to, `{"id":`)
		case query.Has("sig"):
			panic(http.ErrAbortHandler)
		default:
			to.WriteHeader(http.StatusForbidden)
		}
	}))
	// Pods reach this machine at the API server's address.
	api, err := url.Parse(strings.TrimSpace(w.kubectl("config", "view", "--minify", "-o", "jsonpath={.clusters[0].cluster.server}")))
	w.must(err)
	w.must(server.Listener.Close())
	server.Listener, err = new(net.ListenConfig).Listen(w.ctx, "tcp", net.JoinHostPort(api.Hostname(), "0"))
	w.must(err)
	server.Start()
	w.t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// failClusters creates one cluster with damaged certificates, and one that takes over demo with a wrong password.
func (w *world) failClusters(m markers) {
	w.t.Helper()
	key := "-----BEGIN PRIVATE KEY-----\n" + m.plant("a damaged private key") + "\n"
	w.secret("damaged", map[string]string{"ca.crt": key, "tls.crt": key, "tls.key": key})
	w.create("bad-key", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS = &v1alpha1.TLSSpec{
			Mode: new(v1alpha1.TLSSecrets), Secrets: &v1alpha1.SecretsTLS{Peer: "damaged", Server: "damaged", Client: "damaged"},
		}
	}))
	w.secret("source", map[string]string{"password": m.plant("the source's password")})
	w.create("bad-password", spec(1, withAuthenticationFor(w.namespace), func(s *v1alpha1.EtcdClusterSpec) {
		s.Adopt = &v1alpha1.AdoptSpec{
			Endpoints: []string{"http://demo-client:2379"}, ClientSecret: &v1alpha1.AdoptSecret{Name: "source"},
		}
	}))
	w.statusMatches("etcdclusters.quorate.dev/bad-key", "Secret damaged")
	w.statusMatches("etcdclusters.quorate.dev/bad-password", "authentication failed")
}

// failArchives creates an archive for each kind of storage credentials, and one with a damaged encryption key.
func (w *world) failArchives(m markers) {
	w.t.Helper()
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	m["the age identity"] = strings.TrimPrefix(identity.String(), "AGE-SECRET-KEY-")
	google := storetest.GoogleKey(w.t)
	var account map[string]string
	w.must(json.Unmarshal(google, &account))
	m.addKey("Google's key", account["private_key"])
	s3 := map[string]string{
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": m.plant("the S3 key"), "AWS_SESSION_TOKEN": m.plant("the S3 token"),
	}
	azure := func(endpoint *string, secret *v1alpha1.SecretName) v1alpha1.ArchiveDestination {
		return v1alpha1.ArchiveDestination{Azure: &v1alpha1.AzureDestination{
			Account: "test", Container: "etcd", Endpoint: endpoint, CredentialsSecret: secret,
		}}
	}
	w.secret("identity", map[string]string{"identity": identity.String()})
	w.secret("damaged-identity", map[string]string{"identity": "AGE-SECRET-KEY-1" + m.plant("a damaged age identity")})
	archives := map[string]storeServer{
		"s3":           {destination: s3Server().destination, credentials: s3},
		"bad-identity": {destination: s3Server().destination, credentials: s3},
		"gcs":          {destination: googleServer(w.t).destination, credentials: map[string]string{"GOOGLE_APPLICATION_CREDENTIALS": string(google)}},
		"azure-sas":    {destination: azure, credentials: map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sp=rwdl&sig=" + m.plant("the SAS token")}},
		"azure-key":    {destination: azure, credentials: map[string]string{"AZURE_STORAGE_KEY": m.plant("the Azure key") + "AA"}},
	}
	for name, store := range archives {
		encryption := &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}}
		if name == "bad-identity" {
			encryption.IdentitySecret.Name = "damaged-identity"
		}
		w.secret(name, store.credentials)
		w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
			Namespace: w.namespace, Name: name,
			Spec: v1alpha1.EtcdArchiveSpec{
				ClusterName: "demo", Encryption: encryption,
				Destination: store.destination(new("http://store.invalid"), &v1alpha1.SecretName{Name: name}),
			},
		}))
	}
	for name := range archives {
		w.statusMatches("etcdarchive/"+name, "rejected the request|download broke off|identity of the archive is invalid")
	}
}

// statusMatches waits until the message of one of an object's conditions matches.
func (w *world) statusMatches(object, pattern string) {
	w.t.Helper()
	var messages string
	w.eventually("waiting until "+object+" reports its failure", settle, func(context.Context) string {
		messages = w.kubectl("get", object, "-o", "jsonpath={.status.conditions[*].message}")
		if !regexp.MustCompile(pattern).MatchString(messages) {
			return "it says: " + messages
		}
		return ""
	})
	w.t.Logf("%s: %.400s", object, messages)
}

// collectDiagnostics returns what can be read without access to Secrets or specs, by its place.
func (w *world) collectDiagnostics() map[string]string {
	w.t.Helper()
	texts := map[string]string{
		"a status":           w.kubectl("get", "etcdclusters.quorate.dev,etcdarchives,etcdusers,pods", "-o", "jsonpath={.items[*].status}"),
		"an event":           w.kubectl("get", "events", "-o", "json"),
		"the operator's log": w.OperatorLog(w.ctx, "", math.MaxInt),
	}
	code, metrics := w.fetch("https://"+w.operatorAddress(metricsPort)+"/metrics", w.metricsReader("reader"))
	if code != http.StatusOK || !strings.Contains(metrics, w.namespace) {
		w.t.Errorf("the operator's metrics have the status %d, or lack this namespace", code)
	}
	texts["the operator's metrics"] = metrics
	var pods corev1.PodList
	w.must(w.Client.List(w.ctx, &pods, client.InNamespace(w.namespace)))
	for _, pod := range pods.Items {
		// A Pod that was deleted meanwhile, or has not started, has no log.
		texts["the log of "+pod.Name], _ = w.tryKubectl("logs", pod.Name, "--all-containers")
		if pod.Labels[metadata.ComponentLabel] == jobs.ComponentArchiver && pod.Labels[jobs.LabelArchive] != "bad-identity" {
			address := net.JoinHostPort(pod.Status.PodIP, fmt.Sprint(jobs.ArchiverPort))
			_, texts["the report of "+pod.Name] = w.fetch("http://"+address+"/report", "")
		}
	}
	return texts
}

// unpackReport returns the files of a cluster's support bundle, by name.
func (w *world) unpackReport(cluster string) map[string]string {
	w.t.Helper()
	path := filepath.Join(w.t.TempDir(), "report.tar.gz")
	w.runPlugin("report", cluster, "--to", path)
	file, err := os.Open(path)
	w.must(err)
	defer func() { _ = file.Close() }() // it is only read
	zip, err := gzip.NewReader(file)
	w.must(err)
	texts := map[string]string{}
	for files := tar.NewReader(zip); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return texts
		}
		w.must(err)
		content, err := io.ReadAll(files)
		w.must(err)
		texts[header.Name] = string(content)
	}
}

// checkBundleScope checks that the bundle of demo has its archivers, and the operator's lines about no other cluster.
func (w *world) checkBundleScope(texts map[string]string) {
	w.t.Helper()
	var operatorLog, archiverLog string
	for file, text := range texts {
		switch {
		case strings.HasPrefix(file, "demo-report/logs/"+framework.OperatorDeployment):
			operatorLog += text
		case strings.HasPrefix(file, "demo-report/logs/azure-sas-"):
			archiverLog += text
		}
	}
	if archiverLog == "" || !strings.Contains(texts["demo-report/objects/backups/pod.yaml"], "name: azure-sas-") {
		w.t.Error("the bundle lacks the archiver's Pod or its log")
	}
	if !strings.Contains(operatorLog, w.namespace+"/demo") {
		w.t.Errorf("the bundle lacks the operator's lines about the cluster:\n%s", operatorLog)
	}
	for line := range strings.Lines(operatorLog) {
		others := strings.ReplaceAll(line, w.namespace, "")
		if strings.Contains(others, "e2e-") || strings.Contains(line, "bad-password") {
			w.t.Errorf("the bundle has a line about another cluster: %s", line)
		}
	}
}
