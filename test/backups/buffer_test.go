package backups

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func (w *world) useCredentials(secret string) {
	w.create(&corev1.Secret{ObjectMeta: named(secret)})
	edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) {
		a.Spec.Destination = v1alpha1.ArchiveDestination{
			S3: &v1alpha1.S3Destination{Bucket: "backups", CredentialsSecret: &v1alpha1.SecretName{Name: secret}},
		}
	})
}

// buffering returns a world whose archiver has revision 9, and whose key was revoked after revision 7.
func buffering(t *testing.T) *world {
	w := newWorld(t)
	w.useCredentials("former")
	w.archiving()
	w.failure, w.uploaded, w.received = store.ErrRefused, 7, 9
	w.run(1)
	return w
}

func TestArchiver_KeptOnlyWithTheOnlyCopy(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		then func(*world)
		kept bool
	}{
		"the edit comes with the outage": {func(*world) {}, true},
		"the archiver stops answering":   {func(w *world) { w.run(1); w.isolated = true }, true},
		"its container restarts":         {func(w *world) { w.run(1); w.received = 0 }, true},
		"the spec asks for snapshots":    {func(w *world) { w.schedule("0 * * * *") }, true},
		"the cluster serves":             {func(w *world) { w.etcdDown = false }, false},
		"the cluster comes back":         {func(w *world) { w.run(1); w.etcdDown = false }, false},
		"everything is uploaded":         {func(w *world) { w.uploaded = 9 }, false},
		"the cluster is hibernated": {func(w *world) {
			edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = new(true) })
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := buffering(t)
			w.etcdDown = true
			tt.then(w)
			w.useCredentials("new")
			w.run(4)
			if kept := w.archivers == 1 && w.has(&corev1.Pod{ObjectMeta: named(archiverPod)}); kept != tt.kept {
				t.Errorf("the Pod is kept: %t, want %t", kept, tt.kept)
			}
		})
	}
}

func TestArchiver_KeptWithAWayOut(t *testing.T) {
	t.Parallel()
	repair := func(w *world, text string) {
		w.between(`Secret (former)`, text)
		w.failure = nil
	}
	giveUp := func(w *world, text string) {
		w.remove(&corev1.Pod{ObjectMeta: named(w.between(`delete pod (\S+)`, text))})
	}
	for proof, tt := range map[*advice.Proof]struct {
		fix      func(*world, string)
		uploaded int64
	}{
		advice.Follows(t, reasons.KeepArchiver):        {repair, 9},
		advice.Follows(t, reasons.UpdateMountedSecret): {repair, 9},
		advice.Follows(t, reasons.GiveUpBuffer):        {giveUp, 7},
	} {
		w := buffering(t)
		w.etcdDown = true
		w.useCredentials("new")
		follow(w, proof, etcdArchive, func(text string) {
			tt.fix(w, text)
			w.run(3)
			pod := &corev1.Pod{ObjectMeta: named(archiverPod)}
			w.has(pod)
			if secret := pod.Spec.Containers[0].EnvFrom[0].SecretRef.Name; secret != "new" || w.uploaded != tt.uploaded {
				t.Errorf("the archiver has Secret %s and the store revision %d, want new and %d", secret, w.uploaded, tt.uploaded)
			}
			w.etcdDown, w.failure = false, nil
		})
	}
}

func TestArchiver_ClusterHasNotStarted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Status.Endpoints = nil })
	follow(w, advice.Follows(t, reasons.ClusterUnavailable.Action), etcdArchive, func(string) {
		edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Status.Endpoints = cluster().Status.Endpoints })
	})
}
