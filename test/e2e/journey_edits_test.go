//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/edits"
)

// TestJourney_RevertUndoesTheCommit sets, changes and removes every field, and compares the owned objects with those of
// resources that were created with the same manifest.
func TestJourney_RevertUndoesTheCommit(t *testing.T) {
	t.Parallel()
	walks, err := edits.Walks()
	if err != nil {
		t.Fatal(err)
	}
	for _, walk := range walks {
		t.Run(walk.Name, func(t *testing.T) {
			t.Parallel()
			clientSide, serverSide := newSite(t, walk, false), newSite(t, walk, true)
			if walk.RevertOnly {
				revertsOnly(clientSide, serverSide)
				return
			}
			sites, fresh := []*site{clientSide, serverSide, newSite(t, walk, false)}, make([]edits.State, 3)
			for level, s := range sites {
				s.apply(level)
			}
			for level, s := range sites {
				fresh[level] = s.settled()
			}
			sites[2].remove()
			for step := 1; step <= 3; step++ {
				clientSide.apply(step % 3)
				serverSide.apply((step + 1) % 3)
				clientSide.becomes(fresh[step%3])
				serverSide.becomes(fresh[(step+1)%3])
			}
		})
	}
}

func revertsOnly(sites ...*site) {
	var fresh edits.State
	for _, level := range []int{0, 1, 2, 0} {
		for _, s := range sites {
			s.apply(level)
		}
		for _, s := range sites {
			switch {
			case fresh == nil:
				fresh = s.settled()
			case level == 0:
				s.becomes(fresh)
			default:
				s.eventually("waiting until the edit is seen", settle, s.unseen)
			}
		}
	}
}

// site is a namespace whose manifests are applied with kubectl.
type site struct {
	*world
	walk       edits.Walk
	serverSide bool
	level      int
	// variables are replaced in the manifests.
	variables *strings.Replacer
	objects   []*unstructured.Unstructured
}

// nodePorts counts the ports that were given out, from the range that Kubernetes allocates last.
var nodePorts atomic.Int32

func newSite(t *testing.T, walk edits.Walk, serverSide bool) *site {
	t.Helper()
	w := newWorld(t)
	kubernetes, own := &corev1.Service{}, metav1.ObjectMeta{Name: w.namespace}
	w.must(w.Client.Get(w.ctx, client.ObjectKey{Namespace: "default", Name: "kubernetes"}, kubernetes))
	for _, name := range []string{"sa-1", "sa-2", "sa-3", "sa-4"} {
		w.must(w.Client.Create(w.ctx, &corev1.ServiceAccount{Namespace: w.namespace, Name: name}))
	}
	w.namedVolume("store")
	for _, class := range []client.Object{
		&schedulingv1.PriorityClass{ObjectMeta: own}, &nodev1.RuntimeClass{ObjectMeta: own, Handler: "runc"},
	} {
		w.must(w.Client.Create(w.ctx, class))
		t.Cleanup(func() { w.must(w.Client.Delete(context.WithoutCancel(w.ctx), class)) })
	}
	s := &site{world: w, walk: walk, serverSide: serverSide, variables: strings.NewReplacer(`"NS"`, `"`+w.namespace+`"`,
		"FAMILY", string(kubernetes.Spec.IPFamilies[0]), `"PORT"`, fmt.Sprint(30010+nodePorts.Add(1)))}
	t.Cleanup(s.remove)
	return s
}

// apply first starts a new cluster without the archives that cannot be read, because they would hold it.
func (s *site) apply(level int) {
	s.t.Helper()
	s.level = level
	if s.objects == nil && len(s.walk.Unready) > 0 {
		s.applyObjects(slices.DeleteFunc(s.walk.Manifest(level), func(obj *unstructured.Unstructured) bool {
			return obj.GetKind() == "EtcdArchive" && slices.Contains(s.walk.Unready, obj.GetName())
		}))
		s.eventually("waiting until the cluster has started", settle, s.unseen)
	}
	s.applyObjects(s.walk.Manifest(level))
}

func (s *site) applyObjects(objects []*unstructured.Unstructured) {
	s.t.Helper()
	s.objects = objects
	text, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": s.objects})
	s.must(err)
	file := filepath.Join(s.t.TempDir(), "manifest.json")
	s.must(os.WriteFile(file, []byte(s.variables.Replace(string(text))), 0o600))
	s.kubectl("apply", "--filename="+file, fmt.Sprint("--server-side=", s.serverSide))
}

// remove deletes the cluster, which may be protected.
func (s *site) remove() {
	c := &v1alpha1.EtcdCluster{Namespace: s.namespace, Name: "c"}
	ctx := context.WithoutCancel(s.ctx)
	s.must(client.IgnoreNotFound(s.Client.Patch(ctx, c, client.RawPatch("application/merge-patch+json",
		[]byte(`{"spec":{"deletionProtection":null}}`)))))
	if !s.t.Failed() {
		s.must(client.IgnoreNotFound(s.Client.Delete(ctx, c)))
		// Admission may not have seen the patch yet.
		s.must(retry.OnError(wait.Backoff{Steps: 20, Duration: time.Second}, apierrors.IsForbidden, func() error {
			return s.Client.DeleteAllOf(ctx, &v1alpha1.EtcdArchive{}, client.InNamespace(s.namespace))
		}))
	}
}

// unseen says which resource has no status for its spec, or is not Ready although it can be.
func (s *site) unseen(ctx context.Context) string {
	for _, obj := range s.objects {
		live := obj.DeepCopy()
		if err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: obj.GetName()}, live); err != nil {
			return err.Error()
		}
		cannot := slices.Contains(s.walk.Unready, obj.GetName()) || s.walk.RevertOnly && s.level == 2
		if why := edits.WhyNotReady(live, cannot); why != "" {
			return why
		}
	}
	return ""
}

// state returns the owned objects, or why they cannot be compared yet.
func (s *site) state(ctx context.Context) (edits.State, string) {
	if why := s.unseen(ctx); why != "" {
		return nil, why
	}
	state, err := edits.Read(ctx, s.Client, s.namespace)
	if err != nil {
		return nil, err.Error()
	}
	return state, ""
}

// settled returns the state of new resources, once it has a member and has not changed for a while.
func (s *site) settled() (last edits.State) {
	s.t.Helper()
	var since time.Time
	s.eventually("waiting until new resources are at rest", settle, func(ctx context.Context) string {
		now, why := s.state(ctx)
		if !maps.Equal(now, last) || !now.Has("Pod/c-0") {
			last, since = now, time.Now()
		}
		if why == "" && time.Since(since) < 3*time.Second {
			return "the objects are changing"
		}
		return why
	})
	return last
}

func (s *site) becomes(fresh edits.State) {
	s.t.Helper()
	what := fmt.Sprintf("waiting until manifest %d (server-side: %t) gives the objects of new resources", s.level, s.serverSide)
	s.eventually(what, settle, func(ctx context.Context) string {
		now, why := s.state(ctx)
		if why != "" {
			return why
		}
		return now.Differences(fresh)
	})
}
