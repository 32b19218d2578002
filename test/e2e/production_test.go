//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

func TestProductionSample_FollowsTheManual(t *testing.T) {
	t.Parallel()
	r, c := startProductionSample(t)
	zones := map[string]bool{}
	for _, member := range c.ready().Status.Members {
		var node corev1.Node
		r.must(r.Client.Get(r.ctx, client.ObjectKey{Name: c.pod(member.Name).Spec.NodeName}, &node))
		zones[node.Labels[corev1.LabelTopologyZone]] = true
	}
	if len(zones) != 3 {
		t.Errorf("the members are in the zones %v, want three", zones)
	}
	written := c.fill()
	r.runRestoreTest("demo")
	r.changeSettings()
	r.runDrill(c)
	r.surviveDisaster(c)
	c.holds(written)
	r.userIs("checkout", "True", v1alpha1.ReasonAccessGiven)
	err := r.Client.Delete(r.ctx, c.get(), client.DryRunAll)
	if err == nil || !strings.Contains(err.Error(), "deletionProtection") {
		t.Errorf("deleting the cluster returned %v, want a refusal that names deletionProtection", err)
	}
}

func startProductionSample(t *testing.T) (*reader, *cluster) {
	store, server := newWorld(t), s3Server()
	store.localOnly()
	bucket := store.serve(server)
	store.kubectl("wait", "--for=condition=Ready", "pod/"+server.name, "--timeout=3m")

	r := newReader(t)
	c := r.applyProductionSample(*bucket.S3.Endpoint)
	identity, err := age.GenerateX25519Identity()
	r.must(err)
	r.secret("s3", server.credentials)
	r.secret("backup-key", map[string]string{"identity": identity.String()})
	r.kubectl("wait", "--for=condition=Ready", "--timeout=5m",
		"etcdclusters.quorate.dev/demo", "etcdarchive/demo", "etcduser/checkout")
	return r, c
}

// Each local node is a zone. The test stops one, so it does not run in parallel.
func TestProductionSample_ZoneOutageKeepsTheVolume(t *testing.T) {
	r, c := startProductionSample(t)
	r.kubectl("patch", "etcdclusters.quorate.dev/demo", "--type=merge", "-p", `{"spec": {"repair": {"after": "10s"}}}`)
	c.ready()
	ids, written, victim := c.ids(), c.fill(), c.follower()
	node := c.nodeOf(victim)
	r.awayFromOperator(node)
	outage := func() (end func()) {
		end = r.fail(node)
		c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonMemberLost)
		t.Log(meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionActionRequired).Message)
		return end
	}
	bringBack := outage()
	c.remain(ids, 30*time.Second)
	bringBack()
	c.ready()
	c.sameMembers(ids)
	c.holds(written)

	bringBack = outage()
	r.kubectl("annotate", "etcdclusters.quorate.dev/demo", v1alpha1.AnnotationReplaceMember+"="+strconv.FormatUint(ids[victim], 16))
	c.await("waiting until the scheduler finds no node either", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "topology spread")
	})
	bringBack()
	c.onlyReplaced(ids, victim)
	c.holds(written)
}

func (r *reader) changeSettings() {
	r.useNamespaceFor("storage")
	r.edits = append(r.edits, "web", r.namespace)
	r.follow("operate/connect.md", "Give access", "Connect with a certificate", "Try the access",
		"Connect with a password")
	r.follow("operate/users.md", "Limit an application to a prefix")
	r.follow("operate/tls.md", "Add a host name or change the lifetime")
	r.follow("operate/network.md", "")
	r.follow("operate/platforms.md", "Spread members across nodes and zones")
}

// runDrill checks that the drill restores the data, and leaves production and its backups as they were.
func (r *reader) runDrill(c *cluster) {
	r.runBlock(manual.Block{Page: "the test", Text: "kubectl quorate ctl demo -- put /checkout/last-order paid"})
	time.Sleep(11 * time.Second) // a restore may lose the default interval plus one second
	before := c.incarnations()
	r.answerRecover("drill")
	r.follow("operate/disaster.md", "Restore a copy", "Destroy and recover the copy", "Clean up")
	c.remade(before, false, false)
	r.archived("demo")
	r.eventually("waiting until nothing of the drill is left", settle, func(context.Context) string {
		left, err := r.tryKubectl("get", "pods,pvc,configmaps,secrets", "-l", "quorate.dev/cluster=drill", "-o", "name")
		return left + errorText(err)
	})
}

func (r *reader) surviveDisaster(c *cluster) {
	c.lose("demo-0", "demo-1")
	c.proposes("demo-2")
	r.edits = append(r.edits, "$ kubectl quorate status demo\n", "$ kubectl quorate status demo || [ $? = 2 ]\n",
		"-n default", "-n "+r.namespace)
	r.answerRecover("demo")
	r.follow("operate/disaster.md", "1. See what is left", "3. Read the plan", "4. Approve it", "5. Bring the clients back")
}

// answerRecover types the names of the first two members and the plan's ID at the prompts.
func (r *reader) answerRecover(name string) {
	command := "recover " + name + " --leased-keys drop"
	r.edits = append(r.edits, command+"\n", command+` < <(kubectl get etcdclusters.quorate.dev `+name+
		` -o jsonpath='`+name+`-0{"\n"}`+name+`-1{"\n"}{.status.quorumLoss.id}{"\n"}')`+"\n")
}

// applyProductionSample applies the sample under the manual's name for a cluster, with only
// the changes that the local Kubernetes needs.
func (r *reader) applyProductionSample(endpoint string) *cluster {
	r.t.Helper()
	content, err := os.ReadFile(filepath.Join(r.Root, "config", "samples", "etcdcluster_production.yaml"))
	r.must(err)
	manifest := string(content)
	for old, local := range map[string]string{
		"shop":                 r.namespace,
		": production":         ": demo",
		"fast-ssd":             "standard",
		"region: eu-central-1": "region: us-east-1\n      endpoint: " + endpoint,
		"cpu: 500m":            "cpu: 100m", // a node may have only two cores, which all tests share
	} {
		if !strings.Contains(manifest, old) {
			r.t.Fatalf("the sample no longer contains %q", old)
		}
		manifest = strings.ReplaceAll(manifest, old, local)
	}
	file := filepath.Join(r.t.TempDir(), "production.yaml")
	r.must(os.WriteFile(file, []byte(manifest), 0o600))
	r.t.Cleanup(func() {
		class := &schedulingv1.PriorityClass{Name: "quorate-members"}
		r.must(client.IgnoreNotFound(r.Client.Delete(context.Background(), class)))
	})
	r.kubectl("apply", "-f", file)
	r.manifest = manifest
	c := &cluster{world: r.world, key: types.NamespacedName{Namespace: r.namespace, Name: "demo"}}
	c.members = r.Members(c.key)
	r.t.Cleanup(c.members.Close)
	return c
}
