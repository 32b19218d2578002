//go:build e2e

package e2e

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/manual"
)

func TestExamples_ObjectStorage(t *testing.T) {
	t.Parallel()
	r, s := newReader(t), newRecipeStore(t)
	r.useStore(s)
	_, err := r.Run(r.ctx, "go", "build", "-o", r.dir, "./cmd/quorate-archive")
	r.must(err)
	c := r.create("demo", spec(1))
	c.ready()
	s.administer("create-user", "--access=old", "--secret=oldsecret", "--role=admin")
	r.shell(`kubectl quorate ctl demo -- put /checkout/last-order paid`)

	r.required = map[string]string{"region: eu-central-1": "endpoint: " + s.inside} // the edit for MinIO
	r.env = append(r.env, "AWS_ACCESS_KEY_ID=old", "AWS_SECRET_ACCESS_KEY=oldsecret",
		"NEW_KEY_ID=test", "NEW_SECRET_KEY=testsecret")
	r.follow("operate/backup.md", "Continuous backup")

	r.required = nil
	r.edits = append(r.edits, "shop/demo", r.namespace+"/demo",
		`"region": "eu-central-1"`, `"region": "us-east-1", "endpoint": "`+s.outside+`"`)
	s.requireIn("operate/download-backup.md", "Download any point in time", `"region": "eu-central-1"`)
	if printed := r.follow("operate/download-backup.md", "Download any point in time"); !strings.Contains(printed, "has the 1 keys") {
		t.Errorf("the snapshot does not have the cluster's key:\n%s", printed)
	}

	r.follow("operate/storage-providers.md", "Rotate the storage credentials")
	s.administer("delete-user", "--access=old")
	r.shell(`kubectl quorate ctl demo -- put /checkout/next-order paid; sleep 15`)
	if printed := r.shell(`kubectl quorate restore copy --dry-run --revision 3`); !strings.Contains(printed, "can restore revision 3") {
		t.Errorf("a write after the revocation was not backed up:\n%s", printed)
	}
}

func TestExamples_CloneMoveAndDelete(t *testing.T) {
	t.Parallel()
	r, s, staging, target := newReader(t), newRecipeStore(t), newWorld(t), newWorld(t)
	r.useStore(s)
	r.startSampleDirectory(s)
	r.shell(`kubectl quorate ctl demo -- put /checkout/last-order paid; kubectl quorate backup demo --name before-upgrade`)
	if printed := r.shell(`kubectl delete -f production/2-cluster.yaml || true`); !strings.Contains(printed, "deletionProtection") {
		t.Errorf("deleting the cluster's file was not refused:\n%s", printed)
	}
	printed := r.shell(`kubectl delete --dry-run=server -f production/ || true`)
	for _, kept := range []string{"namespace", "cluster", "archive"} {
		if !strings.Contains(printed, "the "+kept+" was not deleted") {
			t.Errorf("deleting the directory would take the %s:\n%s", kept, printed)
		}
	}

	r.required = map[string]string{"region: eu-central-1,": `region: us-east-1, endpoint: "` + s.inside + `",`}
	r.edits = append(r.edits, "-n staging", "-n "+staging.namespace, "-n store", "-n "+target.namespace,
		"-n shop", "-n "+r.namespace, "shop/demo", r.namespace+"/demo")
	s.requireIn("operate/clone.md", "Clone a cluster", "region: eu-central-1,")
	r.follow("operate/clone.md", "Clone a cluster", "Refresh or remove the clone")
	staging.eventually("waiting until nothing of the clone is left", settle, func(context.Context) string {
		left, err := staging.tryKubectl("get", "pods,pvc,configmaps", "-l", "quorate.dev/cluster=clone", "-o", "name")
		return left + errorText(err)
	})

	moved := func(file string) string {
		content, err := os.ReadFile(filepath.Join(r.dir, "production", file))
		r.must(err)
		// The PriorityClass keeps its name.
		return strings.NewReplacer("members-"+r.namespace, "members-"+r.namespace, r.namespace, target.namespace).
			Replace(string(content))
	}
	r.manifest = moved("2-cluster.yaml")
	s.requireIn("operate/clone.md", "Restore in the new namespace", "region: eu-central-1,")
	r.follow("operate/clone.md", "Restore in the new namespace")
	r.save("cluster.yaml", moved("2-cluster.yaml"))
	r.save("3-archive-and-user.yaml", moved("3-archive-and-user.yaml"))
	r.edits = append(r.edits, "leaving-shop", "before-upgrade leaving-shop")
	r.follow("operate/clone.md", "Finish in the new namespace", "Delete the old cluster")
	r.hasOnlyStorageSecrets()
	r.deleteEverythingIn(target)
}

// deleteEverythingIn deletes the moved cluster, and checks that the backups from before the move remain.
func (r *reader) deleteEverythingIn(target *world) {
	r.t.Helper()
	r.required = nil
	r.edits = []string{"-n shop", "-n " + target.namespace, "shop/demo", target.namespace + "/demo"}
	r.shell(`kubectl quorate backup demo --name before-upgrade -n ` + target.namespace)
	r.shell(`aws s3 cp cluster.yaml s3://backups/etcd/` + target.namespace + `/demo2/neighbor`)
	r.follow("operate/delete-and-resume.md", "Delete everything")
	target.hasOnlyStorageSecrets()
	stored := r.shell(`aws s3 ls --recursive s3://backups/etcd/`)
	if strings.Contains(stored, target.namespace+"/demo/") {
		r.t.Errorf("the cluster's backups are still there:\n%s", stored)
	}
	if !strings.Contains(stored, "/demo2/neighbor") || !strings.Contains(stored, r.namespace+"/demo/") {
		r.t.Errorf("the backups of other clusters were deleted:\n%s", stored)
	}
}

