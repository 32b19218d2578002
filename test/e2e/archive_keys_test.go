//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

const exposedBackups = "Some backups are unencrypted or readable with a retired key: "

// The reader adds encryption to the archive of an idle cluster, and later retires the key, both as the manual says.
func TestExamples_KeyLifeCycle(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	_, err := r.Run(r.ctx, "go", "build", "-o", r.dir, "filippo.io/age/cmd/age-keygen")
	r.must(err)
	c := r.create("demo", spec(1))
	c.ready()
	r.archive("demo", r.archiveVolume(), nil)
	written := c.fill()
	r.archived("demo")

	r.follow("operate/backup.md", "Add encryption to an archive")
	r.exposureIs("earlier backups, until one retention window after")
	r.follow("operate/backup.md", "Wait for earlier backups to expire")
	r.shell(`kubectl quorate backup demo --name first-key`)

	r.follow("operate/backup.md", "Rotate the encryption key")
	r.exposureIs("EtcdBackup first-key, until deleted")
	r.eventually("waiting for a copy with the new key", settle, func(context.Context) string {
		if log := r.kubectl("logs", "deployment/demo-archiver"); strings.Count(log, "stored a full copy") < 2 {
			return log
		}
		return ""
	})
	r.runRestoreTest("demo")
	r.exposureIs("earlier backups, until they expire after")
	if listed := r.shell(`kubectl quorate archive list demo`); !strings.Contains(listed, "test passed") {
		t.Errorf("the list has no restore test:\n%s", listed)
	}

	restored := r.create("restored", spec(1, func(s *v1alpha1.EtcdClusterSpec) { // only the retired key opens this backup
		s.Restore = &v1alpha1.RestoreSpec{
			From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{BackupName: new("first-key")},
		}
	}))
	restored.ready()
	restored.holds(written)
}

// exposureIs waits until the archive demo is Ready, and says this about backups that its keys do not protect.
func (w *world) exposureIs(text string) {
	w.t.Helper()
	w.eventually("waiting until the archive says "+text, settle, func(context.Context) string {
		ready, err := w.tryKubectl("get", "etcdarchive", "demo", "-o",
			`jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status}: {.message}{end}`)
		_, exposed, _ := strings.Cut(ready, exposedBackups)
		if strings.HasPrefix(ready, "True") && strings.Contains(exposed, text) {
			return ""
		}
		return "Ready is " + ready + errorText(err)
	})
}

// The sample CronJob is not edited. The second site is a namespace with read-only credentials.
func TestExamples_SecondSite(t *testing.T) {
	t.Parallel()
	const region = `"region": "eu-central-1"`
	r, s, first := newReader(t), newRecipeStore(t), newWorld(t)
	r.useStore(s)
	r.kubectl("label", "--overwrite", "namespace", r.namespace, "pod-security.kubernetes.io/enforce=restricted")
	s.addReadOnlyUser("reader", "readersecret")
	r.shell(`age-keygen -o identity`)
	identity, err := os.ReadFile(filepath.Join(r.dir, "identity"))
	r.must(err)

	server := s3Server()
	first.secret(server.name, server.credentials)
	first.secret("identity", map[string]string{"identity": string(identity)})
	bucket := server.destination(&s.inside, &v1alpha1.SecretName{Name: server.name})
	bucket.S3.Prefix = new("etcd")
	c := first.create("demo", spec(1))
	c.ready()
	first.archive("demo", bucket, &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}})
	c.fill()
	first.archived("demo")

	s.requireIn("operate/second-site.md", "Run the test every day", region)
	r.env = append(r.env, "AWS_ACCESS_KEY_ID=reader", "AWS_SECRET_ACCESS_KEY=readersecret")
	r.edits = append(r.edits, "shop/demo", first.namespace+"/demo", "-f config/", "-f "+r.Root+"/config/",
		region, `"region": "us-east-1", "endpoint": "`+s.inside+`"`)
	r.follow("operate/second-site.md", "Run the test every day")

	// The first site has rotated its key, and the second site still has another one.
	r.shell(`age-keygen -o other
		kubectl create secret generic backup-key --from-file=identity=other --dry-run=client -o yaml | kubectl apply -f -
		kubectl create job again --from=cronjob/verify-backup`)
	r.kubectl("wait", "job/again", "--for=jsonpath={.status.failed}", "--timeout=3m")
	if log := r.kubectl("logs", "-l", "job-name=again", "-c", "verify", "--ignore-errors"); !strings.Contains(log, "an encryption key is missing") {
		t.Errorf("with another key, the log has:\n%s", log)
	}
}

// addReadOnlyUser creates a user who may only list and read the bucket, and checks that the server enforces that.
func (s recipeStore) addReadOnlyUser(name, secret string) {
	s.t.Helper()
	s.administer("create-user", "--access="+name, "--secret="+secret, "--role=user")
	put := func(user, path, body string) string {
		status, err := s.Run(s.ctx, "curl", "--silent", "--output", os.DevNull, "--write-out", "%{http_code}",
			"--aws-sigv4", "aws:amz:us-east-1:s3", "--user", user, "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD",
			"--request", "PUT", "--data-binary", body, s.outside+path)
		s.must(err)
		return status
	}
	policy := fmt.Sprintf(`{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Principal": %[1]q, "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::backups"},
		{"Effect": "Allow", "Principal": %[1]q, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::backups/*"}]}`, name)
	if status := put("test:testsecret", "/backups?policy=", policy); !strings.HasPrefix(status, "2") {
		s.t.Fatalf("setting the bucket policy returns %s", status)
	}
	if status := put(name+":"+secret, "/backups/probe", "x"); status != "403" {
		s.t.Fatalf("a write of the read-only user returns %s", status)
	}
}
