//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// lockDown is what a company platform requires of a namespace, besides restricted Pod security, which every test has.
const lockDown = `
apiVersion: v1
kind: LimitRange
metadata: {name: platform, namespace: NAMESPACE}
spec:
  limits:
    - {type: Container, min: {cpu: 50m, memory: 128Mi}, maxLimitRequestRatio: {cpu: "10", memory: "2"}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: platform, namespace: NAMESPACE}
spec:
  hard: {requests.cpu: "1", requests.memory: 2Gi, limits.cpu: "10", limits.memory: 4Gi, pods: "12"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: NAMESPACE}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: ["", apps, batch, policy]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods, services, persistentvolumeclaims, deployments, jobs, cronjobs, poddisruptionbudgets]
  validations:
    - expression: "'cost-center' in object.metadata.?labels.orValue({})"
      message: the label cost-center is required
    - expression: "object.kind != 'Pod' || object.spec.?serviceAccountName.orValue('default') != 'default'"
      message: every Pod needs its own ServiceAccount
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: NAMESPACE}
spec:
  policyName: NAMESPACE
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}}
`

func TestLockedDown_WholeLife(t *testing.T) {
	t.Parallel()
	outside, w := newWorld(t), newWorld(t)
	w.localOnly()
	bucket := outside.serve(s3Server())
	proxy := outside.proxyTo(&bucket)
	w.lockDown()
	w.secret("s3", s3Server().credentials)
	encryption := &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "backup-key"}}
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: bucket, Encryption: encryption},
	}))
	w.kubectl("patch", "etcdarchive", "demo", "--type=merge", "-p", `{"spec":{"interval":"1s"}}`)

	// The first day of a cluster that restores from Git, before its key exists.
	size := func(cpu string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse("160Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("600m"), corev1.ResourceMemory: resource.MustParse("320Mi")},
		}
	}
	variables := []corev1.EnvVar{{Name: "HTTP_PROXY", Value: proxy}, {Name: "HTTPS_PROXY", Value: proxy}}
	c := w.create("demo", spec(3, func(s *v1alpha1.EtcdClusterSpec) {
		s.InheritedMetadata = &v1alpha1.InheritedMetadata{Labels: map[string]string{"cost-center": "4711"}}
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{
			ServiceAccountName: new("etcd"), Resources: size("100m"), Env: variables,
		}}
		s.HelperPods = &v1alpha1.HelperPods{ServiceAccountName: new("backup"), Env: variables}
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, IfEmpty: new(v1alpha1.IfEmptyStart)}
	}))
	t.Log(c.waitSays("Secret backup-key does not exist"))
	if status := w.kubectl("get", "etcdclusters.quorate.dev", "demo", "-o", "jsonpath={.status}"); strings.Contains(status, "starts empty") {
		t.Errorf("the status advises giving up the data: %s", status)
	}
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.secret("backup-key", map[string]string{"identity": identity.String()})
	c.ready()

	// The archiver's default requests are below the minimum, and the advised edit helps.
	w.eventually("waiting for the archive's advice", settle, func(context.Context) string {
		return lacking(w.kubectl("get", "etcdarchive", "demo", "-o", "jsonpath={.status.waits}"),
			[]string{"LimitRange", "spec.helperPods.resources"})
	})
	members := c.processes()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.HelperPods.Resources = size("60m") })
	w.archiveIs("demo", v1alpha1.ConditionArchiving)
	c.sameProcesses(members)
	kept := c.fill()
	w.backup("filled")
	w.runRestoreTest("demo")
	c.undoesFromTheArchive()

	c.etcdctl("demo-0", "del", "", "--prefix")
	c.replaceBy(&v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{BackupName: new("filled")},
	})
	c.holds(kept)

	survivor := c.follower()
	missing := c.others(survivor)
	c.lose(missing...)
	loss := c.lossOf(survivor, missing)
	c.consent(loss.ID, loss.Missing[0].Name, loss.Missing[1].Name) // a member may be known only by its ID
	c.ready()
	c.holds(kept)

	// Only the storage is left, so the plugin's Pod gets its settings from flags.
	w.kubectl("delete", "etcdarchive/demo", "etcdclusters.quorate.dev/demo")
	list := fmt.Sprintf(`kubectl quorate archive list -n %s --folder=%[1]s/demo --identity-secret=backup-key `+
		`--destination='{s3: {bucket: backups, region: us-east-1, endpoint: "%s", credentialsSecret: {name: s3}}}'`,
		w.namespace, *bucket.S3.Endpoint)
	owner := shell{w, w.Kubeconfig()}
	owner.run("! "+list, "--helper-pods")
	owner.run(list+` --pod-labels=cost-center=4711 --helper-pods='{serviceAccountName: backup, `+
		`resources: {limits: {cpu: 200m, memory: 256Mi}}, env: [{name: HTTP_PROXY, value: "`+proxy+`"}]}'`, "filled")
}

