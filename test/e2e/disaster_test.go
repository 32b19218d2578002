//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/framework"
)

// Nothing but the bucket survives. A tenant in another namespace gets a certificate of the new CA.
func TestDisaster_SameManifestsRestoreLostNamespaces(t *testing.T) {
	t.Parallel()
	outside := newWorld(t)
	git := newGitFolder(outside, 3)
	outside.createUser("tenant", git.cluster, may(v1alpha1.AccessReadWrite, "/tenant/"))
	var written []data
	for disaster, order := range []string{
		"cluster archive user secrets", "secrets archive user cluster", "user cluster secrets archive",
		"archive cluster user secrets",
	} {
		if disaster > 0 {
			git.loseNamespace()
		}
		git.apply(order, written)
		git.application("app", git.cluster).isLimitedTo("/app/")
		outside.application("tenant", git.cluster).isLimitedTo("/tenant/")
		written = append(written, git.fill())
		git.archived("demo")
	}
}

// When a whole Kubernetes cluster is lost, its archiver cannot record that it has stopped.
func TestDisaster_ArchiverVanished(t *testing.T) {
	t.Parallel()
	git := newGitFolder(newWorld(t), 1)
	git.apply("secrets cluster archive user", nil)
	written := git.fill()
	git.archived("demo")
	var pods corev1.PodList
	git.must(git.Client.List(git.ctx, &pods, client.InNamespace(git.namespace),
		client.MatchingLabels(jobs.ArchiverPods("demo"))))
	for i := range pods.Items {
		_, err := framework.Freeze(&pods.Items[i], "quorate-archive")
		git.must(err)
	}
	git.loseNamespace()
	git.apply("secrets cluster archive user", []data{written})
}

// The archiver survives, and must not be taken for that of another site.
func TestDisaster_ClusterDeletedWithVolumes(t *testing.T) {
	t.Parallel()
	git := newGitFolder(newWorld(t), 1)
	git.apply("secrets cluster archive", nil)
	git.edit(reclaim(v1alpha1.ReclaimDelete))
	git.ready()
	written, former := git.fill(), git.get().Status.ClusterID
	git.archived("demo")
	git.kubectl("delete", "etcdclusters.quorate.dev", "demo", "--cascade=foreground")
	git.apply("cluster", []data{written})
	if *git.get().Status.ClusterID == *former {
		t.Error("the cluster has resumed from its volumes instead of being restored")
	}
}

// gitFolder is a folder of manifests, and the cluster that they describe.
type gitFolder struct {
	*cluster
	manifests map[string]func()
}

// newGitFolder serves a bucket in another namespace, and applies nothing yet.
func newGitFolder(outside *world, replicas int32) *gitFolder {
	outside.t.Helper()
	outside.localOnly()
	w, server := newWorld(outside.t), s3Server()
	bucket := outside.serve(server)
	outside.kubectl("wait", "--for=condition=Ready", "pod/"+server.name, "--timeout=3m")
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "demo"}}
	c.members = w.Members(c.key)
	w.t.Cleanup(c.members.Close)
	return &gitFolder{cluster: c, manifests: map[string]func(){
		"secrets": func() {
			w.secret(server.name, server.credentials)
			w.secret("identity", map[string]string{"identity": identity.String()})
		},
		"cluster": func() {
			c.createAgain(spec(replicas, permits(w.namespace, outside.namespace), authentication(v1alpha1.AuthenticationEnabled),
				func(s *v1alpha1.EtcdClusterSpec) {
					s.Restore = &v1alpha1.RestoreSpec{
						From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, IfEmpty: new(v1alpha1.IfEmptyStart),
					}
				}))
		},
		"archive": func() {
			w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
				Namespace: w.namespace, Name: "demo",
				Spec: v1alpha1.EtcdArchiveSpec{
					ClusterName: "demo", Destination: bucket, Interval: &metav1.Duration{Duration: time.Second},
					Encryption: &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}},
				},
			}))
		},
		"user": func() { w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/")) },
	}}
}

// apply creates the objects in this order, and expects a Ready cluster with the data, without ever being asked to act.
func (r *gitFolder) apply(order string, written []data) {
	r.t.Helper()
	start := time.Now()
	for i, name := range strings.Fields(order) {
		if i > 0 {
			time.Sleep(time.Second) // the operator reacts to each object before the next one exists
		}
		r.manifests[name]()
	}
	var available time.Duration
	r.await("waiting until the cluster is Ready", func(obj *v1alpha1.EtcdCluster) string {
		if c := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired); c != nil &&
			c.Status == metav1.ConditionTrue {
			r.t.Fatalf("an action is required: %s", c.Message)
		}
		if available == 0 && meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionAvailable) {
			available = time.Since(start)
		}
		return framework.Ready(obj)
	})
	r.t.Logf("%s, with the data of %d earlier clusters: Available after %s, Ready after %s", order, len(written),
		available.Round(100*time.Millisecond), time.Since(start).Round(100*time.Millisecond))
	r.ready()
	for _, d := range written {
		r.holds(d)
	}
	r.archiveIs("demo", v1alpha1.ConditionArchiving)
}

// loseNamespace deletes the namespace with its volumes and Secrets, and creates an empty one.
func (r *gitFolder) loseNamespace() {
	r.t.Helper()
	ns := &corev1.Namespace{Name: r.namespace}
	r.must(r.Client.Delete(r.ctx, ns))
	ctx, cancel := context.WithTimeout(r.ctx, settle)
	defer cancel()
	r.must(r.AwaitGone(ctx, ns))
	r.must(r.CreateNamespace(ctx, r.namespace))
}
