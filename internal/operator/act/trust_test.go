package act

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

// trustMap is the ConfigMap of the name; nil when there is none.
func (w *world) trustMap(name string) *corev1.ConfigMap {
	w.t.Helper()
	var cm corev1.ConfigMap
	err := w.api.Get(w.t.Context(), client.ObjectKey{Namespace: "shop", Name: name}, &cm)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		w.t.Fatalf("read ConfigMap %s: %v", name, err)
	}
	return &cm
}

func TestPublishTrust(t *testing.T) {
	kept := managed(t)
	want := kept.Trust()
	w := newWorld(t, kept, kubetest.Without(want.Name))
	if err := w.do(w.observe(), steps.PublishTrust{Name: want.Name}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "create ConfigMap "+want.Name)
	got := w.trustMap(want.Name)
	if diff := cmp.Diff(want.Data, got.Data); diff != "" {
		t.Errorf("its content (-want +got):\n%s", diff)
	}
	if !metav1.IsControlledBy(got, kept.Cluster) || got.Immutable == nil || !*got.Immutable {
		t.Errorf("its owners are %v, immutable: %v", got.OwnerReferences, got.Immutable)
	}
	if leak, err := w.api.LeakOf(t.Context(), strings.Join([]string{got.Data["peer-ca.crt"], got.Data["client-ca.crt"]}, "")); leak != "" || err != nil {
		t.Errorf("the ConfigMap leaks %s (%v)", leak, err)
	}
}

// The required peer name is part of the trust bundle. After leaving mode Secrets, none is required while the user's
// certificate is still published.
func TestPublishTrust_NoCommonNameDuringModeChange(t *testing.T) {
	kept := kubetest.NewTLS(t, kubetest.Cluster(v1alpha1.TLSSecrets), now)
	before := kept.Trust()
	kept.Cluster.Spec.TLS = kubetest.Cluster(v1alpha1.TLSManaged).Spec.TLS
	w := newWorld(t, kept, kubetest.Without(kept.Trust().Name))
	c := w.observe()
	if !c.TLS.AnyPeerName || c.TLS.Trust != before.Name {
		t.Fatalf("AnyPeerName is %t and the trust bundle is %s, want %s as before", c.TLS.AnyPeerName, c.TLS.Trust, before.Name)
	}
	if err := w.do(c, steps.PublishTrust{Name: before.Name}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "create ConfigMap "+before.Name)
	if diff := cmp.Diff(before.Data, w.trustMap(before.Name).Data); diff != "" {
		t.Errorf("its content (-want +got):\n%s", diff)
	}
}

func TestPublishTrust_StalePlan(t *testing.T) {
	for name, since := range map[string]func(*world) error{
		"a rotation began meanwhile": func(w *world) error {
			a := w.kept.Authorities[state.PeerSide]
			a.Next = pkitest.CA(w.t, "next", now)
			w.kept.Authorities[state.PeerSide] = a
			return w.api.Update(w.t.Context(), w.kept.Authority(state.PeerSide))
		},
		"the CA was lost": func(w *world) error {
			return w.api.Delete(w.t.Context(), w.secret(peerCA))
		},
	} {
		t.Run(name, func(t *testing.T) {
			kept := managed(t)
			wanted := kept.Trust().Name
			w := newWorld(t, kept, kubetest.Without(wanted))
			c := w.observe()
			if err := since(w); err != nil {
				t.Fatal(err)
			}
			w.api.Writes = nil
			w.unchanged(w.do(c, steps.PublishTrust{Name: wanted}), observeAgain)
		})
	}
}

