package etcdcluster

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
)

// interruptWatch freezes the cached EtcdCluster until the returned function is called.
func (r *recorded) interruptWatch() (resume func()) {
	seen := r.cluster()
	r.reconciler.Client = interceptor.NewClient(r.api, interceptor.Funcs{Get: func(
		ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
	) error {
		if cluster, is := obj.(*v1alpha1.EtcdCluster); is {
			seen.DeepCopyInto(cluster)
			return nil
		}
		return c.Get(ctx, key, obj, opts...)
	}})
	return func() { r.reconciler.Client = r.api }
}

// annotate edits the EtcdCluster as a user would.
func (r *recorded) annotate(value string) {
	r.t.Helper()
	obj := r.cluster()
	obj.Annotations = map[string]string{"example.com/note": value}
	if err := r.api.Update(r.t.Context(), obj); err != nil {
		r.t.Fatal(err)
	}
}

func TestStatus_ConflictBacksOff(t *testing.T) {
	r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
	r.reconcile(3)
	resume := r.interruptWatch()
	r.annotate("one")
	r.leader = idOf(r.pods[1])
	for _, want := range []time.Duration{conflictRetry, 2 * conflictRetry, 4 * conflictRetry} {
		if next, err := r.reconcile(1); next.RequeueAfter != want || err != nil {
			t.Fatalf("it is tried again after %s (%v), want %s", next.RequeueAfter, err, want)
		}
	}
	if next, _ := r.reconcile(10); next.RequeueAfter != conflictLimit {
		t.Errorf("at last it is tried again after %s, want %s", next.RequeueAfter, conflictLimit)
	}
	resume()
	if next, _ := r.reconcile(1); next.RequeueAfter < poll {
		t.Errorf("once the cache is up to date the requeue is after %s, want at least %s", next.RequeueAfter, poll)
	}
	r.interruptWatch()
	r.annotate("two")
	r.leader = idOf(r.pods[2])
	if next, _ := r.reconcile(1); next.RequeueAfter != conflictRetry {
		t.Errorf("the next conflict is tried again after %s, want %s", next.RequeueAfter, conflictRetry)
	}
}

func TestStatus_RevertedWhileCacheIsStale(t *testing.T) {
	r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
	r.reconcile(3)
	r.interruptWatch()
	for _, pod := range []int{1, 0, 2} {
		r.leader = idOf(r.pods[pod])
		r.reconcile(1)
		if got, want := ptr.Deref(r.cluster().Status.Leader, ""), r.pods[pod].Name; got != want {
			t.Errorf("the status names the leader %s, want %s", got, want)
		}
	}
}

func TestWritten_TrustsCacheAgainAfterLag(t *testing.T) {
	cached := &v1alpha1.EtcdCluster{}
	cached.Name, cached.ResourceVersion, cached.UID = "demo", "7", "one"
	wrote := cached.DeepCopy()
	wrote.ResourceVersion = "8"
	now := time.Now()
	for _, tt := range []struct {
		what   string
		change func(*v1alpha1.EtcdCluster)
		after  time.Duration
		want   string
	}{
		{"is behind what was written", func(*v1alpha1.EtcdCluster) {}, 0, "8"},
		{"has what was written", func(c *v1alpha1.EtcdCluster) { c.ResourceVersion = "8" }, 0, "8"},
		{"has what was edited since", func(c *v1alpha1.EtcdCluster) { c.ResourceVersion = "10" }, 0, "10"},
		{"has another cluster of the name", func(c *v1alpha1.EtcdCluster) { c.UID = "two" }, 0, "7"},
		{"is behind for so long that an earlier state may have been restored", func(*v1alpha1.EtcdCluster) {}, 2 * cacheLag, "7"},
	} {
		t.Run("when it "+tt.what, func(t *testing.T) {
			w := lastStatusWrite{wrote, now}
			seen := cached.DeepCopy()
			tt.change(seen)
			if got := w.newerOfCachedAndWritten(seen, now.Add(tt.after)); got.ResourceVersion != tt.want {
				t.Errorf("resource version %s is taken, want %s", got.ResourceVersion, tt.want)
			}
		})
	}
}
