package backups

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// mustJoin reports whether a Pod's required affinity selects another running Pod.
func (w *world) mustJoin(pod *corev1.Pod) bool {
	var pods corev1.PodList
	for _, term := range pod.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		w.must(w.List(w.t.Context(), &pods, client.MatchingLabels(term.LabelSelector.MatchLabels)))
	}
	return pod.Spec.NodeName == "" &&
		slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning })
}

func (w *world) scaleArchiver(text string) {
	replicas := int32(w.between(`scale deployment demo-archiver --replicas=(\d)`, text)[0] - '0')
	edit(w, archiver(), func(d *appsv1.Deployment) { d.Spec.Replicas = &replicas })
}

func TestBackupVolume_HeldByArchiver(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.nodeFull = true
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.FreeBackupVolume), etcdBackup, w.scaleArchiver)
	follow(w, advice.Follows(t, reasons.ResumeArchiver), etcdArchive, w.scaleArchiver)
}

func TestBackupVolume_HeldByJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("0 0 * * *")
	w.archiving().runCronJob()
	w.hangs, w.nodeFull = true, true
	w.create(etcdBackup())
	follow(w, advice.Follows(t, reasons.RunBesideBackupVolume), etcdBackup, func(string) { w.hangs = false })
}

func TestBackupVolume_SharedNeedsNoParticularNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	edit(w, pvc(""), func(c *corev1.PersistentVolumeClaim) {
		c.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
	})
	w.archiving().nodeFull = true
	b := etcdBackup()
	w.create(b)
	if w.run(3); !w.has(b) || !meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionReady) {
		t.Errorf("the backup waits: %+v", b.Status.Conditions)
	}
}

func TestBackupVolume_FreeAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.nodeFull, w.noRetry = true, true
	w.create(etcdBackup())
	w.run(2)
	w.scaleArchiver("scale deployment demo-archiver --replicas=0")
	follow(w, advice.Follows(t, reasons.RetryScheduling), etcdBackup, func(text string) {
		pod := &corev1.Pod{ObjectMeta: named(w.between(`pod (\S+) retry=`, text))}
		edit(w, pod, func(p *corev1.Pod) { p.Labels["retry"] = "1" })
	})
}
