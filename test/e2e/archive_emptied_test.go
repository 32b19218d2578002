//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// The API server validates the gap, and a status that it rejected would leave the archive Ready.
func TestArchive_EmptiedWhileHibernated(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	written := c.fill()
	w.archived("demo")
	c.hibernate(true)
	c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonHibernated)
	w.archiveIs("demo", v1alpha1.ConditionReady)

	w.emptyArchiveVolume()
	// The archiver lists the storage after a restore test, and otherwise only every five minutes.
	w.kubectl("create", "job", "list-now", "--from=cronjob/demo-archive-keeper")
	w.archiveIs("demo", v1alpha1.ConditionActionRequired)
	var a v1alpha1.EtcdArchive
	w.must(w.Client.Get(w.ctx, c.key, &a))
	t.Log(asJSON(a.Status))
	ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady)
	if ready.Status != metav1.ConditionFalse || ready.Reason != v1alpha1.ReasonRevisionsMissing || a.Status.RecoverableFrom != nil {
		t.Errorf("Ready is %s with the reason %s, and recoverableFrom is %v", ready.Status, ready.Reason, a.Status.RecoverableFrom)
	}

	c.hibernate(false)
	w.archiveIs("demo", v1alpha1.ConditionReady)
	restored := w.create("restored", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	}))
	restored.ready()
	restored.holds(written)
}

// emptyArchiveVolume deletes all backups from the volume of the namespace's only archiver, as a lifecycle rule would.
func (w *world) emptyArchiveVolume() {
	w.t.Helper()
	var archivers corev1.PodList
	w.must(w.Client.List(w.ctx, &archivers, client.InNamespace(w.namespace),
		client.MatchingLabels{metadata.ComponentLabel: jobs.ComponentArchiver}))
	if len(archivers.Items) != 1 {
		w.t.Fatalf("there are %d archivers, want 1", len(archivers.Items))
	}
	volume, err := w.VolumePath(w.ctx, &archivers.Items[0])
	w.must(err)
	folder := filepath.Join(volume, w.namespace)
	_, err = os.Stat(folder)
	w.must(err)
	w.must(os.RemoveAll(folder))
}
