package backups

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	firstServer, secondServer = "https://first.example", "https://second.example"
	// badSchedule passes the API's validation, and never occurs.
	badSchedule = "0 0 30 2 *"
)

// credentials creates a Secret with a new name, as Kustomize does for each new content.
func (w *world) credentials(key string) *v1alpha1.SecretName {
	name := fmt.Sprint("s3-", len(w.list(&corev1.SecretList{})))
	w.create(&corev1.Secret{ObjectMeta: named(name), Data: map[string][]byte{"AWS_ACCESS_KEY_ID": []byte(key)}})
	return &v1alpha1.SecretName{Name: name}
}

func (w *world) bucket(name string) v1alpha1.ArchiveDestination {
	return v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{
		Bucket: name, Endpoint: new(firstServer), CredentialsSecret: w.credentials("valid"),
	}}
}

// inBucket returns a world whose archive uses object storage. Without a schedule, it is continuous.
func (w *world) inBucket(schedule string) *world {
	edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.Destination = w.bucket("backups") })
	if schedule != "" {
		w.schedule(schedule)
	}
	return w
}

// editBucket changes the destination, unless that is a PVC.
func (w *world) editBucket(change func(*v1alpha1.S3Destination)) {
	if w.archive().Spec.Destination.S3 != nil {
		edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { change(a.Spec.Destination.S3) })
	}
}

func (w *world) setEndpoint(server string) {
	w.editBucket(func(d *v1alpha1.S3Destination) { d.Endpoint = &server })
}

func (w *world) renameSecret(key string) {
	w.editBucket(func(d *v1alpha1.S3Destination) { d.CredentialsSecret = w.credentials(key) })
}

func (w *world) hibernate(on bool) {
	edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = &on })
}

func (w *world) pause(on bool) {
	edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = &on })
}

// recreate replaces the EtcdArchive. The operator sees the new one before Kubernetes has deleted the old one's objects.
func (w *world) recreate(orphan bool, change func(*v1alpha1.EtcdArchiveSpec)) {
	former := w.archive()
	for _, obj := range w.list(&appsv1.DeploymentList{}, &batchv1.CronJobList{}, &batchv1.JobList{}) {
		if orphan && metav1.IsControlledBy(obj, former) {
			obj.SetOwnerReferences(nil)
			w.must(w.Update(w.t.Context(), obj))
		}
	}
	w.remove(former)
	change(&former.Spec)
	w.create(&v1alpha1.EtcdArchive{ObjectMeta: named("demo"), Spec: former.Spec})
	w.reconcile()
}

// today is the storage that the EtcdArchive names.
func (w *world) today() *storage { return w.storageAt(placeOf(w.archive().Spec.Destination)) }