func (w *world) lockDown() {
	w.t.Helper()
	w.kubectl("create", "serviceaccount", "etcd")
	w.kubectl("create", "serviceaccount", "backup")
	w.t.Cleanup(func() {
		_, err := w.Run(context.WithoutCancel(w.ctx), w.Tool("kubectl", "delete",
			"validatingadmissionpolicy/"+w.namespace, "validatingadmissionpolicybinding/"+w.namespace)...)
		w.must(err)
	})
	w.applyText(strings.ReplaceAll(lockDown, "NAMESPACE", w.namespace))
	w.eventually("waiting until the policy is enforced", settle, func(context.Context) string {
		out, err := w.tryKubectl("create", "service", "clusterip", "probe", "--tcp=1", "--dry-run=server")
		return lacking(fmt.Sprint(out, err), []string{"cost-center"})
	})
}

func (w *world) applyText(manifests string) {
	w.t.Helper()
	file := filepath.Join(w.t.TempDir(), "manifests.yaml")
	w.must(os.WriteFile(file, []byte("---\n"+manifests), 0o600))
	w.kubectl("apply", "--server-side", "--validate=strict", "--filename="+file)
}

// proxyTo gives the bucket a name that only a new proxy resolves, and returns the proxy's URL. The test fails if the
// proxy is asked for anything else.
func (w *world) proxyTo(bucket *v1alpha1.ArchiveDestination) string {
	w.t.Helper()
	const host = "store.invalid"
	bucket.S3.Endpoint = new("http://" + host)
	var pod corev1.Pod
	w.eventually("waiting for the storage's address", settle, func(ctx context.Context) string {
		if err := w.Client.Get(ctx, client.ObjectKey{Namespace: w.namespace, Name: "s3"}, &pod); err != nil || pod.Status.PodIP == "" {
			return fmt.Sprint("it has none: ", err)
		}
		return ""
	})
	forward := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Host = net.JoinHostPort(pod.Status.PodIP, storePort)
		r.Out.URL.RawQuery = r.In.URL.RawQuery
	}, Transport: &http.Transport{}}
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
		if r.URL.Host != host {
			w.t.Errorf("the proxy was asked for %s %s", r.Method, r.RequestURI)
			response.WriteHeader(http.StatusForbidden)
			return
		}
		forward.ServeHTTP(response, r)
	}))
	// Pods reach this machine at the API server's address.
	api, err := url.Parse(strings.TrimSpace(w.kubectl("config", "view", "--minify", "-o", "jsonpath={.clusters[0].cluster.server}")))
	w.must(err)
	w.must(proxy.Listener.Close())
	proxy.Listener, err = new(net.ListenConfig).Listen(w.ctx, "tcp", net.JoinHostPort(api.Hostname(), "0"))
	w.must(err)
	proxy.Start()
	w.t.Cleanup(proxy.Close)
	return proxy.URL
}

// undoesFromTheArchive reverts a deletion that etcd itself has forgotten.
func (c *cluster) undoesFromTheArchive() {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	_, err = etcd.Put(c.ctx, "/price", "3.50")
	c.must(err)
	deletion, err := etcd.Delete(c.ctx, "/price")
	c.must(err)
	later, err := etcd.Put(c.ctx, "/other", "x")
	c.must(err)
	c.archived("demo")
	_, err = etcd.Compact(c.ctx, later.Header.Revision)
	c.must(err)
	shell{c.world, c.Kubeconfig()}.run(fmt.Sprintf("kubectl quorate undo demo /price --revert %d --yes -n %s",
		deletion.Header.Revision, c.namespace), "from the archive")
	if got := c.etcdctl("demo-0", "get", "/price"); !strings.Contains(got, "3.50") {
		c.broken("after the undo, the key has %q", got)
	}
}

func TestExtraArgs_UnknownFlagStopsOneMember(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	kept := c.fill()
	flag := func(name, value string) {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) {
			s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: name, Value: value}}}
		})
	}
	flag("feature-gate", "LeaseCheckpoint=true")
	said := c.waitSays("flag provided but not defined: -feature-gate")
	t.Log(said)
	if !strings.Contains(said.advice, "spec.etcd.extraArgs") {
		t.Errorf("the action is %q", said.advice)
	}
	// Another member loses its Pod meanwhile, and must come back without the flag.
	for _, name := range []string{"demo-0", "demo-1"} {
		if before := c.pod(name); !strings.Contains(fmt.Sprint(before.Spec.Containers[0].Args), "--feature-gate=") {
			c.deletePod(name, 0)
			c.eventually("waiting until "+name+" serves writes again", settle, func(ctx context.Context) string {
				if pod := (&corev1.Pod{}); c.Client.Get(ctx, client.ObjectKeyFromObject(before), pod) != nil || pod.UID == before.UID {
					return "it has no new Pod"
				}
				if ready, err := c.putThrough(ctx, name); !ready || err != nil {
					return fmt.Sprint("ready: ", ready, ", ", err)
				}
				return ""
			})
			break
		}
	}
	flag("feature-gates", "LeaseCheckpoint=true,LeaseCheckpointPersist=true")
	c.ready()
	c.holds(kept)
	c.everyMember(func(name string) {
		if metrics := c.kubectl("get", "--raw", "/api/v1/namespaces/"+c.namespace+"/pods/"+name+":2381/proxy/metrics"); !strings.Contains(metrics, `name="LeaseCheckpoint",stage="ALPHA"} 1`) {
			t.Errorf("%s does not checkpoint leases", name)
		}
	})
}