func TestPublishTrust_ConfigMapExists(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*corev1.ConfigMap)
		// failure is the expected failure. If empty, the ConfigMap is deleted and the next attempt publishes it.
		failure failure
	}{
		"published by another operator since it was observed": {func(*corev1.ConfigMap) {}, observeAgain},
		"unrelated to the operator":                           {func(cm *corev1.ConfigMap) { cm.Labels = nil }, conflict},
		"owned by another controller": {
			func(cm *corev1.ConfigMap) { cm.OwnerReferences[0].UID = "uid-somebody" }, conflict,
		},
		"with content that does not match its name": {
			func(cm *corev1.ConfigMap) { cm.Data["peer-ca.crt"] = cm.Data["client-ca.crt"] }, "",
		},
		"without the label by which it is found": {
			func(cm *corev1.ConfigMap) { delete(cm.Labels, metadata.ComponentLabel) }, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			kept := managed(t)
			wanted := kept.Trust()
			c := newWorld(t, kept, kubetest.Without(wanted.Name)).observe()
			exists := kept.Trust()
			tc.change(exists)
			w := newWorld(t, kept, kubetest.Without(wanted.Name)).create(exists)
			err := w.do(c, steps.PublishTrust{Name: wanted.Name})
			if tc.failure != "" {
				w.unchanged(err, tc.failure)
				return
			}
			if err != nil {
				t.Fatalf("the ConfigMap was not deleted: %v", err)
			}
			if err := w.do(c, steps.PublishTrust{Name: wanted.Name}); err != nil {
				t.Fatal(err)
			}
			requireWrites(t, w.api, "delete ConfigMap "+wanted.Name, "create ConfigMap "+wanted.Name)
			if diff := cmp.Diff(wanted.Data, w.trustMap(wanted.Name).Data); diff != "" {
				t.Errorf("its content (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPublishTrust_WaitsForDeletion(t *testing.T) {
	kept := managed(t)
	wanted := kept.Trust()
	c := newWorld(t, kept, kubetest.Without(wanted.Name)).observe()
	w := newWorld(t, kept, func(obj client.Object) client.Object {
		if obj.GetName() == wanted.Name {
			obj.SetFinalizers([]string{"example.com/hold"})
			obj.SetDeletionTimestamp(&metav1.Time{Time: now})
		}
		return obj
	})
	w.unchanged(w.do(c, steps.PublishTrust{Name: wanted.Name}), waits)
}

func TestPruneTrust_DeletesUnused(t *testing.T) {
	kept := managed(t)
	other := managed(t)
	unused := other.Trust()
	w := newWorld(t, kept).create(unused)
	if err := w.do(w.observe(), steps.PruneTrust{Names: []string{unused.Name}}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "delete ConfigMap "+unused.Name)
	if w.trustMap(kept.Trust().Name) == nil {
		t.Error("what members trust was deleted as well")
	}
}

// No Pod refers to it, so it would never be read again.
func TestPruneTrust_DeletesDamaged(t *testing.T) {
	damaged := managed(t).Trust()
	damaged.Data = nil
	w := newWorld(t, managed(t)).create(damaged)
	if err := w.do(w.observe(), steps.PruneTrust{Names: []string{damaged.Name}}); err != nil {
		t.Fatal(err)
	}
	requireWrites(t, w.api, "delete ConfigMap "+damaged.Name)
}

func TestPruneTrust_ChangedSinceObservation(t *testing.T) {
	for name, tc := range map[string]struct {
		since func(*world, *corev1.ConfigMap) error
		stays bool
	}{
		"it was touched": {func(w *world, cm *corev1.ConfigMap) error {
			cm = w.trustMap(cm.Name)
			metav1.SetMetaDataAnnotation(&cm.ObjectMeta, "touched", "yes")
			return w.api.Update(w.t.Context(), cm)
		}, true},
		"it was recreated": {func(w *world, cm *corev1.ConfigMap) error {
			if err := w.api.Delete(w.t.Context(), w.trustMap(cm.Name)); err != nil {
				return err
			}
			again := cm.DeepCopy()
			again.ResourceVersion, again.UID = "", "uid-again"
			metav1.SetMetaDataAnnotation(&again.ObjectMeta, "again", "yes")
			if err := w.api.Create(w.t.Context(), again); err != nil {
				return err
			}
			return w.api.Update(w.t.Context(), again)
		}, true},
		"it is gone": {func(w *world, cm *corev1.ConfigMap) error {
			return w.api.Delete(w.t.Context(), w.trustMap(cm.Name))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			unused := managed(t).Trust()
			w := newWorld(t, managed(t)).create(unused)
			c := w.observe()
			if err := tc.since(w, unused); err != nil {
				t.Fatal(err)
			}
			w.api.Writes = nil
			w.unchanged(w.do(c, steps.PruneTrust{Names: []string{unused.Name}}), observeAgain)
			if stays := w.trustMap(unused.Name) != nil; stays != tc.stays {
				t.Errorf("the ConfigMap exists: %t", stays)
			}
		})
	}
}