func (w *world) hasOnlyStorageSecrets() {
	w.t.Helper()
	left := w.kubectl("get", "all,etcdarchives,etcdbackups.quorate.dev,etcdusers,"+
		"pvc,secrets,cronjobs,networkpolicies,poddisruptionbudgets", "-o", "name")
	if got := strings.Fields(left); !slices.Equal(got, []string{"secret/backup-key", "secret/s3"}) {
		w.t.Errorf("the namespace %s has %v, want only the user's two Secrets", w.namespace, got)
	}
}

// recipeStore is an S3 server with users, and its URLs for Pods and for this machine.
type recipeStore struct {
	*world
	inside, outside string
}

func newRecipeStore(t *testing.T) recipeStore {
	t.Helper()
	w, server := newWorld(t), s3Server()
	w.localOnly()
	server.args = append([]string{"--iam-dir", "/data"}, server.args...)
	inside := *w.serve(server).S3.Endpoint
	w.kubectl("wait", "--for=condition=Ready", "pod/"+server.name, "--timeout=3m")
	var pod corev1.Pod
	w.must(w.Client.Get(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: server.name}, &pod))
	return recipeStore{world: w, inside: inside, outside: "http://" + net.JoinHostPort(pod.Status.PodIP, storePort)}
}

// administer changes the server's users.
func (s recipeStore) administer(args ...string) {
	s.t.Helper()
	admin := []string{
		os.Getenv(s3Server().variable), "admin", "--access=test", "--secret=testsecret", "--endpoint-url=" + s.outside,
	}
	s.eventually("waiting for the server's admin API", settle, func(ctx context.Context) string {
		_, err := s.Run(ctx, append(admin, args...)...)
		return errorText(err)
	})
}

// requireIn ends the test unless a section has the text that is replaced to select this server instead of a cloud.
func (s recipeStore) requireIn(page, heading, text string) {
	s.t.Helper()
	section, err := manual.Section(page, heading)
	s.must(err)
	if !strings.Contains(section, text) {
		s.t.Fatalf("%s would not use the test's storage, because %q lacks %s", page, heading, text)
	}
}

// useStore gives the reader's shell the server's credentials, age-keygen, and an aws that talks only to that server.
func (r *reader) useStore(s recipeStore) {
	r.t.Helper()
	_, err := r.Run(r.ctx, "go", "build", "-o", r.dir, "filippo.io/age/cmd/age-keygen")
	r.must(err)
	r.env = append(r.env, "AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=testsecret", "AWS_DEFAULT_REGION=us-east-1",
		"AWS_EC2_METADATA_DISABLED=true", "S3_ENDPOINT="+s.outside)
	r.setup += `; aws() { command aws --endpoint-url=` + s.outside + ` "$@"; }`
}

// startSampleDirectory applies config/samples/production under the manual's name for a cluster, with one small member.
func (r *reader) startSampleDirectory(s recipeStore) {
	r.t.Helper()
	class := &schedulingv1.PriorityClass{Name: "members-" + r.namespace}
	r.t.Cleanup(func() { r.must(client.IgnoreNotFound(r.Client.Delete(context.Background(), class))) })
	local := strings.NewReplacer("shop", r.namespace, ": production", ": demo", "quorate-members", class.Name,
		"fast-ssd", "standard", "replicas: 3", "replicas: 1", "cpu: 500m", "cpu: 100m",
		"region: eu-central-1", "region: us-east-1\n      endpoint: "+s.inside)
	files, err := filepath.Glob(filepath.Join(r.Root, "config", "samples", "production", "*.yaml"))
	r.must(err)
	r.must(os.Mkdir(filepath.Join(r.dir, "production"), 0o700))
	for _, file := range files {
		content, err := os.ReadFile(file)
		r.must(err)
		r.save(filepath.Join("production", filepath.Base(file)), local.Replace(string(content)))
	}
	r.shell(`grep -q endpoint: production/3-archive-and-user.yaml
		kubectl apply -f production/
		kubectl create secret generic s3 --from-literal=AWS_ACCESS_KEY_ID=test --from-literal=AWS_SECRET_ACCESS_KEY=testsecret
		age-keygen -o identity
		kubectl create secret generic backup-key --from-file=identity
		kubectl wait --for=condition=Ready --timeout=5m etcdclusters.quorate.dev/demo etcdarchive/demo etcduser/checkout
		kubectl events --for=etcdclusters.quorate.dev/demo`)
}

// shell runs commands that are not in the manual, and returns what they printed.
func (r *reader) shell(commands string) string {
	r.t.Helper()
	return r.paste(r.namespace, []manual.Step{{Command: commands}})[0]
}

func (r *reader) save(file, content string) {
	r.t.Helper()
	r.must(os.WriteFile(filepath.Join(r.dir, file), []byte(content), 0o600))
}
